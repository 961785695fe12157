//! `tally headquarters cards`: makes cards from a list of people.

use std::path::PathBuf;

use admin::desks::{Card, DeskClient, enrolment_leaf, lists_with_codes, lists_with_keys};
use clap::Args;
use cluster_client::random::SystemRandom;
use files::text;
use files::whole::{Access, Unfinished};
use headquarters::CardHolders;
use import::card_numbers::{self, NumberedPerson};
use import::people::{read_people, role_name};
use print::pdf;
use receipt::Election;
use receipt::leaf::Role;
use serde::Serialize;
use tlog::SignerKey;

use super::admit::{self, Enrolment, SendOutcome};
use super::{desk_failure, restore};
use crate::cli::shared::card_addresses::{CardAddresses, SecondPagesFlag};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, OutboxFolder, Output, Passphrases,
    RetryFlag, Rows, SendOptions, file_io, table, trust, warn,
};

/// Print the cards with which people sign in at headquarters without a phone.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a table with the columns `name` and `role` (operator, reviewer, supervisor, publisher or
mailbox), saved from any spreadsheet as CSV. New names get numbers that were never used, unless
the column `number` or --first gives them. First and last names may be two columns.

The cards work when the command has ended. With two registrars' keys the holders can also sign, and
their signatures count immediately. With one key, run `tally headquarters admit` when the second
registrar is present.

To replace a lost card, list the person again with the same name and number. The old card then
signs nothing. Giving a person's number to another name needs --replace.

The command also writes the signed lists to a file with the extension `lists`. They contain names
but no codes. Keep them: if the log must be recovered, `tally headquarters restore` makes the same
cards work again.

Example:
  tally headquarters cards people.csv --key registrar-1.key --key registrar-2.key --out cards.pdf \\
      --pages https://report.example --second-pages https://report2.example")]
pub(crate) struct StaffCards {
    /// The list of people.
    list: PathBuf,
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// A registrar's secret key. Give two registrars' keys so that the card holders can sign.
    #[arg(long = "key", env = "TALLY_KEY", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    /// The number of the first card, if the list has no numbers [default: the first that was never used].
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=9_000))]
    first: Option<u32>,
    /// Let numbers pass to other people. The cards of their holders end.
    #[arg(long)]
    replace: bool,
    /// Don't ask. This also replaces the cards of people who are listed again without their numbers.
    #[arg(long, short)]
    yes: bool,
    /// The address of the pages, such as `https://report.example`. The code on a card then opens headquarters' page.
    #[arg(long, env = "TALLY_PAGES", value_name = "URL")]
    pages: Option<String>,
    #[command(flatten)]
    second_pages: SecondPagesFlag,
    /// The paper size.
    #[arg(long, value_enum, default_value_t = PaperSize::Letter)]
    paper: PaperSize,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    passphrases: Passphrases,
    #[command(flatten)]
    outbox: OutboxFolder,
}

#[derive(Serialize)]
struct StaffCardsJson<'a> {
    people: usize,
    numbers: Vec<u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ended: Vec<String>,
    file: Option<&'a str>,
    lists: Option<&'a str>,
    proven: bool,
    signing: bool,
}

impl StaffCards {
    pub(super) async fn run(self: Box<Self>, output: Output) -> CliResult {
        let people = read_people(&self.list, warn)?;
        let registrars = self.passphrases.open_signers(output, &self.keys)?;
        let election = trust::open_bundle(&self.remote.bundle_flags)?.election;
        let desks = self.remote.network.desk_client()?;
        let no_key = || CliError::usage("no registrar's key was given");
        let registrar = registrars.first().ok_or_else(no_key)?;
        let holders = card_holders(&desks, &election, registrar).await?;
        let time = desks.time_for_card_proofs().await.ok_or_else(|| {
            CliError::new(Exit::NoAnswer, "no card was made")
                .why("no node says that it checks the proofs of cards")
                .advise("check the nodes and their rule level with `tally cluster status`")
        })?;
        let assignees = card_numbers::assign(people, self.first, &holders)?;
        warn_of_key_holders(&election, &assignees);
        self.confirm_replacements(output, &assignees)?;
        self.confirm_roles(output, &assignees)?;
        let (cards, pdf) = self.begin_cards(&election, &assignees)?;
        let staff_lists = lists_with_keys(&election, &cards, time, registrar);
        let staff_lists = staff_lists.or_fail(Exit::Usage, "the list cannot be signed")?;
        // Both files are written before the nodes end any old card, and get their names when the new cards work.
        let lists_file = self.lists_file();
        let lists = restore::with_card_lists(&lists_file, &staff_lists)?;
        for list in &staff_lists {
            let answer = desks.ask(None, list).await;
            let what = "the cards do not work, so their file was not written";
            answer.map_err(|error| desk_failure(what, &error))?;
        }
        let write_error = file_io::write_error_for(&lists_file);
        lists.replace().map_err(write_error)?;
        pdf.finish().map_err(file_io::write_error_for(&self.out))?;
        let signing_start = if registrars.len() > 1 {
            self.admit_keys(output, &cards, registrars).await?
        } else {
            SigningStart::Later
        };
        self.print_result(output, &assignees, signing_start)
    }

