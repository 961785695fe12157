//! `tally outbox`: lists, sends and copies the signed notes on this machine.

use std::path::PathBuf;
use std::sync::Arc;

use clap::{Args, Subcommand};
use cluster_client::disk::Directory;
use cluster_client::outbox::{Entry, EntryName, Outbox, State};
use cluster_client::{Client, shell};
use files::whole::{self, Access};
use receipt::Leaf;
use serde::Serialize;
use tlog::SignedNote;

use crate::cli::block_on;
use crate::cli::shared::send::{self, SendResult};
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, NetworkAndBundleFlags, OrFail, OutboxFolder, Output,
    ReadKeyFlag, RetryFlag, Wording, describe, effect, file_io, sorted_keys, trust, warn, warnings,
};

/// List the saved reports and acts, send those without a receipt, copy them.
#[derive(Debug, Subcommand)]
#[command(after_help = "\
Every signed report or act is saved before it is sent, and stays after its receipt was saved.
States:
  waiting    no node has answered yet
  recorded   a node has recorded it; there is no receipt yet
  receipted  there is a verified receipt
  refused    a majority of the nodes refused it, with a reason")]
pub(crate) enum OutboxCommand {
    List(ListOutbox),
    Send(Send),
    Export(ExportOutbox),
}

/// List the saved reports and acts.
#[derive(Debug, Args)]
pub(crate) struct ListOutbox {
    /// Only entries whose name begins with this: a precinct, or a whole name.
    #[arg(id = "start", value_name = "START", default_value = "")]
    prefix: String,
    #[command(flatten)]
    outbox: OutboxFolder,
}

/// Send every entry without a receipt, with the same bytes as before.
#[derive(Debug, Args)]
#[command(after_help = "\
Holds are sent first, then all others in the order of signing. Before it sends an act, the command
shows its effect as the nodes compute it now, and asks. Reports, second entries and holds are sent
without a question. An act from before a hold or a certification may have to be signed again.

Examples:
  tally outbox send
  tally outbox send P-0001 --wait 120
  tally outbox send P-0001 --refused      # also send refused ones again")]
pub(crate) struct Send {
    /// Only entries whose name begins with this: a precinct, or a whole name.
    #[arg(id = "start", value_name = "START", default_value = "")]
    prefix: String,
    /// Also send entries that were refused.
    #[arg(long)]
    refused: bool,
    /// Send acts without asking.
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
    #[command(flatten)]
    outbox: OutboxFolder,
}

/// Copy reports and receipts to a folder, for example to take them to another machine.
#[derive(Debug, Args)]
pub(crate) struct ExportOutbox {
    /// The folder to write to.
    folder: PathBuf,
    /// Only entries whose name begins with this: a precinct, or a whole name.
    #[arg(id = "start", value_name = "START", default_value = "")]
    prefix: String,
    #[command(flatten)]
    outbox: OutboxFolder,
}

#[derive(Serialize)]
struct ListJson<'a> {
    #[serde(serialize_with = "sorted_keys")]
    entries: &'a [EntryRow],
}

#[derive(Serialize)]
struct SentJson<'a> {
    #[serde(serialize_with = "sorted_keys")]
    sent: &'a [SendResult],
}

#[derive(Serialize)]
struct EntryRow {
    entry: String,
    act: String,
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    leaf_index: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<String>,
}

impl OutboxCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            OutboxCommand::List(list) => list.run(output),
            OutboxCommand::Send(send) => block_on(send.send(output)),
            OutboxCommand::Export(export) => export.run(output),
        }
    }
}

fn find_entries(outbox: &Outbox<Directory>, prefix: &str) -> CliResult<Vec<Entry>> {
    let entries = outbox.find(prefix);
    entries.or_fail(Exit::Failed, "cannot read the outbox")
}

