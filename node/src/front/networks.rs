//! The networks from which people may work at headquarters, as configured in `desks.networks`.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;

use axum::http::{Extensions, StatusCode, header};
use axum::response::{IntoResponse, Response};

use crate::config::Desks;
use crate::front::connections::Connection;
use crate::front::problem::Problem;
use crate::front::proxy::ConnectionOrigin;
use crate::front::response::{self, NO_CACHE};

#[derive(Debug, Clone, Copy)]
pub(crate) struct OutsideAddress(IpAddr);

/// Refuses callers outside the networks of headquarters, if any are configured. A connection from a proxy's machine
/// without a header counts as outside, because any caller may have sent it.
pub(crate) fn check(desks: &Desks, extensions: &Extensions) -> Result<(), OutsideAddress> {
    let connection = extensions.get::<Arc<Connection>>();
    // If the address of a connection is unknown, the call counts as this machine's own.
    let localhost = IpAddr::V4(Ipv4Addr::LOCALHOST);
    let address = connection.map_or(localhost, |connection| connection.address);
    let origin = extensions.get::<ConnectionOrigin>();
    let lacks_proxy_header = matches!(origin, Some(ConnectionOrigin::ProxyMachine(_)));
    match &desks.networks {
        Some(networks) if lacks_proxy_header || !networks.contains(address) => {
            Err(OutsideAddress(address))
        }
        Some(_) | None => Ok(()),
    }
}

impl OutsideAddress {
    /// The page that a browser shows instead of headquarters.
    pub(crate) fn page(self) -> Response {
        let Self(address) = self;
        let html = format!(
            "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width\">\n<title>Headquarters</title>\n\
             <h1>Headquarters opens in its own networks only</h1>\n\
             <p>Connect this device to headquarters' network, then load this page again. If it is connected, give the \
             people who run the nodes this address: <strong>{address}</strong></p>\n\
             <div lang=\"es\">\n<h1>La sede solo se abre en sus propias redes</h1>\n\
             <p>Conecte este dispositivo a la red de la sede y cargue de nuevo esta página. Si ya está conectado, dé esta \
             dirección a quienes manejan los nodos: <strong>{address}</strong></p>\n</div>\n</html>\n"
        );
        let policy = [(header::CONTENT_SECURITY_POLICY, "default-src 'none'")];
        let page = response::build("text/html; charset=utf-8", NO_CACHE, html);
        (StatusCode::FORBIDDEN, policy, page).into_response()
    }
}

impl From<OutsideAddress> for Problem {
    fn from(OutsideAddress(address): OutsideAddress) -> Self {
        let message = format!(
            "headquarters opens in its own networks only, and {address} is in none of them; `desks.networks` in the \
             configuration of the nodes names them"
        );
        Self::new(StatusCode::FORBIDDEN, message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn desks(network: &str) -> Desks {
        toml::from_str(&format!("networks = [\"{network}\"]")).unwrap()
    }

    #[test]
    fn check_counts_an_unknown_address_as_this_machine() {
        let unknown = Extensions::new();
        assert!(check(&Desks::default(), &unknown).is_ok());
        assert!(check(&desks("127.0.0.0/8"), &unknown).is_ok());
        assert!(check(&desks("10.20.0.0/16"), &unknown).is_err());
    }
}