    fn print_result(
        &self,
        output: Output,
        assignees: &[NumberedPerson],
        signing_start: SigningStart,
    ) -> CliResult {
        let describe = NumberedPerson::describe_replaced;
        let lists_file = self.lists_file();
        let result = StaffCardsJson {
            people: assignees.len(),
            numbers: assignees.iter().map(|card| card.number).collect(),
            ended: assignees.iter().filter_map(describe).collect(),
            file: self.out.to_str(),
            lists: lists_file.to_str(),
            proven: true,
            signing: signing_start == SigningStart::Now,
        };
        let suffix = match signing_start {
            SigningStart::Now => ", and their holders' signatures count",
            SigningStart::Later => "",
        };
        let headline = format!(
            "The cards work now{suffix}. Print them, do not trim the pages, and delete the file.\n\
             Keep the lists: they make the cards work again if the log must be recovered."
        );
        let text = || Rows::of(&result).text_under(&headline);
        output.print_result("tally.headquarters-cards/v1", &result, text)?;
        if signing_start == SigningStart::Later {
            output.say(ADMIT_ADVICE);
        }
        Ok(Exit::Done)
    }

    fn lists_file(&self) -> PathBuf {
        self.out.with_extension("lists")
    }

    /// Names the cards that will end, and asks unless the list names each by its number.
    fn confirm_replacements(&self, output: Output, assignees: &[NumberedPerson]) -> CliResult<()> {
        if !self.replace {
            card_numbers::refuse_takeovers(assignees)?;
        }
        let new_people = assignees.iter().filter(|card| card.person.number.is_none());
        let old_cards: Vec<String> = new_people
            .filter_map(NumberedPerson::describe_replaced)
            .collect();
        if old_cards.is_empty() || self.yes || self.replace {
            return Ok(());
        }
        let names = old_cards.join(", ");
        if output.ask_yes_no(&format!("These cards will end: {names}. Replace them?"))? {
            return Ok(());
        }
        let what = "people in this list have cards already; no card was made";
        let failure = CliError::new(Exit::Interrupted, what).why_each(old_cards);
        Err(failure.advise(
            "take them out of the list; or give --yes to replace their cards; \
             give a namesake an unused number in the column `number`",
        ))
    }

    fn confirm_roles(&self, output: Output, assignees: &[NumberedPerson]) -> CliResult<()> {
        let row = |NumberedPerson { person, number, .. }: &NumberedPerson| {
            let role = role_name(person.role);
            [number.to_string(), person.name.clone(), role]
        };
        let people = table(["card", "name", "role"], assignees.iter().map(row));
        if self.yes || !output.can_ask() {
            output.say(&people);
            return Ok(());
        }
        output.with_quiet(false).say(&people);
        if output.ask_yes_no("Sign these cards?")? {
            return Ok(());
        }
        Err(CliError::new(Exit::Interrupted, "no card was made"))
    }

    fn begin_cards(
        &self,
        election: &Election,
        assignees: &[NumberedPerson],
    ) -> CliResult<(Vec<Card>, Unfinished)> {
        let card = |NumberedPerson { person, number, .. }: &NumberedPerson| {
            Card::new(*number, person.name.clone(), person.role, &mut SystemRandom)
        };
        let cards: Vec<Card> = assignees.iter().map(card).collect();
        let url = self.pages.as_ref();
        let addresses = url.map(|url| self.second_pages.addresses(url, election));
        let addresses = addresses.transpose()?;
        let pdf = draw(election, &cards, addresses.as_ref(), self.paper.into())?;
        Ok((cards, file_io::begin_file(&self.out, &pdf, Access::Owner)?))
    }

    async fn admit_keys(
        &self,
        output: Output,
        cards: &[Card],
        registrars: Vec<SignerKey>,
    ) -> CliResult<SigningStart> {
        let options = SendOptions {
            dry_run: false,
            sign_only: None,
            // The registrars decided when they listed these people, so there is no further question.
            yes: true,
            retry: self.retry,
            remote: self.remote.clone(),
            outbox: self.outbox.clone(),
            passphrases: self.passphrases.clone(),
        };
        let keys = registrars.into_iter().map(Into::into).collect();
        let session = options.open(output.with_quiet(true), keys).await?;
        let mut enrolments = Vec::with_capacity(cards.len());
        for card in cards {
            let Some(key) = card.signing_key(&session.election) else {
                continue;
            };
            enrolments.push(Enrolment {
                label: format!("{} {}", card.number.0, card.name),
                person: None,
                leaf: enrolment_leaf(session.new_header(), card.role, key.verifier().clone()),
            });
        }
        Ok(match admit::send(&session, enrolments).await? {
            SendOutcome::Finished {
                exit: Exit::Done, ..
            } => SigningStart::Now,
            SendOutcome::Finished { .. } => SigningStart::Later,
            SendOutcome::Stopped(result) => {
                warn(&result.message);
                SigningStart::Later
            }
        })
    }
}

