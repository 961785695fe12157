//! The acts that the search combines, as people sign them in front of one state.

use merkle::{LeafHash, leaf_hash};
use note::{SignedNote, UnixSeconds, b64};
use receipt::Header;

use super::stage::{Ids, SearchStage, Unchecked};
use crate::common::election::note_id;

const PUBLISHERS: &[&str] = &["publisher1", "publisher2"];
const KEY_AND_CARD: &[&str] = &["publisher1", "person/7/x"];
const REVIEWERS: &[&str] = &["reviewer1", "reviewer2"];

/// Acts of a chair, a secretary or reviewers are about precinct A.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Act {
    /// Her first report, or a correction of the current one.
    ChairCorrects,
    ChairSendsRival,
    BReports,
    TestLineSendsVotes,
    SecretaryAgrees,
    SecretaryDiffers,
    SecretarySendsBlanks,
    Accept,
    TakeWithOneKey,
    TakeWithTwoKeys,
    PublishAll,
    PublishAllWithKeyAndCard,
    PublishA,
    HoldAllWithKeyAndCard,
    Close,
    Certify,
    Rename,
}

/// An act with its signatures.
pub(super) struct Signed {
    pub(super) act: Act,
    pub(super) note: SignedNote,
    /// How many steps of the path came before its signing, and before its sending.
    pub(super) made_in: usize,
    pub(super) sent_in: usize,
}

impl Act {
    pub(super) const ALL: [Self; 17] = [
        Self::ChairCorrects,
        Self::ChairSendsRival,
        Self::BReports,
        Self::TestLineSendsVotes,
        Self::SecretaryAgrees,
        Self::SecretaryDiffers,
        Self::SecretarySendsBlanks,
        Self::Accept,
        Self::TakeWithOneKey,
        Self::TakeWithTwoKeys,
        Self::PublishAll,
        Self::PublishAllWithKeyAndCard,
        Self::PublishA,
        Self::HoldAllWithKeyAndCard,
        Self::Close,
        Self::Certify,
        Self::Rename,
    ];

    /// Whether the search also sends it later than it was signed.
    pub(super) fn can_wait(self) -> bool {
        use Act::{Certify, HoldAllWithKeyAndCard, PublishAll};
        self.decides_about_a() || [PublishAll, HoldAllWithKeyAndCard, Certify].contains(&self)
    }

    pub(super) fn decides_about_a(self) -> bool {
        use Act::{Accept, PublishA, TakeWithOneKey, TakeWithTwoKeys};
        [Accept, TakeWithOneKey, TakeWithTwoKeys, PublishA].contains(&self)
    }

    /// `None` if a person who sees `state` cannot make this act.
    pub(super) fn sign(
        self,
        stage: &SearchStage,
        state: &Unchecked,
        made_in: usize,
        sent_in: usize,
    ) -> Option<Signed> {
        let moment = u64::try_from(stage.acts + made_in).unwrap();
        let (kind, lines, signers) = self.content(state, moment)?;
        let header = header(stage, state, moment, made_in < sent_in);
        let text = format!("precinct-tally/{kind}/v1\n{header}{lines}");
        Some(Signed {
            act: self,
            note: stage.note(&text, signers),
            made_in,
            sent_in,
        })
    }

