//! `tally import`: replays the published releases as signed notes, in memory or on a cluster.

use std::collections::BTreeMap;
use std::path::PathBuf;

use caucus::{ElectionId, ElectionRules, ResultRow, SheetRules};
use clap::Args;
use cluster_client::Client;
use cluster_client::random::SeededRandom;
use receipt::{Bundle, ElectionKind, Leaf};
use rehearsal::{ReplaySender, ReplayedNote, results_of_log};
use serde::Serialize;
use setup::{NodePlan, Plan};
use spreadsheet::past_results::{Equivalents, RosterFiles, Series};
use tlog::{Origin, UnixSeconds};

use super::results::contest_totals;
use crate::cli::block_on;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, Joined, NetworkFlags, OrFail, OutboxFolder, Output,
    Progress, RetryFlag, send, table, trust, warn,
};
use crate::replay::{self, Keys, Replayer, Standings};

/// The time in an election that is made for a replay in memory: the evening of 3 February 2020.
const CAUCUS_START: u64 = 1_580_776_200;

/// Replay a past night's releases. For a list of precincts use `tally election import`.
#[derive(Debug, Args)]
#[command(after_help = "\
Each release adds precincts; the command compares the results after it with the published ones. The
generated release at the end has every act that can change a figure, in an order that --seed
determines:
corrections, rivals, reviews, voids, recanvass and recount, keys, the roster, publication and the
close.

Examples:
  tally import iowa2020 --offline
  tally election new --development night --releases iowa2020
  tally import iowa2020 --election night")]
pub(crate) struct ReplayReleases {
    /// The folder with precincts.csv, counties.csv and snapshots/.
    folder: PathBuf,
    /// Apply the notes in memory; no cluster is needed.
    #[arg(long, required_unless_present = "election")]
    offline: bool,
    /// The folder of a development election with this roster. Its keys sign, and its cluster gets the notes.
    #[arg(long, value_name = "NIGHT", conflicts_with = "offline")]
    election: Option<PathBuf>,
    /// The seed for the generated release.
    #[arg(long, value_name = "NUMBER", default_value_t = 2020)]
    seed: u64,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    outbox: OutboxFolder,
}

#[derive(Serialize)]
struct ReplayReport {
    #[serde(skip_serializing_if = "Option::is_none")]
    cluster: Option<SendSummary>,
    generated: GeneratedRelease,
    releases: Vec<PublishedRelease>,
}

#[derive(Serialize)]
struct PublishedRelease {
    added: usize,
    changed: usize,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    differences: Vec<String>,
    equal_to_published: bool,
    release: String,
    #[serde(flatten)]
    state: ReplayState,
}

#[derive(Serialize)]
struct GeneratedRelease {
    acts: Vec<GeneratedAct>,
    /// Whether the results equal those that are recomputed from the leaves.
    equal_to_recomputed: bool,
    #[serde(flatten)]
    state: ReplayState,
}

#[derive(Serialize)]
struct GeneratedAct {
    outcome: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<String>,
    what: &'static str,
}

/// The results after a release, by group.
#[derive(Default, Serialize)]
struct ReplayState {
    final_alignment: BTreeMap<String, u64>,
    first_alignment: BTreeMap<String, u64>,
    sde: BTreeMap<String, String>,
    #[serde(flatten)]
    standings: Standings,
    #[serde(skip)]
    totals: Vec<ResultRow>,
}

/// The outcome of sending the same notes to a cluster.
#[derive(Clone, Copy, Serialize)]
struct SendSummary {
    equal_to_memory: bool,
    receipts: usize,
}