impl ListOutbox {
    fn run(self, output: Output) -> CliResult {
        let outbox = self.outbox.open()?;
        let entries = find_entries(&outbox, &self.prefix)?;
        let entries: Vec<EntryRow> = entries.iter().map(EntryRow::from_entry).collect();
        if entries.is_empty() {
            let folder = outbox.disk().path().display();
            output.say(&format!("the outbox {folder} is empty"));
        }
        output.print_result("tally.outbox/v1", &ListJson { entries: &entries }, || {
            entries.iter().map(EntryRow::to_text).joined("\n")
        })
    }
}

impl EntryRow {
    fn from_entry(entry: &Entry) -> EntryRow {
        let note = SignedNote::parse(&entry.note).ok();
        let leaf = note.and_then(|note| Leaf::parse(&note).ok());
        let (leaf_index, refusal) = match &entry.state {
            State::Waiting => (None, None),
            State::Recorded(recorded) => (Some(recorded.leaf_index), None),
            State::Refused(refused) => (refused.leaf_index, Some(refused.code.clone())),
            State::Receipted { receipt } => {
                let parsed_receipt = receipt::UnverifiedReceipt::parse(receipt).ok();
                (parsed_receipt.map(|receipt| receipt.index().get()), None)
            }
        };
        EntryRow {
            entry: entry.name.to_string(),
            act: leaf.map_or_else(|| "not a note".to_owned(), |leaf| leaf.kind().to_string()),
            state: entry.state.name(),
            leaf_index,
            refusal,
        }
    }

    fn to_text(&self) -> String {
        let refusal = self.refusal.as_deref().unwrap_or_default();
        let line = format!(
            "{:<9}  {:<45} {:<11} {refusal}",
            self.state, self.entry, self.act
        );
        line.trim_end().to_owned()
    }
}

impl Send {
    async fn send(self, output: Output) -> CliResult {
        let outbox = self.outbox.open()?;
        let mut entries = find_entries(&outbox, &self.prefix)?;
        let is_refused = |entry: &Entry| matches!(entry.state, State::Refused(_));
        entries.retain(|entry| entry.state.is_unfinished() || self.refused && is_refused(entry));
        if entries.is_empty() {
            output.say("there is nothing to send");
            return print_results(output, &[]);
        }
        let folder = outbox.disk().path();
        let (verified_election, connections, _) =
            trust::open_for_sending(output, &self.remote, folder).await?;
        let connections = connections.ok_or_else(|| {
            CliError::usage("no nodes were given")
                .advise("give --nodes host:port,… or set TALLY_NODES")
        })?;
        let connections = self.reader.attach_to(output, connections)?;
        let client = Client::new(connections, Arc::clone(&verified_election.election))
            .sending_waiting_notes();
        let mut results = Vec::new();
        let mut acts = Vec::new();
        for (name, note) in in_send_order(entries) {
            let leaf = Leaf::parse(&note).ok();
            let result = match self.confirm_send(output, &client, leaf.as_ref()).await? {
                None => send::deliver(&outbox, &client, &name, &note, self.retry).await?,
                Some(exit) => unsent_result(output, &outbox, (&name, &note), exit),
            };
            output.say(&format!("{name}: {}", result.message));
            let is_receipted_non_report =
                |leaf: &Leaf| result.state == "receipted" && !matches!(leaf, Leaf::Submission(_));
            acts.extend(leaf.filter(is_receipted_non_report));
            results.push(result);
        }
        effect::print_state(output, client.connections(), &acts).await;
        print_results(output, &results)?;
        let exits = results.iter().map(|it| it.exit);
        Ok(Exit::most_urgent(&EXITS_BY_URGENCY, exits))
    }

