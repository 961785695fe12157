//! `tally roster add --print-cards`: adds a unit, makes and enrols its secrets, and prints them.
//!
//! Each act needs the one before it, so they are sent in order. Their notes stay beside the PDF until all are
//! recorded; `tally sign` continues from them.

use std::path::{Path, PathBuf};

use caucus::{Slot, Unit};
use clap::Args;
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::shell;
use files::whole::Access;
use print::pdf::Card;
use receipt::leaf::{Enrol, KeyPurpose, RosterChange, RosterEdit, StatedReason, Vouchers};
use receipt::{Leaf, VoucherCode};
use serde::Serialize;
use tlog::{SignedNote, SignerKey};

use super::cards::CardLayout;
use super::{card_text, lookup};
use crate::cli::shared::send::SendResult;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, Rows, SigningSession, amendments, describe, file_io,
    sorted_keys,
};

/// The flags for the cards of an added precinct.
#[derive(Debug, Args)]
pub(crate) struct AddedUnitCards {
    /// Also make the precinct's cards, and print them to this PDF; it must not exist.
    #[arg(long, value_name = "FILE")]
    pub(crate) print_cards: Option<PathBuf>,
    /// The number of telephone codes.
    #[arg(
        long,
        value_name = "NUMBER",
        default_value_t = 3,
        requires = "print_cards"
    )]
    #[arg(value_parser = clap::value_parser!(u8).range(..=i64::from(Vouchers::MAX_CODES)))]
    vouchers: u8,
    #[command(flatten)]
    layout: CardLayout,
}

#[derive(Serialize)]
struct AddedUnitJson<'a> {
    unit: &'a str,
    cards: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    pages: Option<&'a str>,
    file: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "sorted_keys")]
    sent: Vec<SendResult>,
    /// The files of the acts, until all are recorded.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    notes: Vec<Option<&'a str>>,
}

impl AddedUnitCards {
    pub(crate) async fn issue(
        &self,
        session: &SigningSession,
        pdf: &Path,
        unit: &Unit,
        reason: &StatedReason,
    ) -> CliResult {
        let addition = addition_act(session, unit, reason).await?;
        let secrets = self.make_secrets(session, unit, reason)?;
        let (enrolments, cards): (Vec<Leaf>, Vec<Card>) = secrets.into_iter().unzip();
        let leaves: Vec<Leaf> = addition.into_iter().chain(enrolments).collect();
        let stem = session.options.sign_only.as_deref().unwrap_or(pdf);
        let note_file = |number| stem.with_extension(format!("{number}.note"));
        let note_files: Vec<PathBuf> = (1..=leaves.len()).map(note_file).collect();
        for file in note_files.iter().map(PathBuf::as_path).chain([pdf]) {
            let advice = "choose another file; cards and signed acts are never overwritten";
            file_io::expect_absent(file, advice)?;
        }
        show_acts(session, &leaves).await?;
        if let Some(first) = leaves.first() {
            let question = "Make the cards and sign these acts?";
            session.confirm_act(question, first).await?;
        }
        if session.options.dry_run {
            return Ok(Exit::Done);
        }

        let notes = leaves.iter().map(|leaf| session.sign(leaf, Vec::new()));
        let notes = notes.collect::<CliResult<Vec<_>>>()?;
        // The PDF is the only copy of the secrets, so it is written before any note that names them.
        let drawing = self.layout.draw(&cards)?;
        let mut files = vec![file_io::begin_file(pdf, &drawing, Access::Owner)?];
        for (file, note) in note_files.iter().zip(&notes) {
            files.push(file_io::begin_file(file, note.bytes(), Access::Everyone)?);
        }
        file_io::finish_files(&files)?;
        let mut result = AddedUnitJson {
            unit: unit.id.as_str(),
            cards: cards.len(),
            pages: self.layout.pages.as_deref(),
            file: pdf.to_str(),
            sent: Vec::new(),
            notes: note_files.iter().map(|it| it.to_str()).collect(),
        };
        let (headline, exit) = if session.options.sign_only.is_some() {
            let headline = format!(
                "The cards do not work yet. Take the signed acts to the second registrar, who runs\n  `{} --key FILE`",
                sign_command(&note_files)
            );
            (headline, Exit::Done)
        } else {
            send(session, unit, &notes, &note_files, &mut result).await?
        };
        let text = Rows::of(&result)
            .without(&["sent", "notes"])
            .replace("unit", "precinct", format!("{} ({})", unit.name, unit.id))
            .text_under(&headline);
        let output = session.output;
        output.print_result("tally.unit-added/v1", &result, || text)?;
        Ok(exit)
    }

