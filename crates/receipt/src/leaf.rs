//! Leaves: the texts that can change a published number. [`LeafKind`] lists their types.
//!
//! This module reads and writes a leaf's text. Each content has exactly one text. `signers` has the rules for
//! signatures; the ledger applies leaves.

mod amend;
mod correction;
mod field;
mod figures;
mod gate;
mod header;
mod keys;
pub(crate) mod manifest;
mod report;
mod review;
mod roster;
mod ruling;
mod signers;
mod totals;
mod unknown;
mod vouchers;

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use core::fmt::{self, Write as _};

use caucus::{Cell, ColumnId, ElectionId, LineError, MAX_DELEGATES, UnitId, UnitKind, Worksheet};
use tlog::{Hash, Limits, NoteError, SignedNote};

pub use amend::Amend;
pub use correction::CellCorrection;
pub use figures::{
    AttestedFigures, CellNumber, Channel, Evidence, Figures, MAX_EVIDENCE, MediaType,
};
pub use gate::{Activate, Close, Gate, Scope, TotalsRef};
pub use header::{Header, KeyReference, Role, StatedReason, YesNo};
pub(crate) use keys::parse_ed25519_key;
pub use keys::{Earlier, Enrol, KeyPurpose, Revoke};
pub use report::{Attest, NewCount, Submission};
pub use review::{Answer, ClaimedCell, Decision, DecisionWord, Dispute, FindingName, Review, Void};
pub use roster::{RosterChange, RosterEdit};
pub use ruling::PartyRuling;
pub use signers::Signers;
pub use totals::{DerivedTotals, SdeText, TotalsRow};
pub use unknown::UnknownKind;
pub use vouchers::Vouchers;

use crate::lines::{Lines, line_at};

use manifest::Manifest;

caucus::words! {
    pub LeafKind {
        /// The people, nodes, keys and files of the election.
        Manifest "manifest",
        /// Allows a successor manifest to be recorded.
        Activate "activate",
        /// A unit's report.
        Submission "submission",
        /// A second record of a sheet.
        Attest "attest",
        /// A reviewer's decision.
        Review "review",
        /// Withdraws a unit's current report.
        Void "void",
        /// A campaign's claim that a figure is wrong.
        Dispute "dispute",
        /// Closes a dispute.
        Answer "answer",
        /// A new count by the party.
        Recanvass "recanvass",
        /// A new count that a campaign demanded.
        Recount "recount",
        /// Shows results.
        Publish "publish",
        /// Withholds results.
        Hold "hold",
        Enrol "enrol",
        Revoke "revoke",
        Roster "roster",
        Close "close",
        /// Derived totals, which are not signed.
        Totals "totals",
        /// The telephone codes of an added unit.
        Vouchers "vouchers",
        /// Corrects names, the title or the telephone number, or adds a group.
        Amend "amend",
        /// Changes single cells of a unit's figures.
        CellCorrection "correction",
        /// The party's decision on a tie or on open delegates.
        Ruling "ruling",
    }
}

impl LeafKind {
    fn from_first_line(line: &str) -> Option<Self> {
        let name = line.strip_prefix("precinct-tally/")?.strip_suffix("/v1")?;
        Self::parse(name)
    }

    /// Whether an entry begins like a leaf of this kind. It may still be malformed.
    pub fn is_heading_of(self, entry: &[u8]) -> bool {
        let rest = entry.strip_prefix(b"precinct-tally/");
        let rest = rest.and_then(|rest| rest.strip_prefix(self.as_str().as_bytes()));
        rest.is_some_and(|rest| rest.starts_with(b"/v1\n"))
    }

    /// The size limits of a note that begins with these bytes. They apply before parsing, so that refusing
    /// junk is cheap.
    pub fn limits(entry: &[u8]) -> Limits {
        if Self::Manifest.is_heading_of(entry) {
            Limits::MANIFEST
        } else {
            Limits::NOTE
        }
    }
}

