//! `tally headquarters restore`: restores cards and photographs, which a recovered log does not have.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use admin::desks::restore::{resend_lists, restore_photographs};
use clap::{ArgGroup, Args};
use files::whole::{Access, Unfinished};
use headquarters::{
    DeskAction, DeskRequest, ImageInfo, Mail, PersonNumber, Staff, parse_signed_text,
};
use import::people::role_name;
use receipt::{Election, Fingerprint};
use serde::Serialize;

use super::uploader::Uploader;
use crate::cli::shared::output::ask_text;
use crate::cli::shared::{
    CliError, CliResult, Joined, NetworkAndBundleFlags, OrFail, OutboxFolder, Output, ReadKeyFlag,
    file_io, table,
};

/// Restore cards and photographs after `tally recover start`.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("what").required(true).multiple(true).args(["lists", "images"])))]
#[command(after_help = "\
A recovered log has the reports, but not headquarters' own data. --lists makes the printed cards
work again; `tally headquarters cards` wrote this file. People must choose a new PIN. The command
lists the cards and asks which are lost or were taken out of use. Those stay out of use, and so do
cards whose keys the log has revoked.

--images restores photographs from a copy of the folder `images` in the data directory of any old
node. Photographs that headquarters already has, or whose sheets are in the log, are skipped. Let
the mailbox program read the mailbox first, because it also knows the senders of mailed
photographs. Under an embargo, use the outbox that `tally recover start` had, or give --read-key.

Example:
  tally headquarters restore --lists cards.lists --lost 3,12
  tally headquarters restore --images copy/images --card-file mailbox.card")]
pub(crate) struct RestoreData {
    /// The saved lists of cards, the oldest first.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    lists: Vec<PathBuf>,
    /// The numbers of the cards that must stay out of use, or `none`. Without it, the command asks.
    #[arg(long, value_name = "NUMBERS", requires = "lists")]
    lost: Option<String>,
    /// A copy of an old node's folder `images`.
    #[arg(long, value_name = "DIR", requires = "card_file")]
    images: Option<PathBuf>,
    /// A file with the code of a card of the role `mailbox` in its first line.
    #[arg(long, value_name = "FILE")]
    card_file: Option<PathBuf>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
    #[command(flatten)]
    outbox: OutboxFolder,
}

#[derive(Debug, Default, Serialize)]
struct RestoreCounts {
    /// How many lists of cards work again.
    lists: usize,
    /// How many photographs were put into headquarters' queue.
    photographs: usize,
    /// How many photographs were skipped.
    known: usize,
}

impl RestoreData {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let mut counts = RestoreCounts::default();
        if !self.lists.is_empty() {
            let lists = read_lists(&self.lists)?;
            let lost_cards = self.lost_cards(output, &lists)?;
            let desks = self.remote.network.desk_client()?;
            let notes = lists.into_iter().map(|list| list.note).collect();
            counts.lists = resend_lists(&desks, notes, &lost_cards, output).await?;
        }
        if let (Some(images), Some(card)) = (&self.images, &self.card_file) {
            let connections = self.reader.connect(output, &self.remote.network)?;
            let uploader = Uploader::open(card, &self.remote, connections).await?;
            let hashes_file = reported_photographs_file(&self.outbox.folder()?, &uploader.election);
            let read = || file_io::read_text(&hashes_file);
            let reported_hashes = hashes_file.is_file().then(read);
            let reported_hashes = reported_hashes.transpose()?.unwrap_or_default();
            let is_reported = |image: &str| {
                uploader.has_report_with_image(image)
                    || reported_hashes.lines().any(|line| line == image)
            };
            let announce = async |name: &str, bytes: &[u8]| {
                let item = DeskAction::Mail(restored_mail(name, bytes));
                uploader.send_action(item).await
            };
            let photographs =
                restore_photographs(&uploader.desks, images, is_reported, announce, output).await?;
            counts.photographs = photographs.restored;
            counts.known = photographs.known;
        }
        output.print_result("tally.headquarters-restored/v1", &counts, || {
            format!(
                "{} lists of cards work again; {} photographs are in headquarters' queue, {} were already there",
                counts.lists, counts.photographs, counts.known
            )
        })
    }

    /// The cards that must stay out of use. Only people know them: the lost nodes had the supervisors' decisions.
    fn lost_cards(&self, output: Output, lists: &[SavedList]) -> CliResult<Vec<PersonNumber>> {
        let people = lists.iter().flat_map(|list| &list.staff.people);
        let people: BTreeMap<u32, _> = people.map(|it| (it.number.0, it)).collect();
        let parse = |text: &str| {
            let words = text.split([',', ' ']).filter(|it| !it.is_empty());
            let card = |word: &str| Some(people.get(&word.parse().ok()?)?.number);
            let lost_cards = words.map(card).collect::<Option<Vec<_>>>();
            let lost_cards = lost_cards.filter(|it| !it.is_empty());
            let lost_cards = lost_cards.or_else(|| (text.trim() == "none").then(Vec::new));
            lost_cards.ok_or("give numbers of cards in these lists, or `none`")
        };
        if let Some(text) = &self.lost {
            let failure =
                |advice| CliError::usage(format!("`--lost {text}` is not valid")).advise(advice);
            return parse(text).map_err(failure);
        }
        let rows = people.iter();
        let rows =
            rows.map(|(number, it)| [number.to_string(), it.name.clone(), role_name(it.role)]);
        let cards = table(["card", "name", "role"], rows);
        output.with_quiet(false).say(&cards);
        if !output.can_ask() {
            return Err(CliError::usage("no card was restored, because some may be lost")
                .advise("ask a supervisor which cards were out of use; give --lost NUMBERS, or --lost none"));
        }
        let question =
            "Which cards are lost or were taken out of use? Type their numbers, or `none`";
        ask_text(question, parse)
    }
}

