//! The source of a call, which limits are counted by. A source is an address, not a person. A venue with many chairs is
//! one source, and so is a proxy that does not name its callers.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

/// An IPv4 address, or the /56 network of an IPv6 address. Providers give a home a /56 (RIPE-690), so one home has 256
/// networks of /64. A /48 would be too wide: mobile operators give each phone a /64, and 65,536 phones would share one
/// limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, derive_more::Display)]
pub(crate) struct CallerNetwork(IpAddr);

impl CallerNetwork {
    /// The source of a call whose connection has no known address. It counts as this machine.
    pub(crate) const UNKNOWN: Self = Self(IpAddr::V6(Ipv6Addr::LOCALHOST));

    pub(crate) fn new(address: SocketAddr) -> Self {
        match address.ip().to_canonical() {
            IpAddr::V6(address) if address != Ipv6Addr::LOCALHOST => {
                let [a, b, c, d, ..] = address.segments();
                Self(Ipv6Addr::new(a, b, c, d & 0xff00, 0, 0, 0, 0).into())
            }
            address @ (IpAddr::V4(_) | IpAddr::V6(_)) => Self(address),
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn source(last_octet: u8) -> CallerNetwork {
        CallerNetwork::new(SocketAddr::from(([192, 0, 2, last_octet], 1)))
    }

    #[test]
    fn a_site_of_ipv6_is_one_source_and_a_mapped_address_is_its_ipv4_one() {
        let network = |text: &str| CallerNetwork::new(text.parse().unwrap());
        assert_eq!(network("[2001:db8::1]:1"), network("[2001:db8::ffff:2]:2"));
        assert_eq!(
            network("[2001:db8:0:1200::1]:1"),
            network("[2001:db8:0:12ff::1]:1")
        );
        assert_ne!(
            network("[2001:db8:0:1200::1]:1"),
            network("[2001:db8:0:1300::1]:1")
        );
        assert_eq!(network("[::ffff:192.0.2.1]:1"), source(1));
    }
}
