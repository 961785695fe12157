//! Networks in the configuration.

use std::net::IpAddr;
use std::str::FromStr;

use proxy_protocol_rs::IpNet;
use serde::Deserialize;

/// At least one network.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Vec<String>")]
pub struct Networks(Vec<IpNet>);

/// The proxies that are trusted to name the caller whose connection they pass on.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Vec<String>")]
pub struct Proxies(Vec<IpNet>);

impl Networks {
    pub fn contains(&self, address: IpAddr) -> bool {
        any_contains(&self.0, address)
    }
}

impl Proxies {
    pub fn contains(&self, address: IpAddr) -> bool {
        any_contains(&self.0, address)
    }
}

/// An IPv4 address also matches in its IPv6-mapped form.
fn any_contains(networks: &[IpNet], address: IpAddr) -> bool {
    let address = address.to_canonical();
    networks.iter().any(|network| network.contains(&address))
}

impl TryFrom<Vec<String>> for Networks {
    type Error = String;

    fn try_from(networks: Vec<String>) -> Result<Self, Self::Error> {
        if networks.is_empty() {
            return Err("an empty list of networks would exclude everyone".to_owned());
        }
        let expected = "a network, such as `10.20.0.0/16` or `2001:db8:7::/48`";
        parse_all(&networks, expected).map(Self)
    }
}

impl TryFrom<Vec<String>> for Proxies {
    type Error = String;

    fn try_from(addresses: Vec<String>) -> Result<Self, Self::Error> {
        let expected = "the address of a proxy, such as `10.0.0.5` or `10.0.0.0/24`";
        parse_all(&addresses, expected).map(Self)
    }
}

/// Reads every text as a network. An error says what was `expected`.
fn parse_all(texts: &[String], expected: &str) -> Result<Vec<IpNet>, String> {
    let parse = |text: &String| network(text).ok_or_else(|| format!("`{text}` is not {expected}"));
    texts.iter().map(parse).collect()
}

/// Reads a network, or an address as the network of one.
fn network(text: &str) -> Option<IpNet> {
    let address = || text.parse::<IpAddr>().ok().map(IpNet::from);
    IpNet::from_str(text).ok().or_else(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_networks(texts: &[&str]) -> Result<Networks, String> {
        let texts: Vec<String> = texts.iter().map(ToString::to_string).collect();
        Networks::try_from(texts)
    }

    #[test]
    fn an_address_is_in_a_network_that_is_named() {
        let networks = parse_networks(&["10.20.0.0/16", "192.0.2.7", "2001:db8:7::/48"]).unwrap();
        for (address, expected) in [
            ("10.20.30.40", true),
            ("10.21.0.1", false),
            ("::ffff:10.20.0.1", true),
            ("192.0.2.7", true),
            ("192.0.2.8", false),
            ("2001:db8:7:1::5", true),
            ("2001:db8:8::5", false),
            ("127.0.0.1", false),
        ] {
            assert_eq!(
                networks.contains(address.parse().unwrap()),
                expected,
                "{address}"
            );
        }
    }

    #[test]
    fn a_proxy_is_an_address_or_a_network() {
        let parse_proxies = |texts: &[&str]| {
            let texts: Vec<String> = texts.iter().map(ToString::to_string).collect();
            Proxies::try_from(texts)
        };
        let proxies = parse_proxies(&["10.0.0.5", "2001:db8::/32"]).unwrap();
        for (address, expected) in [
            ("10.0.0.5", true),
            ("10.0.0.6", false),
            ("2001:db8::9", true),
        ] {
            assert_eq!(proxies.contains(address.parse().unwrap()), expected);
        }
        let error = parse_proxies(&["proxy.example"]).unwrap_err();
        assert!(
            error.contains("`proxy.example` is not the address of a proxy"),
            "{error}"
        );
    }

    #[test]
    fn a_list_that_would_shut_everybody_out_is_refused() {
        assert!(parse_networks(&[]).is_err());
        let error = parse_networks(&["headquarters.example"]).unwrap_err();
        assert!(
            error.contains("`headquarters.example` is not a network"),
            "{error}"
        );
    }
}
