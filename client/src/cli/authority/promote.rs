//! `tally election promote`: creates the live election from a rehearsal, and lists what must be handed out again.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use caucus::ElectionId;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::SystemRandom;
use receipt::leaf::Role;
use receipt::{ElectionKind, Version};
use serde::{Deserialize, Serialize};
use setup::NodePlan;
use tlog::Origin;

use super::embargo::{self, FirstResultsFlag, OpeningTime};
use super::safeguards::ProtectionOptions;
use crate::cli::shared::time::{WrittenTime, hours_in_words};
use crate::cli::shared::zone_flag::ZoneFlag;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, OrFail, Output, Progress, Rows, container, file_io, trust,
    warn,
};

/// Create the live election from a rehearsal: the same roster, rules, people and addresses, but new keys.
#[derive(Debug, Args)]
#[command(after_help = "\
It keeps the roster and rules as they were at the end of the rehearsal, people by name and role,
and the nodes' addresses. The genesis, the log's name, every key and every voucher are new; if any
would be the same, nothing is written. The command prints a list of everything that must be handed
out again. The live election gets an embargo and the safeguards, and not the rehearsal's time for
the first results.

All secret keys are made on this machine and written unencrypted, as with --development. Never use
it for a night that counts. For that, run `tally election setup` on the rehearsal's folder.

Example:
  tally election promote rehearsal --election caucus-2028-ia --origin tally.example/caucus-2028-ia \\
      --opens '2028-01-31 7pm' --closes '2028-02-01 1am' --time-zone America/Chicago --out live")]
pub(crate) struct PromoteRehearsal {
    /// The rehearsal's folder, as `tally election new` wrote it.
    rehearsal: PathBuf,
    /// The folder to write to; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// The live election's name.
    #[arg(long, value_name = "NAME")]
    election: ElectionId,
    /// The live log's name.
    #[arg(long, value_parser = super::parse_origin)]
    origin: Origin,
    /// When the caucuses begin, such as "2028-01-31 7pm", in --time-zone or else this machine's zone.
    #[arg(long, value_name = "TIME")]
    opens: WrittenTime,
    /// When the caucuses end.
    #[arg(long, value_name = "TIME")]
    closes: WrittenTime,
    #[command(flatten)]
    zone_flag: ZoneFlag,
    /// The number of paper vouchers for each precinct.
    #[arg(long, value_name = "NUMBER", default_value_t = 3)]
    vouchers: u8,
    #[command(flatten)]
    first_results: FirstResultsFlag,
    #[command(flatten)]
    protections: ProtectionOptions,
}

#[derive(Deserialize)]
struct Addresses {
    api: Listener,
    peers: Listener,
    operations: Listener,
}

#[derive(Deserialize)]
struct Listener {
    listen: SocketAddr,
}

#[derive(Serialize)]
struct PromotedJson<'a> {
    election: &'a str,
    kind: String,
    fingerprint: String,
    rehearsal: &'a str,
    folder: Option<&'a str>,
    hand_out: Vec<String>,
}