    /// Shows an act with its effect, and asks. Returns the exit if it is not to be sent.
    async fn confirm_send(
        &self,
        output: Output,
        client: &Client,
        leaf: Option<&Leaf>,
    ) -> CliResult<Option<Exit>> {
        let Some(leaf) = leaf.filter(|it| !matches!(it, Leaf::Submission(_) | Leaf::Attest(_)))
        else {
            return Ok(None);
        };
        effect::authenticate_reader(client.connections(), leaf).await;
        let answer = client.connections().effect_of(&leaf.text()).await.ok();
        let wording = Wording::from_rules(client.election().latest_version().rules());
        let wording = wording.with_zone_of(&self.remote.network).await;
        // The nodes' own refusal is saved with the note. It does not name its cause.
        if let Some(answer) = &answer
            && (answer.recorded || !answer.refusal.is_empty())
        {
            if let Some(warning) = warnings::blocking_warning(answer) {
                warnings::print(warning, &wording);
            }
            return Ok(None);
        }
        let mut lines = describe::leaf_lines(leaf, client.election(), &wording);
        lines.extend(match &answer {
            Some(answer) => effect::change_lines(leaf, answer, &wording),
            None => vec!["Not checked: no node shows the effect of this act.".to_owned()],
        });
        let prompt_output = output.with_quiet(output.quiet && self.yes);
        prompt_output.say(&lines.join("\n"));
        let answer = answer.unwrap_or_default();
        for warning in &answer.warnings {
            warnings::print(warning, &wording);
        }
        if warnings::blocking_warning(&answer).is_some() {
            return Ok(Some(Exit::Refused));
        }
        // The emergency stop must not wait for a person.
        let is_urgent = matches!(leaf, Leaf::Hold(_)) && answer.undoes == 0;
        let is_wanted = self.yes || is_urgent || output.ask_yes_no("Send it?")?;
        Ok((!is_wanted).then_some(Exit::Interrupted))
    }
}

/// The notes in the order of signing. Holds come first, so that an older publication never shows their figures.
fn in_send_order(entries: Vec<Entry>) -> Vec<(EntryName, SignedNote)> {
    let mut notes = Vec::with_capacity(entries.len());
    for Entry { name, note, .. } in entries {
        match SignedNote::parse(&note) {
            Ok(note) => notes.push((name, note)),
            Err(_) => warn(&format!(
                "`{name}` is no signed report or act, and was skipped"
            )),
        }
    }
    notes.sort_by_cached_key(|(_, note)| {
        let leaf = Leaf::parse(note).ok();
        let time = leaf.as_ref().and_then(Leaf::header).map(|it| it.time);
        (!matches!(leaf, Some(Leaf::Hold(_))), time)
    });
    notes
}

fn unsent_result(
    output: Output,
    outbox: &Outbox<Directory>,
    (name, note): (&EntryName, &SignedNote),
    exit: Exit,
) -> SendResult {
    let file = shell::quote_path(outbox.disk().path().join(format!("{name}.note")));
    let hint = if exit == Exit::Interrupted && !output.can_ask() {
        ", or send it with --yes"
    } else {
        ""
    };
    let mut result = SendResult::unsent(outbox, name, note);
    result.message = format!("Not sent. Delete {file} if it is outdated{hint}.");
    result.exit = exit;
    result
}

fn print_results(output: Output, results: &[SendResult]) -> CliResult {
    output.print_result("tally.outbox-sent/v1", &SentJson { sent: results }, || {
        let line = |result: &SendResult| format!("{}  {}", result.state, result.outbox_name);
        results.iter().map(line).joined("\n")
    })
}

const EXITS_BY_URGENCY: [Exit; 4] = [
    Exit::NoAnswer,
    Exit::Refused,
    Exit::Conflict,
    Exit::Interrupted,
];

impl ExportOutbox {
    fn run(self, output: Output) -> CliResult {
        let outbox = self.outbox.open()?;
        file_io::make_folder(&self.folder)?;
        let mut copied_files = Vec::new();
        for entry in find_entries(&outbox, &self.prefix)? {
            let (note, receipt) = outbox.file_names(&entry);
            for name in std::iter::once(note).chain(receipt) {
                let target = self.folder.join(&name);
                let bytes = file_io::read(&outbox.disk().path().join(name))?;
                // An earlier copy has the same or an older answer, so it may be overwritten.
                whole::replace(&target, &bytes, Access::Owner).or_unwritable(&target)?;
                copied_files.push(target.display().to_string());
            }
        }
        output.print_files(&copied_files)
    }
}
