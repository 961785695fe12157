//! The acts that the search combines, as people sign them in front of one state.

use receipt::{Leaf, LeafKind};
use tlog::{LeafHash, SignedNote, UnixSeconds, b64, sha256};

use super::stage::{IdScheme, SearchStage, UncheckedState};
use crate::common::election::{note_id, voucher};

const PUBLISHERS: &[&str] = &["publisher1", "publisher2"];
const KEY_AND_CARD: &[&str] = &["publisher1", "person/7/x"];
const REVIEWERS: &[&str] = &["reviewer1", "reviewer2"];
const REGISTRARS: &[&str] = &["registrar1", "registrar2"];
const AUTHORITY: &[&str] = &["A1", "A2"];

const DAY: u64 = 86_400;

/// Acts are about precinct A, unless their names say otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SearchAct {
    NextManifest,
    Activate,
    /// Her first report, or a correction of the current one.
    ChairCorrects,
    ChairSendsRival,
    SpareCorrects,
    OperatorsTakeCall,
    BReports,
    TestLineSendsVotes,
    SecretaryAgrees,
    SecretaryDiffers,
    SecretarySendsBlanks,
    PaperAgrees,
    PaperDiffers,
    CallAgrees,
    OtherOperatorsPaperAgrees,
    AcceptWithOneKey,
    AcceptWithTwoKeys,
    TakeWithOneKey,
    TakeWithTwoKeys,
    AskChair,
    Void,
    Dispute,
    Answer,
    Recanvass,
    AdoptRecount,
    CorrectCells,
    PublishAll,
    PublishAllWithKeyAndCard,
    PublishA,
    HoldAllWithKeyAndCard,
    HoldA,
    EnrolChairAgain,
    RevokeSecretaryAsStolen,
    RevokeReviewerAsStolen,
    AddC,
    CloseB,
    Withdraw,
    VouchersForC,
    Close,
    Certify,
    CertifyBackdated,
    Rename,
    BreakTie,
}

/// An act with its signatures.
pub(super) struct SignedAct {
    pub(super) act: SearchAct,
    pub(super) kind: LeafKind,
    pub(super) note: SignedNote,
    /// How many steps of the path came before its signing, and before its sending.
    pub(super) signing_step: usize,
    pub(super) sending_step: usize,
}

