//! Checks the DNS. A machine's name and a name on the cards lead to one machine, and the public name to every node.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, ToSocketAddrs as _};

/// Such a proxy answers with addresses of its own, which the list of records does not show.
const PROXY_ADVICE: &str = "if your DNS provider proxies this name, choose \"DNS only\"";

#[derive(Debug, Clone)]
pub(super) struct DnsName {
    pub(super) text: String,
    pub(super) ipv4: Vec<Ipv4Addr>,
    ipv6: Vec<Ipv6Addr>,
}

/// A node to which a name on the cards may lead.
pub(super) struct PageServer<'s> {
    pub(super) name: &'s DnsName,
    /// `None` if the machine does not answer.
    pub(super) ipv6_addresses: Option<&'s [Ipv6Addr]>,
}

impl DnsName {
    pub(super) fn resolve(text: &str) -> Self {
        let socket_addresses = (text, 0).to_socket_addrs().into_iter().flatten();
        Self::from_addresses(text, socket_addresses.map(|it| it.ip()))
    }

    fn from_addresses(text: &str, addresses: impl Iterator<Item = IpAddr>) -> Self {
        let mut ipv4 = Vec::new();
        let mut ipv6 = Vec::new();
        for address in addresses {
            match address {
                IpAddr::V4(address) if !ipv4.contains(&address) => ipv4.push(address),
                IpAddr::V6(address) if !ipv6.contains(&address) => ipv6.push(address),
                IpAddr::V4(_) | IpAddr::V6(_) => {}
            }
        }
        Self {
            text: text.to_owned(),
            ipv4,
            ipv6,
        }
    }

    pub(super) fn addresses(&self) -> impl Iterator<Item = IpAddr> {
        let ipv4 = self.ipv4.iter().copied().map(IpAddr::from);
        ipv4.chain(self.ipv6.iter().copied().map(IpAddr::from))
    }

    pub(super) fn only_ipv4(&self) -> Option<Ipv4Addr> {
        self.ipv4.first().copied().filter(|_| self.ipv4.len() == 1)
    }

    /// Whether both lead to the same, single machine.
    pub(super) fn is_same_machine(&self, other: &Self) -> bool {
        self.only_ipv4().is_some() && self.only_ipv4() == other.only_ipv4()
    }

    pub(super) fn host_name_fault(&self) -> Option<String> {
        let name = &self.text;
        match self.ipv4.len() {
            _ if name.parse::<IpAddr>().is_ok() => Some(format!(
                "{name} is no name, so it gets no certificate; give the machines' names with --machines, or install by hand"
            )),
            0 => Some(format!(
                "{name} leads nowhere; add an A record with the machine's IPv4 address to the DNS, or correct the name with --machines"
            )),
            1 => None,
            _ => Some(format!(
                "{name} leads to several machines; keep only one of its A records; {PROXY_ADVICE}"
            )),
        }
    }

    /// Phones and Let's Encrypt prefer IPv6, so each such address must be the machine's.
    pub(super) fn ipv6_fault(&self, own_ipv6: &[Ipv6Addr]) -> Option<String> {
        let foreign = self.ipv6.iter().find(|it| !own_ipv6.contains(it))?;
        Some(format!(
            "{} has the AAAA record {foreign}, which is not its machine's address; correct or delete it",
            self.text
        ))
    }
}