impl PromoteRehearsal {
    pub(crate) fn run(self, output: Output) -> CliResult {
        container::expect_persistent(&self.out)?;
        let verified_election = trust::open_at(&self.rehearsal.join("bundle"), None)?;
        let rehearsal = &verified_election.election;
        if rehearsal.kind() == ElectionKind::Live {
            return Err(CliError::usage("this election is live already")
                .advise("give the folder of a rehearsal"));
        }
        let latest = rehearsal.latest_version();
        let plan = self.live_plan(output, latest)?;
        embargo::check_ends_after_opening(&plan.rules, plan.opens)?;
        let names = setup::person_names(latest.manifest());
        let now = SystemClock::start().unix();
        let progress = Progress::for_precincts(output, "making the keys of", &plan.roster);
        let live_election = setup::make_with_people(plan, &names, &mut SystemRandom, now)?;
        let reused_names = setup::shared_with_rehearsal(rehearsal.versions(), &live_election);
        if !reused_names.is_empty() {
            let what = "the live election would share names or keys with the rehearsal; nothing was written";
            let failure = CliError::usage(what).why_each(reused_names);
            return Err(failure.advise("give other names with --election and --origin"));
        }
        let calendar = self.zone_flag.day_and_zone(live_election.plan.opens);
        setup::write(&live_election, &self.out, calendar, now)?;
        drop(progress);
        warn(&format!(
            "every secret key of this live election is in `{}`, unencrypted; anybody with a copy can sign as any \
             chair, publisher or node. For a night that counts, run `tally election setup` instead",
            self.out.display()
        ));
        let result = PromotedJson {
            election: live_election.plan.election.as_str(),
            kind: live_election.plan.kind.to_string(),
            fingerprint: live_election.fingerprint.to_string(),
            rehearsal: rehearsal.id().as_str(),
            folder: self.out.to_str(),
            hand_out: handout_list(&live_election),
        };
        let headline = "All keys are new, and those of the rehearsal do not work. Hand out everything on this list.";
        let text = || Rows::of(&result).text_under(headline);
        output.print_result("tally.promoted/v1", &result, text)
    }

    fn live_plan(&self, output: Output, latest: &Version) -> CliResult<setup::Plan> {
        let zone = self.zone_flag.local_zone();
        let opens = self.opens.resolve(&zone)?;
        let closes = self.closes.resolve(&zone)?;
        output.say(&hours_in_words(opens, closes, &self.opens.zone_or(&zone)));
        let opening = OpeningTime::new(Some(opens), zone);
        let rules = latest.rules().clone().with_first_results(None);
        let rules = self.protections.apply(rules);
        Ok(setup::Plan {
            election: self.election.clone(),
            origin: self.origin.clone(),
            kind: ElectionKind::Live,
            roster: latest.roster().clone(),
            rules: self.first_results.apply(rules, &opening)?,
            nodes: node_plans(&self.rehearsal, latest)?,
            opens,
            closes,
            vouchers_per_unit: self.vouchers,
            // The rehearsal's witnesses signed its log; name them again for the live election.
            witnesses: Vec::new(),
        })
    }
}

/// Everything that must be handed out again, because nothing from the rehearsal works.
fn handout_list(live_election: &setup::KeyedElection) -> Vec<String> {
    let mut lines = vec![
        format!("the fingerprint {}, in print", live_election.fingerprint),
        "the bundle, and the certificate ca.crt for clients".to_owned(),
        format!(
            "{} precincts: the cards of chair, spare and secretary, and the vouchers; \
             collect and destroy those of the rehearsal",
            live_election.units.len()
        ),
    ];
    let node_files = "node.toml, both keys, certificates; an empty data directory";
    for node in &live_election.nodes {
        lines.push(format!("node {}: {node_files}", node.id));
    }
    for (role, keys) in &live_election.people {
        let names = keys.iter().map(|key| key.verifier().name().as_str());
        let kind = if *role == Role::Authority {
            "keys of the authority, to offline machines"
        } else {
            "keys"
        };
        lines.push(format!("{role}: {kind}: {}", names.joined(", ")));
    }
    lines
}

/// The rehearsal's nodes with their addresses, numbered from 1.
fn node_plans(folder: &Path, latest: &Version) -> CliResult<Vec<NodePlan>> {
    let plans = (1..).zip(&latest.manifest().nodes).map(|(ordinal, node)| {
        let file = folder.join(format!("nodes/{}/node.toml", node.id));
        let what = format!("`{}` has no addresses", file.display());
        let addresses: Addresses =
            toml::from_str(&file_io::read_text(&file)?).or_fail(Exit::Usage, what)?;
        let listeners = [addresses.api, addresses.peers, addresses.operations];
        NodePlan::numbered('n', ordinal, listeners.map(|listener| listener.listen))
            .ok_or_else(|| CliError::new(Exit::Failed, "a node has no valid number"))
    });
    plans.collect()
}
