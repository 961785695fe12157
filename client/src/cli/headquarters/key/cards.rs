//! Prints sealed cards with chairs' keys, and turns cards back into key files. The texts of the cards are in
//! `card_text.rs`.

use std::path::{Path, PathBuf};

use caucus::{Slot, Unit, UnitId};
use clap::Args;
use files::keyfile::SecretKey;
use print::pdf::{self, Card};
use receipt::Election;
use serde::Serialize;
use tlog::{KeyId, KeyName, SignerKey, VerifierKey};

use super::{KeyJson, card_text};
use crate::cli::shared::card_addresses::{
    CardAddresses, ReportTelephoneFlag, SecondPagesFlag, parse_web_address,
};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    BundleFlags, CliError, CliResult, Exit, OrFail, Output, Passphrases, Progress, Rows, file_io,
    key_card, secrets, trust, unit_name, warn,
};

/// Print the cards of chairs, spares and secretaries, and the vouchers, for the envelopes.
#[derive(Debug, Args)]
#[command(after_help = "\
Reads DIR/UNIT.key, DIR/UNIT.b.key, DIR/UNIT.s.key and DIR/UNIT.vouchers and writes one PDF: for
each precinct the chair's card and her codes for reports by telephone, the sealed spare and the
secretary's card. The last two are each followed by a cover, so the PDF may be printed on both sides.
Each card has a code to scan and the same secret to type.
Print it on a machine without a network, seal the envelopes, then delete the PDF and the folder.

Example:
  tally key cards sealed/chairs --bundle caucus-bundle --out cards.pdf \\
      --pages https://report.example --second-pages https://report2.example")]
pub(crate) struct KeyCards {
    /// The folder of the chairs' keys.
    folder: PathBuf,
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    layout: CardLayout,
    /// Print only this precinct. Repeat it for several.
    #[arg(long, value_name = "UNIT")]
    unit: Vec<String>,
    #[command(flatten)]
    trust: BundleFlags,
}

/// The flags of every command that prints a precinct's cards.
#[derive(Debug, Args)]
pub(super) struct CardLayout {
    /// The paper size.
    #[arg(long, value_enum, default_value_t = PaperSize::Letter)]
    paper: PaperSize,
    /// The address of the pages, such as `https://report.example`. The code on a card then opens the chairs' page with
    /// the card's key.
    #[arg(long, env = "TALLY_PAGES", value_name = "URL", value_parser = parse_web_address)]
    pub(super) pages: Option<String>,
    #[command(flatten)]
    second_pages: SecondPagesFlag,
    #[command(flatten)]
    pub(super) telephone: ReportTelephoneFlag,
}

impl CardLayout {
    pub(super) fn addresses(&self, election: &Election) -> CliResult<Option<CardAddresses>> {
        let Some(url) = &self.pages else {
            warn(
                "without --pages URL or TALLY_PAGES a card has no address, and its code opens no page",
            );
            return Ok(None);
        };
        self.second_pages.addresses(url, election).map(Some)
    }

    pub(super) fn draw(&self, cards: &[Card]) -> CliResult<Vec<u8>> {
        pdf::cards(self.paper.into(), cards).or_fail(Exit::Failed, "cannot draw the cards")
    }
}

/// Write a key file from a card: type its groups, or scan its code.
#[derive(Debug, Args)]
#[command(after_help = "\
At a terminal the command asks for each group. Lower case is accepted, O is read as 0, I and L as
1. If a group is wrong, the command asks for it again. Without a terminal it reads the groups, or
the text of the scanned code, from standard input.

Examples:
  tally key from-card --name caucus-2028-ia/P-0001/a --key-id 0123abcd --out P-0001.key
  zbarimg -q --raw card.jpg | tally key from-card --out P-0001.key --passphrase-file FILE")]
pub(crate) struct FromCard {
    /// The key's name, as printed on the card. A scanned code includes it.
    #[arg(long, value_name = "NAME", value_parser = KeyName::parse)]
    name: Option<KeyName>,
    /// The key's id, if the card shows one. A scanned code includes it.
    #[arg(long, value_name = "ID", value_parser = key_card::parse_id)]
    key_id: Option<KeyId>,
    /// The file for the secret key; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Show the typed groups.
    #[arg(long)]
    show: bool,
    #[command(flatten)]
    encryption: secrets::Encryption,
    #[command(flatten)]
    passphrases: Passphrases,
}

#[derive(Serialize)]
struct CardsJson<'a> {
    election: &'a str,
    kind: String,
    cards: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    pages: Option<&'a str>,
    file: Option<&'a str>,
}

