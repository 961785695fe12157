//! Rules that drop packets by direction, port and size, as a wrong firewall rule or a tunnel with a small MTU does.
//!
//! A link that is cut one way breaks every TCP connection between its two ends. A filter with a server breaks only the
//! connections that one end has opened.

/// The protocol number of TCP in an IPv4 header.
const TCP: u8 = 6;

/// The flags of the first packet of a TCP connection.
const SYN: u8 = 2;

/// Drops some of the packets that one party sends to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Filter {
    pub from: u64,
    pub to: u64,
    /// If set, only packets of connections to this server are dropped.
    pub server: Option<Server>,
    /// Only packets of more bytes than this are dropped. The headers count.
    pub longer_than: usize,
    /// If set, only packets that open a TCP connection are dropped.
    pub only_opening: bool,
}

/// The end of a connection that has accepted it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Server {
    /// The party that listens.
    pub party: u64,
    pub port: u16,
}

/// The properties of a packet that decide whether it is dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Header {
    pub(super) from: u64,
    pub(super) to: u64,
    /// The source port and the destination port, if it is a TCP packet.
    ports: Option<[u16; 2]>,
    length: usize,
    is_opening: bool,
}

impl Filter {
    pub(super) fn drops(&self, header: Header) -> bool {
        (header.from, header.to) == (self.from, self.to)
            && header.length > self.longer_than
            && (header.is_opening || !self.only_opening)
            && self.server.is_none_or(|server| header.has_end(server))
    }
}

impl Header {
    /// Reads an IPv4 packet.
    pub(super) fn read(from: u64, to: u64, packet: &[u8]) -> Self {
        Self {
            from,
            to,
            ports: tcp_ports(packet),
            length: packet.len(),
            is_opening: tcp_segment(packet).and_then(|it| it.get(13)) == Some(&SYN),
        }
    }

    fn has_end(self, Server { party, port }: Server) -> bool {
        self.ports.is_some_and(|[source, destination]| {
            [(self.from, source), (self.to, destination)].contains(&(party, port))
        })
    }
}

fn tcp_ports(packet: &[u8]) -> Option<[u16; 2]> {
    let (source, rest) = tcp_segment(packet)?.split_first_chunk()?;
    Some([*source, *rest.first_chunk()?].map(u16::from_be_bytes))
}

fn tcp_segment(packet: &[u8]) -> Option<&[u8]> {
    let header_bytes = usize::from(packet.first()? & 0x0f) * 4;
    packet
        .get(header_bytes..)
        .filter(|_| packet.get(9) == Some(&TCP))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL_FROM_1_TO_2: Filter = Filter {
        from: 1,
        to: 2,
        server: None,
        longer_than: 0,
        only_opening: false,
    };

    fn packet(from: (u64, u16), to: (u64, u16), length: usize) -> Header {
        let mut bytes = vec![0; length];
        bytes[0] = 0x45;
        bytes[9] = TCP;
        bytes[20..22].copy_from_slice(&from.1.to_be_bytes());
        bytes[22..24].copy_from_slice(&to.1.to_be_bytes());
        Header::read(from.0, to.0, &bytes)
    }

    #[test]
    fn filter_with_a_server_spares_connections_opened_by_the_other_end() {
        let call = packet((1, 40_000), (2, 7_001), 60);
        let answer = packet((1, 7_001), (2, 40_000), 60);
        let dropped = |party, port| {
            let filter = Filter {
                server: Some(Server { party, port }),
                ..ALL_FROM_1_TO_2
            };
            [call, answer].map(|header| filter.drops(header))
        };
        assert_eq!(dropped(2, 7_001), [true, false]);
        assert_eq!(dropped(1, 7_001), [false, true]);
        assert_eq!(dropped(2, 7_000), [false, false]);
    }

    #[test]
    fn filter_by_size_spares_short_packets_and_the_other_direction() {
        let filter = Filter {
            longer_than: 700,
            ..ALL_FROM_1_TO_2
        };
        assert!(filter.drops(packet((1, 40_000), (2, 7_001), 701)));
        assert!(!filter.drops(packet((1, 40_000), (2, 7_001), 700)));
        assert!(!filter.drops(packet((2, 7_001), (1, 40_000), 701)));
    }
}