/// The content of a leaf. [`LeafKind`] says what each kind is for.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::From)]
pub enum Leaf {
    #[from(Manifest)]
    Manifest(Box<Manifest>),
    Activate(Activate),
    #[from(Submission)]
    Submission(Box<Submission>),
    Attest(Box<Attest>),
    Review(Review),
    Void(Void),
    Dispute(Dispute),
    Answer(Answer),
    Recanvass(Box<NewCount>),
    Recount(Box<NewCount>),
    Publish(Gate),
    Hold(Gate),
    Enrol(Enrol),
    Revoke(Revoke),
    Vouchers(Vouchers),
    Roster(RosterChange),
    Close(Close),
    Totals(DerivedTotals),
    Amend(Amend),
    CellCorrection(Box<CellCorrection>),
    Ruling(PartyRuling),
}

impl Leaf {
    /// Reads the text of a signed note. The signatures are not verified.
    ///
    /// Refuses a text outside the grammar of its type, a note longer than its type allows, signature lines
    /// out of order, and totals, because totals must not be signed.
    pub fn parse(note: &SignedNote) -> Result<Self, LineError> {
        check_size(note.bytes(), LeafKind::limits(note.bytes()))?;
        check_signature_order(note)?;
        let leaf = Self::parse_lines(note.text(), |_| Ok(Lines::from_note(note)))?;
        if leaf.kind() == LeafKind::Totals {
            let what = "totals are derived and must not be signed";
            return Err(LineError::new(1, what));
        }
        Ok(leaf)
    }

    /// Reads the exact bytes of a leaf of the tree: a signed note, or the bare text of derived totals. Also
    /// returns the signed note, if there is one.
    pub fn parse_entry(entry: &[u8]) -> Result<(Self, Option<SignedNote>), LineError> {
        if LeafKind::Totals.is_heading_of(entry) {
            // The limit is that of a manifest, because each of 64 groups has a fraction of hundreds of
            // digits.
            check_size(entry, Limits::MANIFEST)?;
            let text = core::str::from_utf8(entry)
                .map_err(|_| LineError::new(1, "a byte outside printable ASCII"))?;
            return Ok((Self::parse_text(text)?, None));
        }
        check_size(entry, LeafKind::limits(entry))?;
        let note = SignedNote::parse(entry).map_err(|error| match error {
            NoteError::Malformed { line, what } => LineError::new(line, what),
            NoteError::TooLarge { .. } => LineError::new(1, error.to_string()),
        })?;
        Ok((Self::parse(&note)?, Some(note)))
    }

    /// Reads a text. This is the inverse of [`Leaf::text`], which returns an accepted text byte for byte.
    pub fn parse_text(text: &str) -> Result<Self, LineError> {
        Self::parse_lines(text, Lines::new)
    }

    /// `lines` is called once the first line is known to name a type.
    fn parse_lines<'t>(
        text: &'t str,
        lines: impl FnOnce(&'t str) -> Result<Lines<'t>, LineError>,
    ) -> Result<Self, LineError> {
        let first = text.split('\n').next().unwrap_or(text);
        let kind = LeafKind::from_first_line(first)
            .ok_or_else(|| LineError::new(1, "expected `precinct-tally/<type>/v1`"))?;
        let mut lines = lines(text)?;
        lines.expect_line(first)?;
        let leaf = Self::read(kind, &mut lines)?;
        lines.end()?;
        // The grammar should allow only one text for each content. If it ever allows two, the note is
        // refused. Otherwise one text would be hashed and the other one shown.
        let mut written = String::with_capacity(text.len());
        if write!(written, "{leaf}").is_err() || written != text {
            return Err(LineError::new(1, "not the canonical form of its content"));
        }
        Ok(leaf)
    }

    /// The text that is signed, or for totals the entry itself. Each content has exactly one text.
    pub fn text(&self) -> String {
        self.to_string()
    }

    /// The reason that the signers gave. Reports, second records, manifests and totals have none.
    pub fn reason(&self) -> Option<&StatedReason> {
        match self {
            Self::Activate(leaf) => Some(&leaf.reason),
            Self::Review(leaf) => Some(&leaf.reason),
            Self::Void(leaf) => Some(&leaf.reason),
            Self::Dispute(leaf) => Some(&leaf.reason),
            Self::Answer(leaf) => Some(&leaf.reason),
            Self::Recanvass(leaf) | Self::Recount(leaf) => Some(&leaf.reason),
            Self::Publish(leaf) | Self::Hold(leaf) => Some(&leaf.reason),
            Self::Enrol(leaf) => Some(&leaf.reason),
            Self::Vouchers(leaf) => Some(&leaf.reason),
            Self::Revoke(leaf) => Some(&leaf.reason),
            Self::Roster(leaf) => Some(&leaf.reason),
            Self::Amend(leaf) => Some(&leaf.reason),
            Self::Ruling(leaf) => Some(&leaf.reason),
            Self::CellCorrection(leaf) => Some(&leaf.reason),
            Self::Close(leaf) => Some(&leaf.reason),
            Self::Manifest(_) | Self::Submission(_) | Self::Attest(_) | Self::Totals(_) => None,
        }
    }