pub(super) fn card_host_faults(card_hosts: &[DnsName], servers: &[PageServer<'_>]) -> Vec<String> {
    let is_on_cards = |name: &DnsName| card_hosts.iter().any(|it| it.is_same_machine(name));
    let is_unused = |it: &&PageServer<'_>| it.ipv6_addresses.is_some() && !is_on_cards(it.name);
    let mut unused = servers.iter().filter(is_unused);
    let mut faults = Vec::new();
    for (index, card_host) in card_hosts.iter().enumerate() {
        let server = servers.iter().find(|it| card_host.is_same_machine(it.name));
        let mut earlier = card_hosts.iter().take(index);
        let is_duplicate = earlier.any(|it| it.is_same_machine(card_host));
        let fault = match server.map(|it| (it.name, it.ipv6_addresses)) {
            None if card_host.ipv4.is_empty() => "leads nowhere".to_owned(),
            None if card_host.ipv4.len() > 1 => "leads to several machines".to_owned(),
            None => "leads to a machine that runs no node".to_owned(),
            Some((host, None)) => format!("leads to {}, which does not answer", host.text),
            Some((host, Some(_))) if is_duplicate => format!(
                "leads to {} like the cards' first name, so one failure would block both",
                host.text
            ),
            Some((_, Some(own_ipv6))) => {
                faults.extend(card_host.ipv6_fault(own_ipv6));
                continue;
            }
        };
        let target = unused.next().map_or("ANOTHER-NODE", |it| &it.name.text);
        let name = &card_host.text;
        let mut fault = format!(
            "{name} {fault}; set this record in the DNS: {name} CNAME {target}; then run setup at once, because phones refuse the name until that machine has its certificate"
        );
        if server.is_none() && !card_host.ipv4.is_empty() {
            fault.extend(["; ", PROXY_ADVICE]);
        }
        faults.push(fault);
    }
    faults
}

/// The records of the public name that must change. A name that leads to no node belongs to a cache.
pub(super) fn public_name_faults(public: &DnsName, servers: &[PageServer<'_>]) -> Vec<String> {
    let name = &public.text;
    let servers = servers.iter();
    let nodes = servers.filter_map(|it| Some((it, it.name.only_ipv4()?)));
    if !public.ipv4.is_empty() && nodes.clone().all(|(_, it)| !public.ipv4.contains(&it)) {
        return Vec::new();
    }
    let live = nodes.filter_map(|(node, address)| Some((node, address, node.ipv6_addresses?)));
    let is_live = |address: &IpAddr| {
        live.clone()
            .any(|(_, ipv4, ipv6)| *address == ipv4 || ipv6.iter().any(|it| address == it))
    };
    let surplus = public.addresses().filter(|it| !is_live(it)).map(|address| {
        format!("{name} leads to {address}, where no node's machine answers; unless one returns soon, delete that record in the DNS")
    });
    let missing = live.clone().filter(|(_, it, _)| !public.ipv4.contains(it));
    let missing = missing.map(|(node, address, _)| {
        let host = &node.name.text;
        format!("{name} does not lead to {host}; add this record to the DNS: {name} A {address}")
    });
    surplus.chain(missing).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(text: &str, addresses: &str) -> DnsName {
        DnsName::from_addresses(
            text,
            addresses
                .split_terminator(' ')
                .map(|it| it.parse().unwrap()),
        )
    }

    #[test]
    fn faults_of_names_give_the_record_to_change() {
        let hosts = [1, 2, 3].map(|n| name(&format!("n{n}"), &format!("192.0.2.{n}")));
        let own_ipv6 = ["2001:db8::3".parse().unwrap()];
        let addresses = [Some(&[][..]), None, Some(&own_ipv6[..])];
        let servers: Vec<_> = hosts
            .iter()
            .zip(addresses)
            .map(|(name, ipv6_addresses)| PageServer {
                name,
                ipv6_addresses,
            })
            .collect();
        for (second, expected) in [
            ("192.0.2.3 2001:db8::3", ""),
            (
                "",
                "b leads nowhere; set this record in the DNS: b CNAME n3",
            ),
            ("192.0.2.2 192.0.2.3", "b leads to several machines"),
            ("192.0.2.9", "b leads to a machine that runs no node"),
            ("192.0.2.2", "b leads to n2, which does not answer"),
            ("192.0.2.1", "b leads to n1 like the cards' first name"),
            ("192.0.2.3 2001:db8::9", "b has the AAAA record 2001:db8::9"),
        ] {
            let faults =
                card_host_faults(&[name("a", "192.0.2.1"), name("b", second)], &servers).concat();
            assert!(
                faults.starts_with(expected) && faults.is_empty() == expected.is_empty(),
                "{faults}"
            );
        }
        for (public, expected) in [
            ("192.0.2.1 192.0.2.3 2001:db8::3", &[][..]),
            ("192.0.2.9", &[]),
            ("", &["p A 192.0.2.1", "p A 192.0.2.3"]),
            (
                "192.0.2.1 192.0.2.2",
                &["p leads to 192.0.2.2", "p A 192.0.2.3"],
            ),
            (
                "192.0.2.1 192.0.2.3 2001:db8::9",
                &["p leads to 2001:db8::9"],
            ),
        ] {
            let faults = public_name_faults(&name("p", public), &servers);
            assert_eq!(faults.len(), expected.len(), "{faults:?}");
            assert!(
                faults
                    .iter()
                    .zip(expected)
                    .all(|(fault, it)| fault.contains(it)),
                "{faults:?}"
            );
        }
    }
}
