//! `tally headquarters forget`: deletes the personal data at headquarters. Two registrars sign.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use admin::desks::DeskClient;
use clap::Args;
use dialoguer::Input;
use headquarters::{DeskRequest, Forget as ForgetRequest};
use receipt::Election;
use serde::Serialize;
use tlog::b64;

use super::{desk_failure, photographs, read_half_signed, sign_or_save};
use crate::cli::shared::output::count_with_noun;
use crate::cli::shared::{
    CliError, CliResult, Exit, Output, Rows, SignerFlags, SigningSession, unanswered_failure, warn,
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

const DEFAULT_PHOTO_FOLDER: &str = "photographs";

/// Delete headquarters' personal data on every node; two registrars sign.
#[derive(Debug, Args)]
#[command(after_help = "\
It deletes the names of people who worked at headquarters, the numbers of callers, the senders of
messages and all photographs: from the nodes' state, snapshots, logs and folders. The public log
is not changed; it has only the hashes of photographs. The cluster refuses while the election is
open (`tally close`) or a dispute has no answer.

Some organisations must keep the photographs of sheets for a year. So the command first offers to
save them. With --yes it saves them into `photographs`, unless you give --discard-photographs.

All cards of headquarters end, and sign nothing any more; key files still do. A node that is down
deletes the data when it is back: see that with --check. At the end the command lists the copies
that people may have made; delete them yourself.

Examples:
  tally headquarters forget --key registrar-1.key --save-photographs records --dry-run
  tally headquarters forget --key registrar-1.key --key registrar-2.key
  tally headquarters forget --key registrar-1.key --sign-only forget.note     # at one machine
  tally headquarters forget --key registrar-2.key --note forget.note          # at another")]
#[command(mut_arg("keys", |keys| keys.required_unless_present("check")))]
pub(crate) struct Forget {
    /// The file that another registrar signed with --sign-only.
    #[arg(long, value_name = "FILE")]
    note: Option<PathBuf>,
    /// Only show which nodes have carried out the last deletion. It signs nothing.
    #[arg(long, conflicts_with = "note")]
    check: bool,
    /// First save the photographs into this folder, by precinct. With --dry-run that is all it does.
    #[arg(long, value_name = "DIR", conflicts_with = "check")]
    save_photographs: Option<PathBuf>,
    /// Delete the photographs without saving them.
    #[arg(long, conflicts_with_all = ["check", "save_photographs"])]
    discard_photographs: bool,
    #[command(flatten)]
    signers: SignerFlags,
}

/// Other places with copies of the data. `tally backup` saves only the public log, which has none of it.
const COPY_LOCATIONS: [&str; 5] = [
    "`private/images` in the folder of `tally election setup`, which is its copy of the photographs",
    "copies of a node's data directory (`data_dir` in node.toml), and of `images/` in it",
    "disk snapshots and machine backups of the nodes",
    "the mailbox that photographs were sent to",
    "the lists of people and chairs, and the `.lists` files of `tally headquarters cards`",
];

impl Forget {
    pub(super) async fn run(self: Box<Self>, output: Output) -> CliResult {
        let desks = self.signers.options.remote.network.desk_client()?;
        let session = self.signers.open_with_locked_keys(output).await?;
        let deletion_count = count_deletions(&desks).await;
        if self.check {
            return match deletion_count? {
                0 => Err(CliError::usage("nothing was deleted so far")),
                deletion_number => print_status(&session, &desks, deletion_number).await,
            };
        }
        let election = &session.election;
        let (request, signatures) = match self.note {
            Some(file) => read_half_signed::<ForgetRequest>(&file, election, |it| &it.genesis)?,
            None => (next_request(deletion_count?, election), Vec::new()),
        };
        check_preconditions(&session, &desks, signatures.len()).await?;
        if !self.discard_photographs {
            offer_to_save(&session, &desks, self.save_photographs).await?;
        }
        // The request's field `time` is the number of the deletion, not a time of day.
        let deletion_number = request.time;
        warn(if deletion_number > 1 {
            "the data was deleted before; this deletes what came since, and ends the cards made since. \
             --check shows the last deletion instead"
        } else {
            "all cards of headquarters end, also those of publishers: afterwards only key files and new cards sign"
        });
        let question = "Permanently delete headquarters' personal data?";
        let next_command =
            |note: &str| format!("tally headquarters forget --note {note} --key FILE");
        let Some(note) = sign_or_save(&session, question, &request, signatures, next_command)?
        else {
            return Ok(Exit::Done);
        };
        let request = DeskRequest::Forget {
            note: String::from_utf8_lossy(note.bytes()).into_owned(),
        };
        let answer = desks.ask(None, &request).await;
        answer.map_err(|error| desk_failure("nothing was deleted", &error))?;
        print_status(&session, &desks, deletion_number).await
    }
}

/// Fails if the nodes would refuse, before anybody types a passphrase. `earlier_signers` have signed elsewhere.
async fn check_preconditions(
    session: &SigningSession,
    desks: &DeskClient,
    earlier_signers: usize,
) -> CliResult<()> {
    let desk_states = desks.desk_of_each_node().await;
    let options = &session.options;
    let refusal_reasons = desk_states.into_iter().map(|state| state.still_open);
    let refusal_reasons: Option<Vec<String>> = refusal_reasons.collect();
    let refusal = CliError::new(Exit::Refused, "nothing was deleted");
    match refusal_reasons.and_then(|mut all| all.pop()) {
        Some(why) if options.dry_run => warn(&format!("the nodes would refuse this now: {why}")),
        Some(why) => return Err(refusal.why(why)),
        None => {}
    }
    let will_send = !options.dry_run && options.sign_only.is_none();
    if will_send && earlier_signers.saturating_add(session.keys.len()) < 2 {
        let advice = "give --key twice, or use --sign-only FILE here and --note FILE there";
        return Err(refusal.why("two registrars must sign this").advise(advice));
    }
    Ok(())
}

async fn offer_to_save(
    session: &SigningSession,
    desks: &DeskClient,
    folder_flag: Option<PathBuf>,
) -> CliResult<()> {
    let output = session.output;
    let options = &session.options;
    let question =
        "Some organisations must keep the photographs of sheets. Save them by precinct first?";
    let folder = match folder_flag {
        Some(folder) => folder,
        None if options.dry_run => return Ok(()),
        None if options.yes => PathBuf::from(DEFAULT_PHOTO_FOLDER),
        None if output.ask_with_default(question, true)? => {
            let prompt = Input::<String>::new().with_prompt("Into which folder");
            let prompt = prompt.default(DEFAULT_PHOTO_FOLDER.to_owned());
            PathBuf::from(prompt.interact_text().map_err(unanswered_failure)?)
        }
        None => return Ok(()),
    };
    let count = photographs::save(session, desks, &folder).await?;
    let count_text = count_with_noun(count, "photograph");
    let folder = folder.display();
    session.explain(&format!(
        "saved {count_text} in `{folder}`, which only you can open; they may show names"
    ));
    Ok(())
}

/// The places that may still have the data, with the machines that are no longer nodes.
fn copy_locations(election: &Election) -> Vec<String> {
    let nodes = &election.latest_version().manifest().nodes;
    let versions = election.versions().iter();
    let old_versions = versions.take_while(|it| it.hash() != election.latest_version().hash());
    let old_nodes = old_versions.flat_map(|it| &it.manifest().nodes);
    let replaced_nodes = old_nodes.filter(|it| !nodes.contains(it));
    let replaced_nodes: BTreeSet<String> = replaced_nodes.map(|node| node.id.to_string()).collect();
    let describe_disk =
        |id| format!("the disk of the replaced machine {id}, which deletes nothing by itself");
    let locations = COPY_LOCATIONS.map(str::to_owned).into_iter();
    let disks = replaced_nodes.iter().map(describe_disk);
    locations.chain(disks).collect()
}

#[derive(Serialize)]
struct ForgottenJson {
    deleted: BTreeSet<String>,
    missing: BTreeSet<String>,
    copies: Vec<String>,
}

/// Waits until every node of the manifest has carried out the deletion with this number, or until `--wait` has passed.
/// Prints which nodes have.
async fn print_status(
    session: &SigningSession,
    desks: &DeskClient,
    deletion_number: u64,
) -> CliResult {
    let nodes = &session.election.latest_version().manifest().nodes;
    let mut missing: BTreeSet<String> = nodes.iter().map(|node| node.id.to_string()).collect();
    let mut deleted = BTreeSet::new();
    let timeout = Duration::from_secs(session.options.retry.wait);
    let start = Instant::now();
    loop {
        let desk_states = desks.desk_of_each_node().await;
        for deletion in desk_states.into_iter().filter_map(|state| state.forgotten) {
            if deletion.is_off_disk && deletion.times >= deletion_number {
                deleted.extend(missing.take(&deletion.node));
            }
        }
        if missing.is_empty() || start.elapsed() > timeout {
            break;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let headline = if missing.is_empty() {
        "Every node has deleted the data. Delete the copies yourself; files of `tally backup` do not contain it."
    } else {
        "The missing nodes delete the data when they run and have caught up; see that with \
             `tally headquarters forget --check`. Delete the copies yourself; files of `tally backup` do not contain it."
    };
    let result = ForgottenJson {
        deleted,
        missing,
        copies: copy_locations(&session.election),
    };
    let text = || Rows::of(&result).text_under(headline);
    let output = session.output;
    output.print_result("tally.headquarters-forgotten/v1", &result, text)
}

async fn count_deletions(desks: &DeskClient) -> CliResult<u64> {
    let desk_states = desks.desk_of_each_node().await;
    if desk_states.is_empty() {
        let advice = "if `desks.networks` limits headquarters to named networks, run the command in one of them";
        return Err(CliError::new(Exit::NoAnswer, "no node answers").advise(advice));
    }
    let deletions = desk_states.into_iter().filter_map(|state| state.forgotten);
    Ok(deletions.map(|it| it.times).max().unwrap_or_default())
}

/// The request with the next number that the nodes expect.
fn next_request(count: u64, election: &Election) -> ForgetRequest {
    ForgetRequest {
        election: election.id().to_string(),
        genesis: b64::encode_hash(election.genesis()),
        time: count.saturating_add(1),
    }
}
