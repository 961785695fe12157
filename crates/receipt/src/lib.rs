//! The leaves of the log, the election that they belong to, and the receipt that proves that a leaf is in the
//! log.
//!
//! A *leaf* is the exact bytes of one signed note; [`Leaf`] is its content. A *manifest* lists the people,
//! nodes and keys of an election, and the files that belong to it. A [`Bundle`] of manifests and files,
//! opened against a pinned [`Fingerprint`], is an [`Election`]. An [`UnverifiedReceipt`] is a parsed receipt
//! file. Verifying it against an election gives a [`Verification`]: a [`Receipt`], or sentences that say why
//! it is not valid. An [`Order`] to the nodes and a [`BuildFreeze`] are signed like notes but are not leaves.
//!
//! This crate has no state and uses no network, clock or files. `ledger` applies leaves to the results;
//! `caucus` interprets the figures.
//!
//! # The grammar of leaves
//!
//! Each content has exactly one text. Everything outside this grammar is refused. Lists marked *ascending*
//! are strictly ascending: numbers by value, everything else by the bytes on the line.
//!
//! ```abnf
//! leaf        = note / totals                    ; a note is of the grammar of crate note, its
//!                                                ; signature lines ascending by name and key id,
//!                                                ; at most 8,192 bytes and 512 lines; a manifest,
//!                                                ; and totals, 49,152 bytes and 1,024 lines
//! text        = manifest / activate / submission / attest / review / void / dispute / answer
//!             / recanvass / recount / publish / hold / enrol / revoke / roster / close / amend
//!             / correction
//!
//! header      = %s"election " token LF
//!               %s"genesis " (hash / "-") LF     ; "-" only in version 1 of the manifest
//!               %s"id " 32lowhex LF
//!               %s"time " num LF
//!
//! submission  = %s"precinct-tally/submission/v1" LF header
//!               unit %s"seq " positive LF %s"supersedes " (hash / "-") LF
//!               [%s"channel " (%s"paper" / %s"phone" / %s"photo") LF]
//!               [%s"voucher " code LF]
//!               figures
//! attest      = %s"precinct-tally/attest/v1" LF header
//!               unit %s"channel " (%s"paper" / %s"phone" / %s"photo" / %s"room") LF
//!               figures                          ; only here a cell may be "-"
//! recanvass   = %s"precinct-tally/recanvass/v1" LF header unit figures adopt reason
//! recount     = %s"precinct-tally/recount/v1" LF header unit figures adopt reason
//! correction  = %s"precinct-tally/correction/v1" LF header unit of 1*was figures reason
//! was         = %s"was " token SP (token / "-") SP num LF         ; a changed cell with its number before; ascending
//!
//! review      = %s"precinct-tally/review/v1" LF header unit of
//!               %s"decision " (%s"accept" / %s"ask" / %s"hold") LF *finding reason
//! review      =/ %s"precinct-tally/review/v1" LF header unit of
//!               %s"decision take" LF %s"takes " hash LF *finding reason
//! finding     = %s"finding " 1*64(ALPHA / DIGIT / "_") LF         ; at most 256, ascending
//! void        = %s"precinct-tally/void/v1" LF header unit of reason
//! dispute     = %s"precinct-tally/dispute/v1" LF header unit of 1*256cell reason
//! answer      = %s"precinct-tally/answer/v1" LF header
//!               %s"to " hash LF %s"upheld " yesno LF reason
//!
//! publish     = %s"precinct-tally/publish/v1" LF header scope reason
//! hold        = %s"precinct-tally/hold/v1" LF header scope reason
//! scope       = %s"scope " (%s"all" / %s"county " token / %s"unit " token) LF
//! close       = %s"precinct-tally/close/v1" LF header reason
//! activate    = %s"precinct-tally/activate/v1" LF header %s"manifest " hash LF reason
//!
//! enrol       = %s"precinct-tally/enrol/v1" LF header
//!               ((unit %s"slot " ("a" / "b" / "s") LF) / (%s"role " role LF))  ; never authority
//!               %s"vkey " vkey LF [%s"replaces " name SP keyid LF] reason
//! revoke      = %s"precinct-tally/revoke/v1" LF header
//!               %s"key " name SP keyid LF %s"earlier " (%s"doubt" / %s"stand") LF reason
//! vouchers    = %s"precinct-tally/vouchers/v1" LF header unit
//!               1*16(%s"voucher " hash LF) reason                 ; ascending
//! roster      = %s"precinct-tally/roster/v1" LF header amendment reason
//! amendment   = %s"add " unit-line LF            ; a unit's line of the roster file
//!             / %s"close unit " token LF
//!             / %s"merge " token SP token SP num LF               ; from, into, delegates
//!             / %s"withdraw " token LF
//!
//! amend       = %s"precinct-tally/amend/v1" LF header 1*16edit reason   ; ascending by word and id
//! edit        = %s"edit " (%s"add" / %s"county" / %s"district" / %s"group" / %s"unit") SP token SP escaped LF
//!             / %s"edit " (%s"telephone" / %s"title") SP escaped LF     ; `add` adds a group
//! escaped     = 1*(%x20-24 / %x26-7E / "%" 2HEXDIG)  ; a name or telephone number of the rule file, with
//!                                                ; only `%` and bytes above 7F escaped, in upper case
//!
//! totals      = %s"precinct-tally/totals/v1" LF  ; the text itself is the leaf; it is not signed
//!               %s"election " token LF %s"genesis " hash LF
//!               %s"of " num LF *row %s"results " hash LF
//! row         = %s"row " (token / "-") 1*(SP sum) [SP fraction] LF
//!                                                ; ascending by group: a sum for each column, then the
//!                                                ; fraction that ranks the groups. In a count the
//!                                                ; last row is the room: `-`, without a fraction
//! sum         = "0" / %x31-39 *DIGIT             ; at most 2^64 - 1
//! fraction    = num "/" num                      ; at most 4,096 characters; the denominator is not 0
//!
//! manifest    = %s"precinct-tally/manifest/v1" LF header
//!               %s"version " positive LF %s"previous " (hash / "-") LF [%s"successor" LF]
//!               %s"kind " (%s"live" / %s"rehearsal") LF
//!               %s"origin " origin LF
//!               [%s"recovered " origin SP positive SP hash LF] *(%s"lost " hash LF)
//!               %s"authority " positive 1*(SP name) LF            ; names ascending
//!               *(%s"key " role SP vkey LF)                       ; ascending
//!               1*(%s"node " machine LF) *(%s"spare " machine LF) ; each ascending by ordinal
//!               *(%s"witness " nodeid SP vkey LF)                 ; ascending
//!               %s"opens " num LF %s"closes " num LF
//!               %s"policy receipt " hash LF %s"policy final " hash LF
//!               %s"roll " num SP hash LF          ; lines of the roll file
//!               %s"roster " num SP hash LF        ; units of the roster file
//!               %s"rules " hash LF
//! machine     = positive SP nodeid SP vkey SP vkey                ; ordinal 1 to 63
//! nodeid      = (lower / DIGIT) *31(lower / DIGIT / "-")  ; not none, nodes, outside or final
//! origin      = 1*64(lower / DIGIT / "." / "/" / "-")
//! role        = %s"admin" / %s"authority" / %s"observer" / %s"operator" / %s"publisher"
//!             / %s"reader" / %s"registrar" / %s"reviewer"         ; reader: only with an embargo
//!
//! figures     = %s"attendees " count LF
//!               *(%s"votes " ("1" / "2") SP token SP count LF)    ; ascending; 2 is final
//!               *(%s"delegates " token SP count LF)               ; ascending
//!               *16tie *16evidence               ; the form of Iowa 2020
//! figures     =/ 1*256cell *16tie *16evidence    ; every other form
//! tie         = %s"tie " (%s"award" / %s"reduce" / %s"merge") SP token 1*("," token)
//!               SP token SP (%s"coin" / %s"straws" / %s"cards") LF  ; groups ascending, then the group that
//!                                                ; won or lost; in order of settlement
//! evidence    = %s"evidence " hash SP media SP num LF             ; ascending by hash; bytes
//! cell        = %s"cell " column-id SP (token / "-") SP count LF    ; ascending; `-`: the whole room; see caucus
//! count       = num / "-"                        ; "-" only in an attest
//! unit        = %s"unit " token LF
//! of          = %s"of " hash LF                  ; the leaf of the unit's current report
//! adopt       = %s"adopt " yesno LF
//! reason      = %s"reason " 1*200(%x20-7E) LF
//! yesno       = %s"yes" / %s"no"
//! media       = word "/" word                    ; at most 64 characters
//! word        = 1*(lower / DIGIT / "." / "+" / "-")
//! token       = 1*32(ALPHA / DIGIT / "." / "_" / "-")
//! num         = "0" / positive
//! positive    = %x31-39 *DIGIT                   ; at most 2^53 - 1
//! hash        = 44 base64 characters of 32 bytes ; vkey, name: grammar of crate note
//! keyid       = 8lowhex
//! lowhex      = DIGIT / %x61-66
//! lower       = %x61-7A
//! code        = 4CROCK "-" 4CROCK "-" 4CROCK "-" 4CROCK "-" 2CROCK   ; upper case, see ShortCode
//! ```
//!
//! A later release may add kinds. Each begins like this, and is no longer than a manifest. Here such a leaf is an
//! [`UnknownKind`](leaf::UnknownKind).
//!
//! ```abnf
//! later-leaf  = %s"precinct-tally/" 1*32(lower / "-") %s"/v" %x31-39 *3DIGIT LF
//!               %s"election " token LF %s"genesis " hash LF *OCTET    ; UTF-8
//! ```
//!
//! ABNF cannot express the following rules. In an `enrol` for a slot the key is named
//! `<election>/<unit>/<slot>`. In a manifest every ordinal, id, key name and public key appears only once.
//! The log key is the exception: either all machines have the same log key, or each machine has a different
//! one. Log keys are named like the origin, cosigner keys `<origin>/<id>`. The names of the authority are the
//! names of its keys. Each role has at least as many keys as its acts need signers: two, but one for the
//! authority and none for observers.
#![cfg_attr(not(test), no_std)]