impl KeyCards {
    pub(super) fn run(self, output: Output) -> CliResult {
        let election = &trust::open_bundle(&self.trust)?.election;
        let units = self.units(election)?;
        let urls = self.layout.addresses(election)?;
        let progress = Progress::start(output, "drawing the cards of", units.len(), "precincts");
        let mut cards = Vec::new();
        for unit in units {
            cards.extend(self.unit_cards(output, election, unit, urls.as_ref())?);
        }
        file_io::write_private(&self.out, &self.layout.draw(&cards)?)?;
        drop(progress);
        let result = CardsJson {
            election: election.id().as_str(),
            kind: election.kind().to_string(),
            cards: cards.len(),
            pages: self.layout.pages.as_deref(),
            file: self.out.to_str(),
        };
        output.print_result("tally.cards/v1", &result, || Rows::of(&result).text())
    }

    /// The units to print, in the order of the roster.
    fn units<'e>(&self, election: &'e Election) -> CliResult<Vec<&'e Unit>> {
        let roster = election.latest_version().roster();
        let ids = unit_name::unit_ids(roster, &self.unit)?;
        // The test line has no chair, so it gets cards only if it is named.
        let is_selected = |unit: &&Unit| match ids.as_slice() {
            [] => !roster.is_test_line(unit),
            ids => ids.contains(&unit.id),
        };
        let units: Vec<&Unit> = roster.units().filter(is_selected).collect();
        let unknown_ids = ids.iter().filter(|id| roster.unit(id).is_none());
        let cause = |id| format!("the bundle has no precinct `{id}`");
        let unknown_ids: Vec<String> = unknown_ids.map(cause).collect();
        if unknown_ids.is_empty() && !units.is_empty() {
            return Ok(units);
        }
        Err(CliError::usage("no card was printed").why_each(unknown_ids).advise(
            "`tally election show --units` lists the ids; for a precinct that was added later, repeat its \
             `tally roster add` with --print-cards FILE",
        ))
    }

    fn unit_cards(
        &self,
        output: Output,
        election: &Election,
        unit: &Unit,
        urls: Option<&CardAddresses>,
    ) -> CliResult<Vec<Card>> {
        let file = |extension| self.folder.join(format!("{}.{extension}", unit.id));
        let mut cards = Vec::new();
        let telephone = self.layout.telephone.number(election);
        for (slot, extension) in [(Slot::A, "key"), (Slot::B, "b.key"), (Slot::S, "s.key")] {
            let path = file(extension);
            let key = Passphrases::default().open_signer(output, &path)?;
            check_roll_key(election, &unit.id, slot, key.verifier(), &path)?;
            let contacts = (urls, telephone);
            cards.push(card_text::unit_card(election, unit, slot, &key, contacts));
        }
        let codes = file_io::read_text(&file("vouchers"))?;
        let vouchers = card_text::voucher_card(election, unit, codes.lines(), telephone);
        cards.push(vouchers);
        Ok(cards)
    }
}

/// Checks that the roll has this key. Otherwise the wrong card would be noticed only on the night.
fn check_roll_key(
    election: &Election,
    unit: &UnitId,
    slot: Slot,
    key: &VerifierKey,
    path: &Path,
) -> CliResult<()> {
    let roll_key = election.latest_version().key_of_slot(unit, slot);
    if roll_key.is_some_and(|roll_key| roll_key.to_string() == key.to_string()) {
        return Ok(());
    }
    let what = format!("`{}` is not the key in the roll", path.display());
    let why = format!("precinct {unit}, slot {slot}: the key is {}", key.name());
    let advice = "give the bundle and the folder of the same election";
    Err(CliError::usage(what).why(why).advise(advice))
}

impl FromCard {
    pub(super) fn run(self, output: Output) -> CliResult {
        let key = self.read_card_key(output)?;
        if let Some(printed_id) = self.key_id {
            key_card::check_id(&key, printed_id)?;
        }
        let key = SecretKey::Signer(key);
        self.encryption
            .write_key(output, &self.passphrases, &self.out, &key)?;
        KeyJson::new(key.verifier()).print(output)
    }

    fn read_card_key(&self, output: Output) -> CliResult<SignerKey> {
        let seed = match key_card::read(output, self.show)? {
            key_card::CardContent::Scanned(key) => return Ok(*key),
            key_card::CardContent::Typed(card) => card.seed,
        };
        let advice = "give --name NAME as printed on the card, and --key-id ID if it shows one";
        let no_name = || super::no_owner().advise(advice);
        let name = self.name.clone().ok_or_else(no_name)?;
        if self.key_id.is_none() {
            output
                .say("the key was not checked, because --key-id was not given; if the card shows a key id, compare it");
        }
        Ok(SignerKey::from_seed(name, seed))
    }
}
