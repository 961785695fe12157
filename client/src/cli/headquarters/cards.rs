//! `tally headquarters cards`: makes cards from a list of people.

use std::path::{Path, PathBuf};

use clap::Args;
use headquarters::Role;
use note::SignerKey;
use print::Card as Sheet;
use receipt::Election;
use release::{Row, Table};

use super::admit::{self, Enrolment, Sending};
use super::key::{Sheets, banner};
use super::{desks, not_done, restore};
use crate::cli::on_network;
use crate::cli::shared::wrong_file::Expected;
use crate::cli::shared::{
    Advise, Exit, Facts, Failure, Kept, OrFail, Outcome, Output, Passphrases, Patience, Remote,
    SendOptions, files, names, trust, warn,
};
use crate::headquarters::{Card, Desks, enrolment_leaf, notes_of, notes_with_keys};
use crate::random::SystemRandom;

/// Print the cards with which people sign in at headquarters without a phone.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a table with the columns `name` and `role` (operator, reviewer, supervisor, publisher or
mailbox), saved from any spreadsheet as CSV. The column `number` has the numbers for the cards;
without it people are numbered from --first.

The cards work when the command has ended. With two registrars' keys the holders can also sign, and
their signatures count immediately. With one key, run `tally headquarters admit` when the second
registrar is present.

To replace a lost card, list the person again with the same number. The old card then no longer
works.

The command also writes the signed lists to a file with the extension `lists`. They contain names
but no codes. Keep them: if the log must be recovered, `tally headquarters restore` makes the same
cards work again.

Example:
  tally headquarters cards people.csv --key registrar-1.key --key registrar-2.key --out cards.pdf \\
      --pages https://report.example")]
pub(crate) struct Cards {
    /// The list of people.
    list: PathBuf,
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// A registrar's secret key. Give two registrars' keys so that the card holders can sign.
    #[arg(
        long = "key",
        env = "TALLY_KEY",
        value_name = "FILE",
        required = true,
        hide_env_values = true
    )]
    keys: Vec<PathBuf>,
    /// The number of the first card, if the list has no numbers.
    #[arg(long, value_name = "NUMBER", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=9_000))]
    first: u32,
    /// The address of the pages, such as `https://report.example`. The code on a card then opens headquarters' page.
    #[arg(long, value_name = "URL")]
    pages: Option<String>,
    /// The paper size.
    #[arg(long, value_enum, default_value_t = Sheets::Letter)]
    paper: Sheets,
    #[command(flatten)]
    patience: Patience,
    #[command(flatten)]
    remote: Remote,
    #[command(flatten)]
    passphrases: Passphrases,
    #[command(flatten)]
    kept: Kept,
}

impl Cards {
    pub(super) fn run(self: Box<Self>, output: Output) -> Outcome {
        let cards = people(&self.list, self.first)?;
        let registrars = self.passphrases.signers(output, &self.keys)?;
        let election = trust::open_folder(&self.remote.trust)?.election;
        let sheet = |card| sheet(&election, card, self.pages.as_deref());
        let sheets: Vec<Sheet> = cards.iter().map(sheet).collect();
        let pdf = print::cards(self.paper.into(), &sheets)
            .or_fail(Exit::Failed, "cannot draw the cards")?;
        let kept = self.out.with_extension("lists");
        let (proven, signing) = on_network(async {
            let desks = desks(&self.remote.network)?;
            files::write_private(&self.out, &pdf)?;
            let time = proofs_since(&desks).await;
            let no_key = || Failure::new(Exit::Usage, "no registrar's key was given");
            let registrar = registrars.first().ok_or_else(no_key)?;
            let lists = match time {
                Some(time) => notes_with_keys(&election, &cards, time, registrar),
                None => notes_of(&election, &cards, registrar),
            };
            let lists = lists.or_fail(Exit::Usage, "the list cannot be signed")?;
            for list in &lists {
                let listed = desks.ask(None, list).await;
                listed.map_err(|error| {
                    not_done("the cards do not work yet", &error).now(format!(
                        "delete `{}` and run the command again",
                        self.out.display()
                    ))
                })?;
            }
            restore::keep(&lists, &kept)?;
            let signing = if time.is_some() && registrars.len() > 1 {
                self.let_sign(output, &cards, registrars).await?
            } else {
                Signing::Later
            };
            Ok((time.is_some(), signing))
        })?;
        if !proven {
            warn(UNPROVEN);
        }
        let facts = Facts::default()
            .with("people", cards.len())
            .with("file", &self.out)
            .with("lists", kept)
            .with("proven", proven)
            .with("signing", signing == Signing::Now);
        let counts = match signing {
            Signing::Now => ", and their holders' signatures count",
            Signing::Later => "",
        };
        let headline = format!(
            "The cards work now{counts}. Print them, do not trim the pages, and delete the file.\n\
             Keep the lists: they make the cards work again if the log must be recovered."
        );
        output.facts("tally.headquarters-cards/v1", &headline, &facts)?;
        if signing == Signing::Later {
            output.say(LATER);
        }
        Ok(Exit::Done)
    }

