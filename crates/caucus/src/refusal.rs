//! The reasons why the cluster does not record a note.
//!
//! An authentic report is never refused for its arithmetic, for being late or for its place in the chain: it is
//! recorded, and [`crate::findings`] reports what is wrong with it.

use alloc::string::String;

use crate::id::UnitId;

/// How a caller and a node treat a refusal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RefusalClass {
    TooLarge,
    /// The note is not acceptable in any state.
    Invalid,
    /// The note contradicts something recorded. A person must compare both.
    Conflict,
    Revoked,
    /// The election has no manifest yet.
    NotBegun,
    /// The note does not fit the state, or lacks something that it needs.
    Unfit,
}

impl RefusalClass {
    /// Whether no state would make the note acceptable. Later leaves may add a key, a role or a unit.
    pub const fn is_final(self) -> bool {
        matches!(self, Self::TooLarge | Self::Invalid)
    }
}

/// Reads the values that a stored refusal carries.
pub trait ReadValue<T> {
    /// The next value, or what is wrong with the bytes.
    fn read_value(&mut self) -> Result<T, &'static str>;
}

/// Stores the values that a refusal carries.
pub trait WriteValue<T> {
    fn write_value(&mut self, value: &T);
}

/// Generates the enum and the properties of each variant from one table. A row has the variant, its class, its name on
/// the wire and in metrics, the sentence, and the advice for the sender.
macro_rules! refusals {
    ($(
        $(#[$doc:meta])*
        $variant:ident $({ $($(#[$value_doc:meta])* $value:ident: $type:ty,)+ })?, $class:ident, $code:literal,
        $sentence:literal, $advice:literal;
    )+) => {
        /// Why a note is not recorded. A refusal travels as an ordinary answer.
        #[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
        pub enum Refusal {
            $($(#[$doc])* #[error($sentence)] $variant $({ $($(#[$value_doc])* $value: $type,)+ })?,)+
        }

        impl Refusal {
            /// Every code, in the order in which refusals are decided. Stored refusals are numbered by it.
            pub const ALL_CODES: [&'static str; 38] = [$($code,)+];

            /// The refusal's name on the wire and in metrics; it never changes.
            pub const fn code(&self) -> &'static str {
                match self { $(Self::$variant { .. } => $code,)+ }
            }

            /// Its class, by which callers and nodes treat it.
            pub const fn class(&self) -> RefusalClass {
                match self { $(Self::$variant { .. } => RefusalClass::$class,)+ }
            }

            /// What the sender of the note should do next.
            pub const fn advice(&self) -> &'static str {
                match self { $(Self::$variant { .. } => $advice,)+ }
            }

            /// Stores the values that it carries, in the table's order.
            pub fn write_values<W>(&self, to: &mut W)
            where
                W: WriteValue<u64> + WriteValue<u32> + WriteValue<String> + WriteValue<UnitId>,
            {
                match self { $(Self::$variant $({ $($value),+ })? => { $($(to.write_value($value);)+)? })+ }
            }

            /// The refusal with this code, with the values that [`Refusal::write_values`] stored.
            pub fn read_values<R>(code: &str, from: &mut R) -> Result<Self, &'static str>
            where
                R: ReadValue<u64> + ReadValue<u32> + ReadValue<String> + ReadValue<UnitId>,
            {
                match code {
                    $($code => Ok(Self::$variant $({ $($value: from.read_value()?,)+ })?),)+
                    _ => Err("an unknown refusal"),
                }
            }
        }
    };
}

refusals! {
    /// The note is longer than its type may be.
    TooLarge {
        bytes: u64,
        limit: u64,
    }, TooLarge, "too_large",
        "the note has {bytes} bytes, the limit is {limit}",
        "send a shorter note; photographs go separately";
    /// The note does not match its grammar.
    Malformed {
        /// The first line that is wrong, from 1.
        line: u32,
        what: String,
    }, Invalid, "malformed",
        "line {line}: {what}",
        "sign the sheet again with a current `tally`; if it happens again, call headquarters";
    /// The note names another election, or another instance of this one (a rehearsal).
    WrongElection {
        /// The election that this cluster records.
        expected: String,
        found: String,
    }, Invalid, "wrong_election",
        "the note is for `{found}`, this cluster records `{expected}`",
        "check the election folder: this one belongs to another night or to a rehearsal";
    UnknownUnit {
        unit: UnitId,
    }, Unfit, "unknown_unit",
        "there is no precinct `{unit}`",
        "check the precinct's id against the election's list";
    /// A signature is by a key that no roll, manifest or enrolment lists.
    UnknownKey, Unfit, "unknown_key",
        "the note is signed with a key that is not enrolled",
        "check that this is the key you were given for this precinct; headquarters can enrol another";
    /// A signature is by a key whose role may not sign this.
    WrongRole, Unfit, "wrong_role",
        "the note is signed in a role that may not sign it",
        "have it signed by a person with the right role; headquarters can tell you who that is";
    TooFewSigners {
        need: u32,
        got: u32,
    }, Unfit, "too_few_signers",
        "the note needs {need} different signers and has {got}",
        "have another person with the same role sign the same text; both must use key files, or both their cards";
    RevokedKey, Revoked, "revoked_key",
        "the note is signed with a revoked key",
        "open the sealed spare key, or call headquarters to enrol another";
    BadSignature, Invalid, "bad_signature",
        "a signature does not fit the text",
        "sign the sheet again and send that; the text was changed after signing";
    /// The same signer used the id before, for another text.
    IdReuse, Conflict, "id_reuse",
        "the id was used before for another text",
        "sign the changed sheet again as a correction, so that it gets a new id";
    /// A report taken by telephone carries no voucher.
    VoucherMissing, Unfit, "voucher_missing",
        "a report by telephone needs a telephone code",
        "ask the caller to read out one of the precinct's telephone codes";
    /// The voucher is not one of the unit's.
    VoucherUnknown, Unfit, "voucher_unknown",
        "the telephone code is not one of this precinct's",
        "have the code read out again, letter by letter, and check the precinct";
    VoucherUsed {
        leaf: u64,
    }, Unfit, "voucher_used",
        "the telephone code was used before, in entry {leaf} of the log",
        "use another code; if you have not used this one, tell headquarters";
    /// The act names a report that is no longer the unit's head. With safeguards also: a record, a hold or a recovery
    /// has followed its signing, or it certifies totals that are outdated.
    Stale, Conflict, "stale",
        "a report, a hold or another change was recorded after this was signed",
        "look at the current state, and sign a new act if it is still right";
    /// One key has sent too many reports for one unit that do not follow its head, or too many second entries. An
    /// operator whose paper entry differs from the head may send no further one.
    TooManyRecords, Unfit, "too_many",
        "this signer has sent too many records for the precinct, or a paper entry that differs from its report",
        "stop sending and call headquarters; if a sheet was mistyped, another operator types it, and reviewers decide";
    WrongGroups, Unfit, "wrong_groups",
        "the sheet does not list exactly the candidates of this precinct",
        "fetch the election's files again and give figures for every candidate, 0 for those without votes";
    EvidenceMissing, Unfit, "evidence_missing",
        "a report from paper or a photograph needs its evidence",
        "attach the photograph or scan of the sheet";
    /// A unit that is to be merged still has a report.
    HasHead, Unfit, "has_head",
        "the precinct still has a report",
        "have the precinct's report voided first";
    /// No manifest is recorded yet, and it must come first.
    NoManifest, NotBegun, "no_manifest",
        "the election has not begun: no manifest is recorded",
        "start the election with `tally cluster init` first";
    /// The manifest contradicts the one before it, or itself.
    BadManifest {
        what: String,
    }, Unfit, "bad_manifest",
        "the manifest cannot apply: {what}",
        "let the authority make and sign the manifest again";
    MissingFile, Unfit, "missing_file",
        "a file that the manifest names is missing",
        "send the manifest together with all files it names";
    FewRegistrars, Unfit, "few_registrars",
        "fewer than two registrars would be left",
        "enrol another registrar first";
    /// The act names a leaf, key or unit that does not exist.
    UnknownTarget, Unfit, "unknown_target",
        "what the note refers to is not recorded",
        "check what the note refers to against the log";
    NotActivated, Unfit, "not_activated",
        "the manifest is a successor that has not been activated",
        "have two administrators activate the manifest first";
    /// A review accepts no code, or one for which the unit is not under review.
    FindingNotOpen, Unfit, "not_open",
        "the review accepts a code for which the precinct is not under review",
        "check why the precinct is under review now, and name the codes that you have settled";
    /// A review takes a leaf whose figures cannot become the unit's.
    NotTakable, Unfit, "not_takable",
        "the record to take is neither another report of the precinct nor a complete second entry for it",
        "name another report of this precinct, or a second entry that has every figure";
    AlreadyAnswered, Unfit, "answered",
        "the dispute was answered before",
        "look at the answer; a new claim is a new dispute";
    /// An amendment does not fit the roster or the rules in force.
    BadAmendment {
        what: String,
    }, Unfit, "bad_amendment",
        "the election cannot be changed like this: {what}",
        "compare the amendment with the roster and the candidates in force";
    /// A county or unit is to be published while the embargo lasts.
    Embargoed, Unfit, "embargoed",
        "under this election's embargo, this part cannot be published alone",
        "publish everything with `tally publish --all`";
    /// The reason of an act has a telephone number, a mail address, or a name from headquarters' private lists.
    PrivateData, Unfit, "private_data",
        "the reason would be public for ever, and has a telephone number, a mail address or the name of a chair or volunteer",
        "leave that out, and write for example \"called the chair\"; a comment on the precinct at /desk stays private";
    /// A correction does not name exactly the cells in which it differs from the current figures.
    WrongCells, Unfit, "wrong_cells",
        "the correction does not name exactly the figures that it changes",
        "look at the precinct's current figures, and sign the correction again";
    /// The note has lines that only another kind of election has.
    NotInElection { what: String, }, Invalid, "not_in_election",
        "this election cannot have such a note: {what}",
        "fetch the election's files again, and make the note from them";
    /// The kind of note starts at a rule level that the cluster has not reached.
    NeedsUpgrade { level: u32, }, Unfit, "needs_upgrade",
        "this act needs rule level {level}",
        "finish the upgrade of all nodes; `tally cluster status` shows when the level starts";
    /// The key to enrol belongs to another person or precinct.
    KeyInUse, Invalid, "key_in_use",
        "the key has another place already",
        "make a new key with `tally key new`, and enrol that";
    /// A person's second key has the kind of name with which it would count as another person.
    SecondKey { name: String, }, Invalid, "second_key",
        "this person has a key already; another must be named `{name}`",
        "let the person sign in at /desk again, which makes such a key";
    /// The sums would not fit into 64 bits, or into a leaf.
    SumTooLarge, Invalid, "sum_too_large",
        "the totals would be too large to record",
        "look for a figure with too many digits, in this note or in the reports so far";
    TooManySigners, Unfit, "too_many_signers",
        "this note takes only one signature",
        "sign it with one key, and let the other person send her own";
    /// A card of headquarters has signed what only key holders may sign.
    KeyFilesOnly, Unfit, "key_files_only",
        "only key holders certify, and only they decide afterwards",
        "let two key holders sign it with the command and their key files";
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeSet;

    #[test]
    fn every_code_is_listed_once() {
        let codes: BTreeSet<_> = Refusal::ALL_CODES.into_iter().collect();
        assert_eq!(codes.len(), Refusal::ALL_CODES.len());
        let unit = UnitId::parse("P-1").unwrap();
        for refusal in [
            Refusal::TooLarge { bytes: 1, limit: 0 },
            Refusal::Malformed {
                line: 1,
                what: String::new(),
            },
            Refusal::UnknownUnit { unit },
            Refusal::VoucherUsed { leaf: 7 },
            Refusal::FindingNotOpen,
        ] {
            assert!(codes.contains(refusal.code()));
            assert!(!refusal.advice().is_empty());
        }
    }
}
