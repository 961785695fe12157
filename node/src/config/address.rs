//! Addresses in the configuration. Each is checked when it is read.

use std::net::SocketAddr;

use derive_more::Display;
use serde::Deserialize;

/// The longest host name with its port. A DNS name has at most 253 characters.
const MAX_HOST_PORT: usize = 260;

/// A host name or address with a port, as other machines use it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Display)]
#[serde(try_from = "String")]
pub struct HostPort(String);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "SocketAddr")]
pub struct Loopback(SocketAddr);

impl Loopback {
    pub const fn get(self) -> SocketAddr {
        self.0
    }
}

impl TryFrom<SocketAddr> for Loopback {
    type Error = &'static str;

    fn try_from(address: SocketAddr) -> Result<Self, Self::Error> {
        if address.ip().is_loopback() {
            Ok(Self(address))
        } else {
            Err(
                "pages use plain HTTP at a loopback address only, such as `127.0.0.1:8090`; \
                 other machines use `https` at the address of `[api]`",
            )
        }
    }
}

/// The address of a witness, without a slash at its end.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Display)]
#[serde(try_from = "String")]
pub struct WitnessUrl(String);

impl TryFrom<String> for WitnessUrl {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let Ok(url) = reqwest::Url::parse(&text) else {
            return Err("a witness's address is a URL such as `https://witness.example`");
        };
        let is_local = url.host_str().is_some_and(|host| {
            let address = host.trim_start_matches('[').trim_end_matches(']');
            let parsed = address.parse::<std::net::IpAddr>();
            host == "localhost" || parsed.is_ok_and(|address| address.is_loopback())
        });
        match url.scheme() {
            "https" => Ok(Self(text.trim_end_matches('/').to_owned())),
            "http" if is_local => Ok(Self(text.trim_end_matches('/').to_owned())),
            _ => Err("a witness needs `https`; plain `http` is allowed only on this machine"),
        }
    }
}

/// A collector that accepts OTLP over gRPC. There is no TLS, so it must run on this machine or behind a safe network.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Display)]
#[serde(try_from = "String")]
pub struct CollectorUrl(String);

impl TryFrom<String> for CollectorUrl {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let url = reqwest::Url::parse(&text);
        if url.is_ok_and(|url| url.scheme() == "http" && url.has_host()) {
            Ok(Self(text))
        } else {
            Err("a collector's address is a URL such as `http://127.0.0.1:4317`")
        }
    }
}

impl TryFrom<String> for HostPort {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_valid = text.len() <= MAX_HOST_PORT
            && text.rsplit_once(':').is_some_and(|(host, port)| {
                !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port != 0)
            });
        if is_valid {
            Ok(Self(text))
        } else {
            Err("an address for others is `host:port`")
        }
    }
}