    /// Two registrars admit the signing keys of all cards.
    async fn let_sign(
        &self,
        output: Output,
        cards: &[Card],
        registrars: Vec<SignerKey>,
    ) -> Outcome<Signing> {
        let options = SendOptions {
            dry_run: false,
            sign_only: None,
            // The registrars decided when they listed these people, so there is no further
            // question.
            yes: true,
            patience: self.patience,
            remote: self.remote.clone(),
            kept: self.kept.clone(),
            passphrases: self.passphrases.clone(),
        };
        let quiet = Output {
            quiet: true,
            ..output
        };
        let session = options.open(quiet, registrars).await?;
        let mut enrolments = Vec::with_capacity(cards.len());
        for card in cards {
            let Some(key) = card.signing_key(&session.election) else {
                continue;
            };
            enrolments.push(Enrolment {
                named: format!("{} {}", card.number.0, card.name),
                facts: Facts::default(),
                leaf: enrolment_leaf(session.header(), card.role, key.verifier().clone()),
            });
        }
        Ok(match admit::send(&session, enrolments).await? {
            Sending::Ended {
                exit: Exit::Done, ..
            } => Signing::Now,
            Sending::Ended { .. } => Signing::Later,
            Sending::Stopped(sent) => {
                warn(&sent.words);
                Signing::Later
            }
        })
    }
}

/// When the card holders' signatures count.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Signing {
    Now,
    /// After two registrars have admitted their keys.
    Later,
}

/// The message if the signatures do not count yet.
const LATER: &str = "The holders' signatures do not count yet. Run `tally headquarters admit` with two registrars' keys.";

/// The warning if a node did not check proofs when the cards were made.
const UNPROVEN: &str = "these cards are unproven: a single node could act for their holders. Make new ones when every node \
                        runs this release (`tally cluster status`)";

/// The nodes' time, if they check the proofs of card holders. One node that reports it is enough. If it is wrong, the
/// others refuse the list, so a single node cannot cause weaker cards.
async fn proofs_since(desks: &Desks) -> Option<u64> {
    let shown = desks.each().await;
    if !shown.iter().any(|desk| desk.proofs) {
        return None;
    }
    let mut times: Vec<u64> = shown.iter().filter_map(|desk| desk.time).collect();
    times.sort_unstable();
    times.get(times.len() / 2).copied()
}

/// Reads the list and makes a new card for each person.
fn people(path: &Path, first: u32) -> Outcome<Vec<Card>> {
    let table = Table::read(path, &["name", "role"])
        .or_fail(Exit::Usage, "the list of people cannot be read")
        .now("save it as CSV with the columns `name` and `role`; `tally election import` writes one to fill in")
        .map_err(|failure| Expected::People.or_other(path, failure))?;
    let mut cards: Vec<Card> = Vec::new();
    for (place, row) in (first..).zip(table.rows()) {
        let role = role(row.text("role")).ok_or_else(|| {
            wrong(
                row,
                &format!("`{}` is not a role at headquarters", row.text("role")),
            )
            .now("a role is operator, reviewer, supervisor, publisher or mailbox")
        })?;
        let number = match row.optional("number").filter(|number| !number.is_empty()) {
            None => place,
            Some(number) => number
                .parse()
                .ok()
                .filter(|number| (1..=10_000).contains(number))
                .ok_or_else(|| wrong(row, &format!("`{number}` is not a valid card number")))?,
        };
        let name = row.text("name");
        if name.is_empty() {
            return Err(wrong(row, "this person has no name"));
        }
        if let Some(fault) = names::printed(name) {
            return Err(wrong(row, &fault));
        }
        if cards.iter().any(|card| card.number.0 == number) {
            return Err(wrong(row, &format!("two people have the number {number}")));
        }
        cards.push(Card::new(number, name.to_owned(), role, &mut SystemRandom));
    }
    if cards.is_empty() {
        return Err(Failure::new(Exit::Usage, "the list is empty"));
    }
    Ok(cards)
}