    /// The text that a person has written: the reason, unless it is that of a certification, which names a hash.
    pub fn free_text(&self) -> Option<&str> {
        let is_certification =
            matches!(self, Self::Close(close) if close.certified_totals().is_some());
        self.reason()
            .filter(|_| !is_certification)
            .map(StatedReason::as_str)
    }

    /// Whether this leaf has this election's name and genesis. For version 1 of the manifest, the genesis is
    /// the hash of its own text.
    pub fn is_of_election(&self, election: &ElectionId, genesis: &Hash) -> bool {
        if let Self::Totals(totals) = self {
            return totals.election == *election && totals.genesis == *genesis;
        }
        self.header().is_some_and(|header| {
            let own_hash = || tlog::sha256(self.text().as_bytes());
            header.election == *election && header.genesis.unwrap_or_else(own_hash) == *genesis
        })
    }

    pub fn manifest(&self) -> Option<&Manifest> {
        if let Self::Manifest(manifest) = self {
            Some(manifest)
        } else {
            None
        }
    }

    /// The worksheet of this leaf, if it has one and every cell has a number.
    pub fn worksheet(&self) -> Option<Worksheet> {
        if let Self::Attest(leaf) = self {
            return leaf.figures.as_worksheet();
        }
        self.figures().map(|figures| figures.worksheet.clone())
    }

    /// The files that show the sheet.
    pub fn evidence(&self) -> &[Evidence] {
        if let Self::Attest(leaf) = self {
            return &leaf.figures.evidence;
        }
        self.figures().map_or(&[], |figures| &figures.evidence)
    }

    /// The figures of a leaf that states every cell. An attest may leave cells open, so its figures have another type.
    fn figures(&self) -> Option<&Figures> {
        if let Self::Submission(leaf) = self {
            Some(&leaf.figures)
        } else if let Self::Recanvass(leaf) | Self::Recount(leaf) = self {
            Some(&leaf.figures)
        } else if let Self::CellCorrection(leaf) = self {
            Some(&leaf.figures)
        } else {
            None
        }
    }

    /// Whether the first release can read this leaf: its cells are those of Iowa 2020, no tie was settled
    /// with cards, and a precinct that it adds elects delegates. Nodes of the first release refuse any other
    /// leaf as malformed. In an election with Iowa 2020 sheets, nodes of every release do. Later kinds
    /// of leaves pass here, because the rule level decides about them.
    pub fn fits_first_release(&self) -> bool {
        if let Self::Attest(leaf) = self {
            leaf.figures.fit_first_release()
        } else if let Self::Dispute(leaf) = self {
            leaf.cells.iter().all(|claim| {
                let Cell { column, group } = &claim.cell;
                match *column {
                    ColumnId::ATTENDEES => group.is_none(),
                    ColumnId::FIRST | ColumnId::FINAL | ColumnId::DELEGATES => group.is_some(),
                    _ => false,
                }
            })
        } else if let Self::Roster(leaf) = self
            && let RosterEdit::Add(unit) = &leaf.edit
            && let UnitKind::Precinct { size, .. } = unit.kind
        {
            size.is_some_and(|size| (1..=MAX_DELEGATES).contains(&size))
        } else {
            self.figures().is_none_or(Figures::fit_first_release)
        }
    }

    /// The unit whose figures or status this leaf is about, if any.
    pub fn unit(&self) -> Option<&UnitId> {
        match self {
            Self::Submission(leaf) => Some(&leaf.unit),
            Self::Attest(leaf) => Some(&leaf.unit),
            Self::Review(leaf) => Some(&leaf.unit),
            Self::Void(leaf) => Some(&leaf.unit),
            Self::CellCorrection(leaf) => Some(&leaf.unit),
            Self::Dispute(leaf) => Some(&leaf.unit),
            Self::Recanvass(leaf) | Self::Recount(leaf) => Some(&leaf.unit),
            Self::Manifest(_)
            | Self::Activate(_)
            | Self::Answer(_)
            | Self::Publish(_)
            | Self::Hold(_)
            | Self::Enrol(_)
            | Self::Revoke(_)
            | Self::Vouchers(_)
            | Self::Roster(_)
            | Self::Amend(_)
            | Self::Ruling(_)
            | Self::Close(_)
            | Self::Totals(_) => None,
        }
    }
}