/// The numbers in use. The request is an empty list, which changes nothing.
async fn card_holders(
    desks: &DeskClient,
    election: &Election,
    registrar: &SignerKey,
) -> CliResult<CardHolders> {
    let empty_staff_lists = lists_with_codes(election, &[], registrar)
        .or_fail(Exit::Usage, "the list cannot be signed")?;
    let mut holders = None;
    for request in &empty_staff_lists {
        let answer = desks.ask(None, request).await;
        let desk = answer.map_err(|error| desk_failure("no card was made", &error))?;
        holders = desk.cards;
    }
    holders.ok_or_else(|| {
        CliError::new(Exit::NoAnswer, "no card was made")
            .why("the node does not say which numbers are in use")
    })
}

/// When the card holders' signatures count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SigningStart {
    Now,
    /// After two registrars have admitted their keys.
    Later,
}

const ADMIT_ADVICE: &str = "The holders' signatures do not count yet. Run `tally headquarters admit` with two registrars' keys.";

pub(crate) fn draw(
    election: &Election,
    cards: &[Card],
    addresses: Option<&CardAddresses>,
    paper: pdf::Paper,
) -> CliResult<Vec<u8>> {
    let print = |card| printed_card(election, card, addresses);
    let pdf_cards: Vec<pdf::Card> = cards.iter().map(print).collect();
    pdf::cards(paper, &pdf_cards).or_fail(Exit::Failed, "cannot draw the cards")
}

pub(crate) fn sign_in_link(base_url: &str, card: &Card) -> String {
    format!("{}/desk#card={}", base_url.trim_end_matches('/'), card.code)
}

fn printed_card(election: &Election, card: &Card, addresses: Option<&CardAddresses>) -> pdf::Card {
    let code = card.code.to_string();
    let advice = [
        "With this card you sign in at headquarters; no phone is needed. Open the page, scan the code or type it, and choose \
         a PIN. Keep the card: you need it again after you have signed out. Keep the code secret. If the card \
         is lost, tell a supervisor at once.",
        "Con esta tarjeta se entra en la sede; no hace falta un teléfono. Abra la página, escanee el código o escríbalo, y \
         elija un PIN. Guarde la tarjeta: la necesita de nuevo después de salir. No muestre el código a nadie. Si \
         pierde la tarjeta, avise de inmediato a un supervisor.",
    ];
    let qr_text = match addresses {
        Some(addresses) => sign_in_link(&addresses.first_url, card),
        None => code.clone(),
    };
    let mut facts = vec![
        ("number / número".to_owned(), card.number.0.to_string()),
        ("name / nombre".to_owned(), card.name.clone()),
        ("election / elección".to_owned(), election.id().to_string()),
    ];
    if let Some(addresses) = addresses {
        let page = format!("{}/desk", addresses.first_url);
        facts.push(("page / página".to_owned(), page));
    }
    pdf::Card {
        banner: pdf::banner(election),
        title: "Card for headquarters / Tarjeta de la sede".to_owned(),
        details: facts,
        qr_text: Some(qr_text),
        second_qr: addresses
            .and_then(|it| it.second_qr("/desk", |base_url| sign_in_link(base_url, card))),
        secret_chunks: vec![code],
        advice: advice.map(str::to_owned).to_vec(),
        ..pdf::Card::default()
    }
}

/// The nodes cannot tell that a card and a key file belong to one person.
fn warn_of_key_holders(election: &Election, assignees: &[NumberedPerson]) {
    let manifest = election.latest_version().manifest();
    for NumberedPerson { person, .. } in assignees {
        let role = role_name(person.role);
        let roles = Role::parse(&role).into_iter();
        let mut keys = roles.flat_map(|it| manifest.keys_of(it));
        if let Some(key) = keys.find(|key| is_key_of(key.name().as_str(), &person.name, &role)) {
            warn(&format!(
                "{} seems to have the key `{}` already. A card and a key of one {role} count as two people; \
                 if this is the same person, take her off the list",
                person.name,
                key.name()
            ));
        }
    }
}

/// Whether `tally election setup` gives a person's key this name. A key holder may have given only a first name.
fn is_key_of(key: &str, person: &str, role: &str) -> bool {
    let words = text::words(person);
    let mut ids = words.first().cloned().into_iter().chain([words.join("-")]);
    ids.any(|id| key.ends_with(&format!("/hq/{id}-{role}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_key_of_finds_a_key_holder_by_her_whole_or_first_name() {
        assert!(is_key_of("ia/hq/ana-publisher", "Ana Ruiz", "publisher"));
        assert!(is_key_of(
            "ia/hq/ana-ruiz-publisher",
            "Ana Ruiz",
            "publisher"
        ));
        assert!(!is_key_of("ia/hq/diana-publisher", "Ana", "publisher"));
    }
}