extern crate alloc;

mod allowed_builds;
mod bundle;
mod code;
mod compact;
mod election;
mod fingerprint;
pub mod founders;
pub mod leaf;
mod lines;
mod order;
mod policy;
mod proof_file;
mod read_request;
mod verify;

pub use allowed_builds::{AllowedBuilds, BuildFreeze, BuildName};
pub use bundle::{Bundle, BundleError, BundledManifest};
pub use code::{BadCode, ShortCode, VoucherCode};
pub use compact::{CompactError, CompactReceipt};
pub use election::{Election, Version};
pub use fingerprint::Fingerprint;
pub use leaf::manifest::{
    Authority, CountedFile, Effect, ElectionKind, MAX_ORDINAL, Manifest, NodeId, NodeLine,
    NotEndorsed, PersonKey, Recovered, WitnessLine,
};
pub use leaf::{Header, Leaf, LeafKind};
pub use order::{Order, OrderVerb};
pub use policy::{Evaluation, Policy, PolicyLog, PolicyWitness};
pub use proof_file::{ReceiptError, UnverifiedReceipt};
pub use read_request::ReadRequest;
pub use verify::{
    Author, Check, CheckName, CheckResult, Cosigner, CosignerPlace, Reason, Receipt, ReceiptLevel,
    Signatory, Unread, Verdict, Verification,
};