impl ReplayReleases {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let rules = ElectionRules::iowa_2020_published();
        let unreadable = "the releases cannot be read";
        let roster_files =
            RosterFiles::read(&self.folder, &rules).or_fail(Exit::Usage, unreadable)?;
        let series =
            Series::read(&self.folder, &roster_files, &rules).or_fail(Exit::Usage, unreadable)?;
        let steps = series.steps.iter();
        let skipped_rows = steps.filter_map(|step| step.snapshot.skipped_lines.as_ref());
        for skipped in roster_files.skipped_lines.iter().chain(skipped_rows) {
            warn(skipped);
        }
        let (series, skipped_releases) = series.only_with_equivalents();
        for release in skipped_releases {
            warn(&format!(
                "`{release}` was skipped: it has no state delegate equivalents, so its sheets cannot be made"
            ));
        }
        let (keys, bundle) = self.keys(&roster_files, &rules)?;
        let time = genesis_time(&bundle);
        let mut replayer = Replayer::open(&keys, &bundle, self.seed, time)?;
        let mut report = self.replay_all(output, &mut replayer, &series, &roster_files, &rules)?;
        if let Some(folder) = &self.election {
            let act_count = report.generated.acts.len();
            report.cluster = Some(block_on(self.send(output, folder, &replayer, act_count))?);
        }
        output.print_result("tally.import/v1", &report, || report.to_text(&rules))?;
        let is_equal = report.releases.iter().all(|it| it.equal_to_published)
            && report.generated.equal_to_recomputed
            && report.cluster.is_none_or(|it| it.equal_to_memory);
        Ok(Exit::Invalid.or_done_if(is_equal))
    }

    /// The election's keys and bundle: from its folder, or made here.
    fn keys(&self, roster_files: &RosterFiles, rules: &ElectionRules) -> CliResult<(Keys, Bundle)> {
        let Some(folder) = &self.election else {
            let mut random = SeededRandom::new(self.seed);
            let now = UnixSeconds::new(CAUCUS_START);
            let election = setup::make(plan(roster_files, rules)?, &mut random, now);
            let election = election.or_fail(Exit::Usage, "cannot create this election")?;
            let bundle = election.bundle.clone();
            return Ok((Keys::from(election), bundle));
        };
        let verified_election = trust::open_at(&folder.join("bundle"), None)?;
        let keys = Keys::read(folder, &verified_election.election, &roster_files.roster)
            .or_fail(Exit::Usage, "the election's keys cannot be read")
            .advise("make it with `tally election new --development NIGHT --releases DIR`")?;
        Ok((keys, verified_election.bundle))
    }

    /// Replays the published releases, then the generated one.
    fn replay_all(
        &self,
        output: Output,
        replayer: &mut Replayer<'_>,
        series: &Series,
        roster_files: &RosterFiles,
        rules: &SheetRules,
    ) -> Result<ReplayReport, replay::Error> {
        let mut releases = Vec::new();
        for step in &series.steps {
            let differences = replay::replay_release(replayer, rules, &roster_files.roster, step)?;
            let release = step.snapshot.name.clone();
            let added = step.added_units.len();
            output.say(&format!("{release}: {added} precincts"));
            releases.push(PublishedRelease {
                added,
                changed: step.changed_units.len(),
                equal_to_published: differences.is_empty(),
                differences,
                release,
                state: ReplayState::of(replayer, rules)?,
            });
        }
        let report_count = replayer.notes().len();
        replay::record_generated_release(replayer, &roster_files.roster, self.seed)?;
        let acts = replayer.notes().iter().skip(report_count);
        let acts = acts.map(|note| GeneratedAct {
            outcome: note.outcome.name(),
            unit: note.unit.as_ref().map(ToString::to_string),
            what: note.description,
        });
        Ok(ReplayReport {
            cluster: None,
            generated: GeneratedRelease {
                acts: acts.collect(),
                equal_to_recomputed: replayer.results()? == replayer.recomputed_results()?,
                state: ReplayState::of(replayer, rules)?,
            },
            releases,
        })
    }

    /// Sends the notes that were applied in memory, and compares the cluster's results with those in memory.
    async fn send(
        &self,
        output: Output,
        folder: &std::path::Path,
        replayer: &Replayer<'_>,
        act_count: usize,
    ) -> CliResult<SendSummary> {
        let notes = replayer.notes().iter().map(|applied| ReplayedNote {
            description: applied.description,
            note: &applied.note,
        });
        let notes: Vec<_> = notes.collect();
        let (reports, acts) = notes.split_at(notes.len().saturating_sub(act_count));
        let outbox = self.outbox.open()?;
        let verified_election = trust::open_at(&folder.join("bundle"), None)?;
        let connections = self.network.connect()?;
        let client = Client::new(connections.clone(), verified_election.election)
            .with_schedule(self.retry.schedule());
        let sender = ReplaySender {
            client: &client,
            outbox: &outbox,
            save: send::save,
        };
        output.say(&format!("sending {} reports and acts", notes.len()));
        let progress = Progress::start(output, "sending", notes.len(), "reports and acts");
        sender
            .send_all(reports, acts, |count| progress.set_done(count))
            .await?;
        drop(progress);
        let _progress = Progress::start(output, "verifying", notes.len(), "reports and acts");
        let cluster_results = results_of_log(&connections, &verified_election.bundle).await?;
        Ok(SendSummary {
            equal_to_memory: cluster_results == replayer.results()?,
            receipts: notes.len(),
        })
    }
}

