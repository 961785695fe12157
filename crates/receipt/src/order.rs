//! Orders of an administrator to the nodes. An order is signed like a note but is not a leaf.
//!
//! An order changes the members or the leader of the cluster, never the count, so it is not recorded in the
//! log. Its first line differs from that of every leaf and checkpoint, so a signature for one is never valid
//! for the other. An order cannot be replayed: it names the election, expires after a short time, and states
//! what its signer saw, which is no longer true once the order is carried out.
//!
//! ```abnf
//! order       = %s"precinct-tally/order/v1" LF header
//!               %s"until " num LF               ; seconds; the order's expiry, see `Order::expires_at`
//!               %s"expects " num LF             ; what the signer saw, see `Order::expected_value`
//!               (%s"found " hash               ; a cluster; hash of its first members (`founders`)
//!               / %s"add " ordinal SP incarnation SP address SP address      ; peers', public API
//!               / %s"voters " ordinal *("," ordinal)                        ; ascending, all of them
//!               / %s"leave " ordinal            ; a node without a vote
//!               / %s"transfer " ordinal         ; leadership, to this node
//!               / %s"drain " ordinal
//!               / %s"resume " ordinal
//!               / %s"resume-cosigning " ordinal) LF
//! ordinal     = positive                        ; 1 to 63
//! incarnation = 32lowhex
//! address     = 1*260(%x21-7E)                  ; host and port
//! ```

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use caucus::{LineError, parse_number};
use tlog::b64::{self, decode_hash};
use tlog::{Hash, UnixSeconds};

use crate::leaf::Header;
use crate::leaf::manifest::MAX_ORDINAL;
use crate::lines::{self, Lines};

const HEADING: &str = "precinct-tally/order/v1";

/// Maximum length of an address in bytes: a DNS name and a port.
const MAX_ADDRESS_LEN: usize = 260;

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{HEADING}\n{header}until {expires_at}\nexpects {expected_value}\n{verb}\n")]
pub struct Order {
    pub header: Header,
    /// The order expires at this time. A `found` order does not expire, because the data directories that it
    /// names can found a cluster only once.
    pub expires_at: UnixSeconds,
    /// The value that the signer saw. The order is refused if the current value differs.
    ///
    /// - For a change of members: the log position of the membership.
    /// - For a transfer of leadership: the term.
    /// - For `drain`, `resume` and `resume-cosigning`: the start time of the node's process.
    /// - For `found`: zero.
    pub expected_value: u64,
    pub verb: OrderVerb,
}

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub enum OrderVerb {
    /// Empty nodes found a cluster whose first members have this hash
    /// ([`founders_hash`](crate::founders::founders_hash)).
    #[display("found {}", b64::encode_hash(_0))]
    FoundCluster(Hash),
    /// A node joins as a non-voting member.
    #[display("add {ordinal} {incarnation} {peer_address} {api_address}")]
    Add {
        ordinal: u64,
        /// The incarnation of its data directory, 32 lower-case hexadecimal digits.
        incarnation: String,
        peer_address: String,
        api_address: String,
    },
    /// Exactly these nodes vote.
    #[display("voters {}", join_ordinals(_0))]
    Voters(BTreeSet<u64>),
    /// A non-voting member leaves.
    #[display("leave {_0}")]
    Leave(u64),
    /// This node becomes the leader.
    #[display("transfer {_0}")]
    Transfer(u64),
    /// This node accepts no submissions and does not lead until its process stops.
    #[display("drain {_0}")]
    Drain(u64),
    #[display("resume {_0}")]
    Resume(u64),
    /// This node cosigns again after it stopped because its state differed from the others. It does so only
    /// if its state is correct now.
    #[display("resume-cosigning {_0}")]
    ResumeCosigning(u64),
}

impl Order {
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        lines.expect_line(HEADING)?;
        let header = Header::read(&mut lines)?;
        if header.genesis.is_none() {
            return Err(LineError::new(3, "an order names the genesis"));
        }
        let order = Self {
            header,
            expires_at: UnixSeconds::new(lines.value("until", "<seconds>", parse_number)?),
            expected_value: lines.value("expects", "<number>", parse_number)?,
            verb: OrderVerb::read(&mut lines)?,
        };
        lines.end()?;
        lines::check_canonical(&order.text(), text).map(|()| order)
    }

    pub fn text(&self) -> String {
        self.to_string()
    }
}