impl SearchAct {
    /// A new kind of leaf does not compile until it has an act here.
    const fn of_kind(kind: LeafKind) -> &'static [Self] {
        match kind {
            LeafKind::Manifest => &[Self::NextManifest],
            LeafKind::Activate => &[Self::Activate],
            LeafKind::Submission => &[
                Self::ChairCorrects,
                Self::ChairSendsRival,
                Self::SpareCorrects,
                Self::OperatorsTakeCall,
                Self::BReports,
                Self::TestLineSendsVotes,
            ],
            LeafKind::Attest => &[
                Self::SecretaryAgrees,
                Self::SecretaryDiffers,
                Self::SecretarySendsBlanks,
                Self::PaperAgrees,
                Self::PaperDiffers,
                Self::CallAgrees,
                Self::OtherOperatorsPaperAgrees,
            ],
            LeafKind::Review => &[
                Self::AcceptWithOneKey,
                Self::AcceptWithTwoKeys,
                Self::TakeWithOneKey,
                Self::TakeWithTwoKeys,
                Self::AskChair,
            ],
            LeafKind::Void => &[Self::Void],
            LeafKind::Dispute => &[Self::Dispute],
            LeafKind::Answer => &[Self::Answer],
            LeafKind::Recanvass => &[Self::Recanvass],
            LeafKind::Recount => &[Self::AdoptRecount],
            LeafKind::CellCorrection => &[Self::CorrectCells],
            LeafKind::Publish => &[
                Self::PublishAll,
                Self::PublishAllWithKeyAndCard,
                Self::PublishA,
            ],
            LeafKind::Hold => &[Self::HoldAllWithKeyAndCard, Self::HoldA],
            LeafKind::Enrol => &[Self::EnrolChairAgain],
            LeafKind::Revoke => &[Self::RevokeSecretaryAsStolen, Self::RevokeReviewerAsStolen],
            LeafKind::Roster => &[Self::AddC, Self::CloseB, Self::Withdraw],
            LeafKind::Vouchers => &[Self::VouchersForC],
            LeafKind::Close => &[Self::Close, Self::Certify, Self::CertifyBackdated],
            LeafKind::Amend => &[Self::Rename],
            LeafKind::Ruling => &[Self::BreakTie],
            // The nodes derive them.
            LeafKind::Totals => &[],
        }
    }

    pub(super) fn all() -> Vec<Self> {
        let kinds = LeafKind::ALL.iter();
        kinds
            .flat_map(|kind| Self::of_kind(*kind))
            .copied()
            .collect()
    }

    fn kind(self) -> LeafKind {
        let mut kinds = LeafKind::ALL.iter().copied();
        kinds
            .find(|kind| Self::of_kind(*kind).contains(&self))
            .unwrap()
    }

    pub(super) const fn decides_about_a(self) -> bool {
        matches!(
            self,
            Self::AcceptWithOneKey
                | Self::AcceptWithTwoKeys
                | Self::TakeWithOneKey
                | Self::TakeWithTwoKeys
                | Self::Void
                | Self::AdoptRecount
                | Self::CorrectCells
                | Self::PublishA
        )
    }

    /// `None` if a person who sees `state` cannot make this act.
    pub(super) fn sign(
        self,
        stage: &SearchStage,
        state: &UncheckedState,
        signing_step: usize,
        sending_step: usize,
    ) -> Option<SignedAct> {
        let kind = self.kind();
        let step_number = SearchStage::step_number(signing_step);
        let (lines, signers) = self.content(stage, state, step_number)?;
        // An act that waits was signed before the act that is sent in the same state.
        let time = stage.seconds_at_step(signing_step) - u64::from(signing_step < sending_step);
        let names_leaf = match stage.id_scheme {
            IdScheme::NameLeaves => true,
            IdScheme::Mixed => {
                ![LeafKind::Close, LeafKind::Roster, LeafKind::Amend].contains(&kind)
            }
            IdScheme::Random => false,
        };
        let mut header = stage.header.clone();
        header.id = note_id(&format!("{time} {self:?}"));
        header.time = UnixSeconds::new(match (self, stage.id_scheme) {
            (Self::CertifyBackdated, _) => time - DAY,
            (Self::Certify, _) => time,
            (_, IdScheme::NameLeaves) => time - 20 * step_number,
            (_, IdScheme::Mixed) if names_leaf => time + DAY,
            (_, IdScheme::Mixed | IdScheme::Random) => time,
        });
        let mut leaf =
            Leaf::parse_text(&format!("precinct-tally/{kind}/v1\n{header}{lines}")).unwrap();
        if names_leaf {
            let known_leaf = state.view().leaf_to_name(&leaf, &[]).unwrap();
            leaf = leaf.naming_seen_leaf(&known_leaf.hash);
        }
        Some(SignedAct {
            act: self,
            kind,
            note: stage.note(&leaf.text(), signers),
            signing_step,
            sending_step,
        })
    }

    /// The lines after the header, and the signers. Every `step_number` has figures of its own.
    #[expect(clippy::too_many_lines, reason = "one table of all acts")]
    fn content(
        self,
        stage: &SearchStage,
        state: &UncheckedState,
        step_number: u64,
    ) -> Option<(String, &'static [&'static str])> {
        let entry = |channel, cells: String| format!("unit A\nchannel {channel}\n{cells}");
        let agreeing = |channel| Some(entry(channel, cells(ash_votes(state, "A")?)));
        let about_head = |lines: &str| {
            Some(format!(
                "unit A\nof {}\n{lines}",
                encode_hash(state.head("A")?.hash)
            ))
        };
        let new_count = |ash, adopt| format!("unit A\n{}adopt {adopt}\n", cells(ash));
        let (lines, signers): (String, &[&str]) = match self {
            Self::NextManifest => (stage.next_manifest(state), AUTHORITY),
            Self::Activate => (format!("manifest {}\n", some_hash()), &["admin1", "admin2"]),
            Self::ChairCorrects => (report(state, "A", 100 + step_number), &["A/a"]),
            Self::ChairSendsRival => (first_report("A", 200 + step_number), &["A/a"]),
            Self::SpareCorrects => (report(state, "A", 300 + step_number), &["A/b"]),
            Self::OperatorsTakeCall => {
                let call = format!("channel phone\nvoucher {}\ncell", voucher(1));
                let lines = report(state, "A", 400 + step_number).replacen("cell", &call, 1);
                (lines, &["operator2", "operator3"])
            }
            Self::BReports => (report(state, "B", 50 + step_number), &["B/a"]),
            Self::TestLineSendsVotes => (report(state, "canary", 500), &["canary/a"]),
            Self::SecretaryAgrees => (agreeing("room")?, &["A/s"]),
            Self::SecretaryDiffers => (entry("room", cells(600 + step_number)), &["A/s"]),
            Self::SecretarySendsBlanks => (entry("room", BLANKS.into()), &["A/s"]),
            Self::PaperAgrees => (agreeing("paper")?, &["operator1"]),
            Self::PaperDiffers => (entry("paper", cells(700 + step_number)), &["operator1"]),
            Self::CallAgrees => (agreeing("phone")?, &["operator1"]),
            Self::OtherOperatorsPaperAgrees => (agreeing("paper")?, &["operator2"]),
            Self::AcceptWithOneKey => (about_head(&accept_lines(state)?)?, &["reviewer1"]),
            Self::AcceptWithTwoKeys => (about_head(&accept_lines(state)?)?, REVIEWERS),
            Self::TakeWithOneKey => (about_head(&take_lines(state)?)?, &["reviewer1"]),
            Self::TakeWithTwoKeys => (about_head(&take_lines(state)?)?, REVIEWERS),
            Self::AskChair => (about_head("decision ask\n")?, REVIEWERS),
            Self::Void => (about_head("")?, REGISTRARS),
            Self::Dispute => (about_head("cell votes ash 1\n")?, &["observer1"]),
            Self::Answer => {
                let dispute = encode_hash(state.unit("A").disputes.last()?.leaf.hash);
                (format!("to {dispute}\nupheld yes\n"), &["reviewer1"])
            }
            Self::Recanvass => (new_count(800 + step_number, "no"), REVIEWERS),
            Self::AdoptRecount => (new_count(900 + step_number, "yes"), REVIEWERS),
            Self::CorrectCells => {
                let was_line = format!("was votes ash {}\n", ash_votes(state, "A")?);
                (
                    about_head(&(was_line + &cells(1_000 + step_number)))?,
                    REVIEWERS,
                )
            }
            Self::PublishAll => ("scope all\n".into(), PUBLISHERS),
            Self::PublishAllWithKeyAndCard | Self::HoldAllWithKeyAndCard => {
                ("scope all\n".into(), KEY_AND_CARD)
            }
            Self::PublishA | Self::HoldA => ("scope unit A\n".into(), PUBLISHERS),
            Self::EnrolChairAgain => (
                format!("unit A\nslot a\nvkey {}\n", stage.key("A/a")),
                REGISTRARS,
            ),
            Self::RevokeSecretaryAsStolen => (revocation_lines(stage, "A/s"), REGISTRARS),
            Self::RevokeReviewerAsStolen => (revocation_lines(stage, "reviewer2"), REGISTRARS),
            Self::AddC => ("add unit C precinct C1 - Three\n".into(), REGISTRARS),
            Self::CloseB => ("close unit B\n".into(), REGISTRARS),
            Self::Withdraw => ("withdraw elm\n".into(), REGISTRARS),
            Self::VouchersForC => (format!("unit C\nvoucher {}\n", some_hash()), REGISTRARS),
            Self::Close => (String::new(), PUBLISHERS),
            Self::Certify | Self::CertifyBackdated => {
                let totals = state.view().newest_totals().unwrap()?;
                return Some((format!("reason {}\n", totals.reason()), PUBLISHERS));
            }
            Self::Rename => (format!("edit group ash Ash {step_number}\n"), AUTHORITY),
            Self::BreakTie => (
                "part seats\namong ash\namong elm\ngive elm 1\n".into(),
                AUTHORITY,
            ),
        };
        let has_reason =
            ![LeafKind::Manifest, LeafKind::Submission, LeafKind::Attest].contains(&self.kind());
        Some((
            lines + if has_reason { "reason test\n" } else { "" },
            signers,
        ))
    }
}