/// The plan of an election with the releases' roster. It is never written to disk.
fn plan(roster_files: &RosterFiles, rules: &ElectionRules) -> CliResult<Plan> {
    let failure = || CliError::new(Exit::Failed, "cannot plan the election");
    Ok(Plan {
        election: ElectionId::parse("import").map_err(|_| failure())?,
        origin: Origin::parse_election("tally.example/import").map_err(|_| failure())?,
        kind: ElectionKind::Rehearsal,
        roster: roster_files.roster.clone(),
        rules: rules.clone(),
        nodes: NodePlan::on_loopback(3, 7100).ok_or_else(failure)?,
        opens: UnixSeconds::new(CAUCUS_START),
        closes: UnixSeconds::new(CAUCUS_START.saturating_add(6 * 60 * 60)),
        vouchers_per_unit: 1,
        witnesses: Vec::new(),
    })
}

/// The time in every note. It is fixed so that a second import signs the same notes.
fn genesis_time(bundle: &Bundle) -> UnixSeconds {
    let genesis = bundle.manifests.first();
    genesis
        .and_then(|manifest| Leaf::parse(&manifest.note).ok())
        .and_then(|leaf| leaf.header().map(|header| header.time))
        .unwrap_or(UnixSeconds::new(CAUCUS_START))
}

impl From<replay::Error> for CliError {
    fn from(error: replay::Error) -> CliError {
        CliError::new(Exit::Failed, "the replay failed").caused_by(&error)
    }
}

impl ReplayState {
    fn of(replayer: &Replayer<'_>, rules: &SheetRules) -> Result<Self, replay::Error> {
        let mut state = Self {
            standings: replayer.standings()?,
            totals: replayer.results()?.map_or_default(|it| it.statewide),
            ..Self::default()
        };
        for row in &state.totals {
            let Some((group, award)) = row.group.as_ref().zip(rules.award()) else {
                continue;
            };
            let first = row.sum_of(rules, &award.inputs().first);
            let last = row.sum_of(rules, &award.inputs().last);
            state.first_alignment.insert(group.to_string(), first);
            state.final_alignment.insert(group.to_string(), last);
            state.sde.insert(group.to_string(), row.sde.decimal(4));
        }
        Ok(state)
    }

    fn row(&self, release: &str, added: usize, is_equal: bool) -> [String; 7] {
        [
            release.to_owned(),
            added.to_string(),
            self.standings.silent.to_string(),
            self.standings.received.to_string(),
            self.standings.verified.to_string(),
            self.standings.held.to_string(),
            if is_equal { "equal" } else { "DIFFERENT" }.to_owned(),
        ]
    }
}

impl ReplayReport {
    fn to_text(&self, rules: &SheetRules) -> String {
        let header = "release,added,not reported,reported once,confirmed,under review,totals";
        let state = &self.generated.state;
        let releases = self.releases.iter();
        let rows = releases.map(|it| it.state.row(&it.release, it.added, it.equal_to_published));
        let last_row = state.row("generated", 0, self.generated.equal_to_recomputed);
        let acts = self.generated.acts.iter().map(|act| {
            let unit = act.unit.as_deref().unwrap_or("the election");
            format!("  {:<30} {:<18} {unit}", act.what, act.outcome)
        });
        let reasons = state.standings.held_for.iter();
        let reasons = reasons.map(|(code, units)| format!("  {code:<30} {units}"));
        let reasons = reasons.joined("\n");
        let totals = &state.totals;
        let mut sections = vec![
            table(header.split(','), rows.chain([last_row])),
            format!("the generated release\n{}", acts.joined("\n")),
            format!("under review at the end because of\n{reasons}"),
            contest_totals(rules, totals, Equivalents::Present),
        ];
        let differences = self.releases.iter().flat_map(|it| &it.differences);
        let differences: Vec<&str> = differences.map(String::as_str).collect();
        if !differences.is_empty() {
            sections.push(format!("different\n  {}", differences.join("\n  ")));
        }
        sections.extend(self.cluster.map(|summary| {
            let receipts = summary.receipts;
            let totals = if summary.equal_to_memory {
                "the same totals as in memory"
            } else {
                "OTHER totals than in memory"
            };
            format!(
                "{receipts} reports and acts have their receipts; the cluster's log has {totals}"
            )
        }));
        sections.join("\n\n")
    }
}