impl OrderVerb {
    fn read(lines: &mut Lines<'_>) -> Result<Self, LineError> {
        let shape = "<ordinal>";
        if let Some(members) = lines.optional("found", "<hash of the members>", decode_hash)? {
            return Ok(Self::FoundCluster(members));
        }
        if let Some(add) =
            lines.optional("add", "<ordinal> <incarnation> <peers> <api>", parse_add)?
        {
            return Ok(add);
        }
        if let Some(voters) = lines.optional("voters", "<ordinal>,<ordinal>", parse_voters)? {
            return Ok(Self::Voters(voters));
        }
        if let Some(node) = lines.optional("leave", shape, parse_ordinal)? {
            return Ok(Self::Leave(node));
        }
        if let Some(node) = lines.optional("transfer", shape, parse_ordinal)? {
            return Ok(Self::Transfer(node));
        }
        if let Some(node) = lines.optional("drain", shape, parse_ordinal)? {
            return Ok(Self::Drain(node));
        }
        if let Some(node) = lines.optional("resume-cosigning", shape, parse_ordinal)? {
            return Ok(Self::ResumeCosigning(node));
        }
        Ok(Self::Resume(lines.value("resume", shape, parse_ordinal)?))
    }
}

fn parse_ordinal(text: &str) -> Option<u64> {
    lines::parse_positive(text).filter(|ordinal| *ordinal <= MAX_ORDINAL)
}

fn parse_voters(text: &str) -> Option<BTreeSet<u64>> {
    text.split(',').map(parse_ordinal).collect()
}

fn parse_add(text: &str) -> Option<OrderVerb> {
    let [number, incarnation, peers, api] = lines::split_fields(text)?;
    let is_hex = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    let incarnation_fits = incarnation.len() == 32 && incarnation.bytes().all(is_hex);
    let addresses_fit = [peers, api]
        .iter()
        .all(|address| (1..=MAX_ADDRESS_LEN).contains(&address.len()));
    (incarnation_fits && addresses_fit).then_some(())?;
    Some(OrderVerb::Add {
        ordinal: parse_ordinal(number)?,
        incarnation: incarnation.into(),
        peer_address: peers.into(),
        api_address: api.into(),
    })
}

fn join_ordinals(voters: &BTreeSet<u64>) -> String {
    let voters: Vec<String> = voters.iter().map(ToString::to_string).collect();
    voters.join(",")
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionId, SubmissionId};
    use tlog::sha256;

    use super::*;

    fn order(verb: OrderVerb) -> Order {
        Order {
            header: Header {
                election: ElectionId::parse("e").unwrap(),
                genesis: Some(sha256(b"manifest")),
                id: SubmissionId::from_bytes([7; 16]),
                time: UnixSeconds::new(100),
            },
            expires_at: UnixSeconds::new(160),
            expected_value: 9,
            verb,
        }
    }

    #[test]
    fn every_order_is_read_as_it_was_written() {
        for verb in [
            OrderVerb::FoundCluster(sha256(b"members")),
            OrderVerb::Add {
                ordinal: 4,
                incarnation: "0a".repeat(16),
                peer_address: "n4.example:7001".into(),
                api_address: "n4.example:7000".into(),
            },
            OrderVerb::Voters([1, 2, 4].into()),
            OrderVerb::Leave(3),
            OrderVerb::Transfer(2),
            OrderVerb::Drain(63),
            OrderVerb::Resume(1),
            OrderVerb::ResumeCosigning(2),
        ] {
            let order = order(verb);
            assert_eq!(Order::parse(&order.text()), Ok(order));
        }
    }

    #[test]
    fn order_refuses_text_outside_its_grammar() {
        let text = order(OrderVerb::Voters([1, 2].into())).text();
        for (from, to) in [
            ("order/v1", "order/v2"),
            ("voters 1,2", "voters 2,1"),
            ("voters 1,2", "voters 1,1"),
            ("voters 1,2", "voters "),
            ("voters 1,2", "voters 0,1"),
            ("voters 1,2", "voters 1,64"),
            ("voters 1,2", "drain 1,2"),
            ("voters 1,2", "found 1,2"),
            ("voters 1,2", "add 4 0a a:1 b:1"),
            ("voters 1,2\n", "voters 1,2\nleave 3\n"),
            ("expects 9", "expects 09"),
            ("until 160\n", ""),
        ] {
            let changed = text.replacen(from, to, 1);
            assert_ne!(changed, text, "{from}");
            assert!(Order::parse(&changed).is_err(), "{from} -> {to}");
        }
    }

    #[test]
    fn an_order_is_no_leaf() {
        assert!(crate::Leaf::parse_text(&order(OrderVerb::Drain(1)).text()).is_err());
    }
}