    /// Makes the unit's secrets: for each sheet, the act that makes it valid.
    fn make_secrets(
        &self,
        session: &SigningSession,
        unit: &Unit,
        reason: &StatedReason,
    ) -> CliResult<Vec<(Leaf, Card)>> {
        let election = &session.election;
        let urls = self.layout.addresses(election)?;
        let telephone = self.layout.telephone.number(election);
        let mut secrets = Vec::new();
        for slot in Slot::ALL {
            let name = super::key_name(&format!("{}/{}/{slot}", election.id(), unit.id))?;
            let key = SignerKey::from_seed(name, SystemRandom.card_seed());
            let enrol = Enrol {
                header: session.new_header(),
                purpose: key_owner(unit, slot),
                key: key.verifier().clone(),
                replaces: None,
                reason: reason.clone(),
            };
            let card = card_text::unit_card(election, unit, slot, &key, (urls.as_ref(), telephone));
            secrets.push((Leaf::Enrol(enrol), card));
        }
        let new_code = |_| VoucherCode::from_bytes(SystemRandom.array());
        let codes: Vec<VoucherCode> = (0..self.vouchers).map(new_code).collect();
        if !codes.is_empty() {
            let leaf = Leaf::Vouchers(Vouchers {
                header: session.new_header(),
                unit: unit.id.clone(),
                hashes: codes.iter().map(|code| code.hash(&unit.id)).collect(),
                reason: reason.clone(),
            });
            let card = card_text::voucher_card(election, unit, codes.iter(), telephone);
            secrets.push((leaf, card));
        }
        Ok(secrets)
    }
}

/// The act that adds the unit; none if it was added without cards. Refuses a second set of cards.
async fn addition_act(
    session: &SigningSession,
    unit: &Unit,
    reason: &StatedReason,
) -> CliResult<Option<Leaf>> {
    let edit = RosterEdit::Add(unit.clone());
    if let Some(listed_unit) = session.current_unit(&unit.id).await {
        let log = lookup::fetch_leaves(session.output, session.reachable_connections()).await;
        let is_added = |leaf: &Leaf| matches!(leaf, Leaf::Roster(it) if it.edit == edit);
        let has_key = |slot| {
            !lookup::current_keys(&session.election, &log, &key_owner(unit, slot)).is_empty()
        };
        let duplicate_id = CliError::usage(format!("`{}` is already on the roster", unit.id));
        return if Slot::ALL.into_iter().any(has_key) {
            Err(duplicate_id.why(format!("{} has a key already", listed_unit.name)).advise(format!(
                "choose another id, or make a single card with `tally key replace --unit {} --print-card FILE`",
                unit.id
            )))
        } else if log.iter().any(is_added) {
            Ok(None)
        } else {
            let line = describe::roster_line(&session.election, &listed_unit);
            let advice = "choose another id; to print that precinct's cards, give the same values";
            Err(duplicate_id.why(format!("it is {line}")).advise(advice))
        };
    }
    Ok(Some(Leaf::Roster(RosterChange {
        header: session.new_header(),
        edit,
        reason: reason.clone(),
    })))
}

fn key_owner(unit: &Unit, slot: Slot) -> KeyPurpose {
    let unit = unit.id.clone();
    KeyPurpose::Slot { unit, slot }
}

/// Checks the signers and describes the acts. The nodes can tell the effect only of the first.
async fn show_acts(session: &SigningSession, leaves: &[Leaf]) -> CliResult<()> {
    for leaf in leaves {
        session.check_signers(leaf, &[])?;
        session.print_leaf(leaf);
        if session.options.dry_run {
            session.sign_and_send(leaf).await?;
        }
    }
    if let Some(first) = leaves.first() {
        session.print_effect(first).await;
    }
    Ok(())
}

/// Sends the acts until one fails, and adds their outcomes to `result`. Returns the headline and the exit.
async fn send(
    session: &SigningSession,
    unit: &Unit,
    notes: &[SignedNote],
    note_files: &[PathBuf],
    result: &mut AddedUnitJson<'_>,
) -> CliResult<(String, Exit)> {
    let mut exit = Exit::Done;
    for note in notes {
        let outcome = session.send(note).await?;
        exit = outcome.exit;
        result.sent.push(outcome);
        if exit != Exit::Done {
            break;
        }
    }
    let headline = if let Some(failed) = result.sent.last().filter(|_| exit != Exit::Done) {
        format!(
            "{}\nDo not hand out the cards yet. Once the cause is fixed, send all their acts with\n  `{}`",
            failed.message,
            sign_command(note_files)
        )
    } else {
        // The outbox has them now, and a copy that remains does no harm.
        for file in note_files {
            let _ = std::fs::remove_file(file);
        }
        result.notes.clear();
        format!(
            "The precinct is on the roster, and its cards work. Print them, then delete the file.\n{}",
            amendments::unit_sheet_advice(&unit.id)
        )
    };
    Ok((headline, exit))
}

fn sign_command(note_files: &[PathBuf]) -> String {
    let arguments = note_files.iter().map(shell::quote_path).joined(" ");
    format!("tally sign {arguments}")
}