fn wrong(row: Row<'_>, why: &str) -> Failure {
    let what = format!("line {} of the list cannot be used", row.line());
    Failure::new(Exit::Usage, what).why(why)
}

/// Parses a role in English or Spanish.
fn role(text: &str) -> Option<Role> {
    match text.trim().to_lowercase().as_str() {
        "operator" | "operators" | "operador" | "operadora" => Some(Role::Operator),
        "reviewer" | "reviewers" | "revisor" | "revisora" => Some(Role::Reviewer),
        "supervisor" | "supervisors" | "supervisora" => Some(Role::Supervisor),
        "publisher" | "publishers" | "publicador" | "publicadora" => Some(Role::Publisher),
        "mailbox" | "mail" | "buzón" => Some(Role::Mailbox),
        _ => None,
    }
}

fn sheet(election: &Election, card: &Card, pages: Option<&str>) -> Sheet {
    let code = card.code.to_string();
    let advice = [
        "With this card you sign in at headquarters; no phone is needed. Open the page, scan the code or type it, and choose \
         a PIN. Later the number on the card and the PIN are enough at the same desk. Show the code to nobody. If the card \
         is lost, tell a supervisor at once.",
        "Con esta tarjeta se entra en la sede; no hace falta un teléfono. Abra la página, escanee el código o escríbalo, y \
         elija un PIN. Después bastan en el mismo puesto el número de la tarjeta y el PIN. No muestre el código a nadie. Si \
         pierde la tarjeta, avise de inmediato a un supervisor.",
    ];
    let scan = match pages {
        Some(pages) => format!("{}/desk#card={code}", pages.trim_end_matches('/')),
        None => code.clone(),
    };
    let mut facts = vec![
        ("number / número".to_owned(), card.number.0.to_string()),
        ("name / nombre".to_owned(), card.name.clone()),
        ("election / elección".to_owned(), election.id().to_string()),
    ];
    if let Some(pages) = pages {
        let page = format!("{}/desk", pages.trim_end_matches('/'));
        facts.push(("page / página".to_owned(), page));
    }
    Sheet {
        banner: banner(election),
        title: "Card for headquarters / Tarjeta de la sede".to_owned(),
        notice: None,
        facts,
        scan: Some(scan),
        groups: vec![code],
        advice: advice.map(str::to_owned).to_vec(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(text: &str) -> Outcome<Vec<Card>> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("people.csv");
        std::fs::write(&file, text).unwrap();
        people(&file, 1)
    }

    #[test]
    fn a_list_is_read_as_spreadsheets_save_it() {
        for text in [
            "name,role\nAna Núñez,operator\nJo,Reviewer\n",
            "Name;Role;Number\r\nAna Núñez;OPERADORA;1\r\nJo;revisor;2\r\n",
            "People of the night\n\nrole\tname\noperator\tAna Núñez\nreviewer\tJo\n",
        ] {
            let cards = listed(text).unwrap();
            let read: Vec<_> = cards
                .iter()
                .map(|card| (card.number.0, card.name.as_str(), card.role))
                .collect();
            let expected = [(1, "Ana Núñez", Role::Operator), (2, "Jo", Role::Reviewer)];
            assert_eq!(read, expected, "{text}");
        }
    }

    #[test]
    fn what_cannot_be_used_is_named_with_its_line() {
        for (text, words) in [
            ("name,role\nAna,chair\n", "line 2"),
            (
                "name,role,number\nAna,operator,4\nJo,operator,4\n",
                "line 3",
            ),
            ("name,role\n,operator\n", "line 2"),
            ("name,role\n", "empty"),
            ("name\nAna\n", "cannot be read"),
        ] {
            let failure = listed(text).unwrap_err();
            assert!(failure.what.contains(words), "{text}: {failure}");
        }
    }
}