const BLANKS: &str = "cell votes ash -\ncell votes elm -\n";

fn cells(ash: u64) -> String {
    format!("cell votes ash {ash}\ncell votes elm 5\n")
}

/// Ash's votes in a unit's current report. They tell all sheets apart.
pub(super) fn ash_votes(state: &UncheckedState, unit: &str) -> Option<u64> {
    let figures = state.view().figures_of(&state.head(unit)?).unwrap();
    Some(figures?.cells()[0].1)
}

fn first_report(unit: &str, ash: u64) -> String {
    format!("unit {unit}\nseq 1\nsupersedes -\n{}", cells(ash))
}

fn report(state: &UncheckedState, unit: &str, ash: u64) -> String {
    let Some(head) = state.head(unit) else {
        return first_report(unit, ash);
    };
    let seq = head.seq + 1;
    let head_hash = encode_hash(head.hash);
    format!(
        "unit {unit}\nseq {seq}\nsupersedes {head_hash}\n{}",
        cells(ash)
    )
}

fn accept_lines(state: &UncheckedState) -> Option<String> {
    let unit = state.unit("A");
    Some(format!(
        "decision accept\nfinding {}\n",
        unit.review_codes.first()?
    ))
}

/// Takes the newest rival or second entry.
fn take_lines(state: &UncheckedState) -> Option<String> {
    let unit = state.unit("A");
    let rivals = unit.other_records.iter().map(|it| it.leaf.index);
    let newest = rivals.chain(unit.attests.iter().map(|it| it.leaf)).max()?;
    let hash = tlog::leaf_hash(&state.view().leaf(newest).unwrap()?);
    Some(format!("decision take\ntakes {}\n", encode_hash(hash)))
}

fn revocation_lines(stage: &SearchStage, name: &str) -> String {
    let key = stage.key(name);
    format!("key {} {}\nearlier doubt\n", key.name(), key.id())
}

fn some_hash() -> String {
    b64::encode_hash(&sha256(b""))
}

fn encode_hash(hash: LeafHash) -> String {
    b64::encode_hash(hash.as_hash())
}