/// Declares what all leaves with a header have in common.
macro_rules! signed_leaves {
    ($($kind:ident = $type:ty;)+) => {
        impl Leaf {
            fn read(kind: LeafKind, lines: &mut Lines<'_>) -> Result<Self, LineError> {
                match kind {
                    $(LeafKind::$kind => {
                        let header = read_header(kind, lines)?;
                        <$type>::read(header, lines).map(|leaf| Self::$kind(leaf.into()))
                    })+
                    LeafKind::Totals => DerivedTotals::read(lines).map(Self::Totals),
                }
            }

            pub const fn kind(&self) -> LeafKind {
                match self {
                    $(Self::$kind(_) => LeafKind::$kind,)+
                    Self::Totals(_) => LeafKind::Totals,
                }
            }

            /// The header. Totals have none.
            pub fn header(&self) -> Option<&Header> {
                match self {
                    $(Self::$kind(leaf) => Some(&leaf.header),)+
                    Self::Totals(_) => None,
                }
            }

            /// The same leaf, with an id that [names](Header::name_leaf) the leaf `latest`.
            #[must_use]
            pub fn naming_seen_leaf(mut self, latest: &tlog::LeafHash) -> Self {
                match &mut self {
                    $(Self::$kind(leaf) => leaf.header.name_leaf(latest),)+
                    Self::Totals(_) => {}
                }
                self
            }

            fn write_body(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self {
                    $(Self::$kind(leaf) => leaf.write(f),)+
                    Self::Totals(leaf) => leaf.write(f),
                }
            }
        }
    };
}

signed_leaves! {
    Manifest = Manifest;
    Activate = Activate;
    Submission = Submission;
    Attest = Attest;
    Review = Review;
    Void = Void;
    Dispute = Dispute;
    Answer = Answer;
    Recanvass = NewCount;
    Recount = NewCount;
    Publish = Gate;
    Hold = Gate;
    Enrol = Enrol;
    Revoke = Revoke;
    Vouchers = Vouchers;
    Roster = RosterChange;
    Close = Close;
    Amend = Amend;
    CellCorrection = CellCorrection;
    Ruling = PartyRuling;
}

fn read_header(kind: LeafKind, lines: &mut Lines<'_>) -> Result<Header, LineError> {
    let header = Header::read(lines)?;
    if header.genesis.is_none() && kind != LeafKind::Manifest {
        // The header is lines 2 to 5.
        return Err(LineError::new(3, "only manifest version 1 has no genesis"));
    }
    Ok(header)
}

fn check_size(entry: &[u8], limits: Limits) -> Result<(), LineError> {
    let lines = memchr::memchr_iter(b'\n', entry).count();
    let check = |actual: usize, what: &str, limit: usize| {
        (actual > limit)
            .then(|| LineError::new(1, alloc::format!("{actual} {what}, more than {limit}")))
    };
    check(entry.len(), "bytes", limits.bytes)
        .or_else(|| check(lines, "lines", limits.lines))
        .map_or(Ok(()), Err)
}

/// Refuses signature lines that are not strictly ascending by name and key id, so that the same signatures
/// always have one order.
fn check_signature_order(note: &SignedNote) -> Result<(), LineError> {
    let mut pairs = note.signatures().array_windows::<2>();
    let unsorted = pairs.position(|[one, next]| (&one.name, one.id) >= (&next.name, next.id));
    let Some(position) = unsorted else {
        return Ok(());
    };
    // The text's lines and an empty line come before the first signature.
    let offset = note.text().matches('\n').count().saturating_add(1);
    let line = line_at(2, offset.saturating_add(position));
    Err(LineError::new(line, "signature lines ascend by name"))
}

impl fmt::Display for Leaf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "precinct-tally/{}/v1", self.kind())?;
        if let Some(header) = self.header() {
            header.fmt(f)?;
        }
        self.write_body(f)
    }
}