    /// The kind, the lines after the header, and the signers. Every `moment` has figures of its own.
    fn content(
        self,
        state: &Unchecked,
        moment: u64,
    ) -> Option<(&'static str, String, &'static [&'static str])> {
        let entry = |cells: String| format!("unit A\nchannel room\n{cells}");
        let gate = |scope| format!("scope {scope}\nreason test\n");
        Some(match self {
            Self::ChairCorrects => ("submission", report(state, "A", 10 + moment), &["A/a"]),
            Self::ChairSendsRival => ("submission", first("A", 30 + moment), &["A/a"]),
            Self::BReports => ("submission", report(state, "B", 50 + moment), &["B/a"]),
            Self::TestLineSendsVotes => ("submission", report(state, "canary", 500), &["canary/a"]),
            Self::SecretaryAgrees => ("attest", entry(cells(votes(state, "A")?)), &["A/s"]),
            Self::SecretaryDiffers => ("attest", entry(cells(70 + moment)), &["A/s"]),
            Self::SecretarySendsBlanks => ("attest", entry(BLANKS.into()), &["A/s"]),
            Self::Accept => ("review", accept(state)?, REVIEWERS),
            Self::TakeWithOneKey => ("review", take(state)?, &["reviewer1"]),
            Self::TakeWithTwoKeys => ("review", take(state)?, REVIEWERS),
            Self::PublishAll => ("publish", gate("all"), PUBLISHERS),
            Self::PublishAllWithKeyAndCard => ("publish", gate("all"), KEY_AND_CARD),
            Self::PublishA => ("publish", gate("unit A"), PUBLISHERS),
            Self::HoldAllWithKeyAndCard => ("hold", gate("all"), KEY_AND_CARD),
            Self::Close => ("close", "reason test\n".into(), PUBLISHERS),
            Self::Certify => {
                let totals = state.view().newest_totals().unwrap()?;
                ("close", format!("reason {}\n", totals.reason()), PUBLISHERS)
            }
            Self::Rename => {
                let lines = format!("edit group ash Ash {moment}\nreason test\n");
                ("amend", lines, &["A1", "A2"])
            }
        })
    }
}

/// An act that waits was signed before the act that is sent in the same state.
fn header(stage: &SearchStage, state: &Unchecked, moment: u64, waits: bool) -> Header {
    let seconds = 10 * moment + if waits { 1 } else { 2 };
    let mut header = stage.header.clone();
    header.id = note_id(&seconds.to_string());
    let start = header.time.get();
    match stage.ids {
        Ids::Random => header.time = UnixSeconds::new(start + seconds),
        Ids::NameLeaves => {
            header.time = UnixSeconds::new(start - seconds);
            let newest = state.view().tree_size().unwrap().last_leaf().unwrap();
            header.name(&leaf_hash(&state.view().leaf(newest).unwrap().unwrap()));
        }
    }
    header
}

const BLANKS: &str = "cell votes ash -\ncell votes elm -\n";

fn cells(ash: u64) -> String {
    format!("cell votes ash {ash}\ncell votes elm 5\n")
}

/// Ash's votes in a unit's current report. They tell all sheets apart.
pub(super) fn votes(state: &Unchecked, unit: &str) -> Option<u64> {
    let figures = state.view().figures_of(&state.head(unit)?).unwrap();
    Some(figures?.cells()[0].1)
}

fn first(unit: &str, ash: u64) -> String {
    format!("unit {unit}\nseq 1\nsupersedes -\n{}", cells(ash))
}

fn report(state: &Unchecked, unit: &str, ash: u64) -> String {
    let Some(head) = state.head(unit) else {
        return first(unit, ash);
    };
    let (seq, before) = (head.seq + 1, written(head.hash));
    format!(
        "unit {unit}\nseq {seq}\nsupersedes {before}\n{}",
        cells(ash)
    )
}

fn accept(state: &Unchecked) -> Option<String> {
    let unit = state.unit("A");
    let (of, code) = (written(unit.head?.hash), unit.held_for.first()?);
    Some(format!(
        "unit A\nof {of}\ndecision accept\nfinding {code}\nreason test\n"
    ))
}

fn take(state: &Unchecked) -> Option<String> {
    let unit = state.unit("A");
    let [of, takes] = [unit.head?.hash, unit.rivals.last()?.leaf.hash].map(written);
    Some(format!(
        "unit A\nof {of}\ndecision take\ntakes {takes}\nreason test\n"
    ))
}

fn written(hash: LeafHash) -> String {
    b64::encode_hash(hash.as_hash())
}