/// Saves the hashes of the photographs that a recovered log names. Under an embargo the mailbox's card cannot read them.
pub(crate) fn save_reported_photographs(
    outbox: &Path,
    election: &Election,
    hashes: &BTreeSet<String>,
) -> CliResult<()> {
    let file = reported_photographs_file(outbox, election);
    file_io::replace(&file, hashes.iter().joined("\n").as_bytes())
}

fn reported_photographs_file(outbox: &Path, election: &Election) -> PathBuf {
    let fingerprint = Fingerprint::of(*election.genesis());
    outbox.join(format!("{fingerprint}.photographs"))
}

/// The file with the signed lists of new cards after its earlier ones. They contain names and roles, and nothing that can
/// be used to sign in.
pub(super) fn with_card_lists(file: &Path, lists: &[DeskRequest]) -> CliResult<Unfinished> {
    let lines = lists.iter().map(serde_json::to_string);
    let lines: Result<Vec<String>, _> = lines.collect();
    let text = lines.or_unwritable(file)?.join("\n") + "\n";
    let earlier = file.exists().then(|| file_io::read(file)).transpose()?;
    let bytes = [earlier.unwrap_or_default(), text.into_bytes()].concat();
    Unfinished::begin_file(file, &bytes, Access::Owner).map_err(file_io::write_error_for(file))
}

/// A line of a `.lists` file.
struct SavedList {
    note: String,
    staff: Staff,
}

fn read_lists(list_files: &[PathBuf]) -> CliResult<Vec<SavedList>> {
    let parse = |line: &str| {
        let DeskRequest::Staff { note } = serde_json::from_str(line).ok()? else {
            return None;
        };
        let staff = parse_signed_text(note.rsplit_once("\n\n")?.0)?;
        Some(SavedList { note, staff })
    };
    let mut lists = Vec::new();
    for file in list_files {
        for line in file_io::read_text(file)?.lines() {
            lists.push(parse(line).ok_or_else(|| {
                CliError::usage(format!("`{}` is not a list of cards", file.display()))
                    .advise("give the `.lists` file that `tally headquarters cards` wrote")
            })?);
        }
    }
    Ok(lists)
}

/// The item for a photograph whose sender and precinct are unknown.
fn restored_mail(name: &str, bytes: &[u8]) -> Mail {
    let media_type =
        image::guess_format(bytes).map_or("image/jpeg", |format| format.to_mime_type());
    let image = ImageInfo::of(media_type, bytes);
    Mail {
        hash: image.hash.clone(),
        // Each photograph has its own sender, so that the limit for a sender does not apply.
        sender: format!("unknown {}", name.get(..12).unwrap_or(name)),
        subject: "restored after the log was recovered".to_owned(),
        text: String::new(),
        unit: None,
        images: vec![image],
        remarks: vec!["the precinct is unknown; read it from the sheet".to_owned()],
    }
}
