//! `tally drill`: plays the chairs of a night against a rehearsal, and scores the system and headquarters.

mod plan;
mod run;
mod score;

use admin::auditor::log::verify::{verify_and_read, verify_failure};
use clap::Subcommand;
use ledger::View;
use receipt::{ElectionKind, Fingerprint};
use rehearsal::VerifiedLog;

pub(super) use self::plan::write_plan;
pub(super) use self::score::ScoreDrill;
use crate::cli::auditor::log::source::progress;
use crate::cli::auditor::log::verify::LogSource;
use crate::cli::shared::{
    BundleFlags, CliError, CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag, trust,
};

/// Practise a whole night on a rehearsal cluster, with planted mistakes and a score.
#[derive(Debug, Subcommand)]
#[command(after_help = "\
The drill plays the chairs, and your volunteers work at headquarters. It refuses a live election.
To try it on this computer alone, run `tally rehearse --drill`.

Examples:
  tally drill plan --chairs sealed/chairs --players players.csv --minutes 60 --out plan
  tally drill run plan
  tally drill score plan")]
pub(crate) enum DrillCommand {
    Plan(Box<plan::PlanDrill>),
    Run(run::RunDrill),
    Score(ScoreDrill),
}

impl DrillCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            Self::Plan(plan) => plan.run(output),
            Self::Run(run) => run.run(output),
            Self::Score(score) => score.run(output),
        }
    }
}

/// The fingerprint of the saved bundle, which must be that of a rehearsal. This connects to no node.
fn expect_rehearsal(trust: &BundleFlags) -> CliResult<Fingerprint> {
    let election = trust::open_bundle(trust)?.election;
    if election.kind() == ElectionKind::Live {
        return Err(CliError::usage(format!(
            "`{}` is a live election; no node was contacted",
            election.id()
        ))
        .why("a drill sends invented reports, which would count")
        .advise("source the `tally.env` of a rehearsal, or run `tally rehearse --drill`"));
    }
    Ok(Fingerprint::of(*election.genesis()))
}

pub(super) const fn node_source(remote: NetworkAndBundleFlags, reader: ReadKeyFlag) -> LogSource {
    LogSource {
        from: None,
        remote,
        reader,
    }
}

/// Verifies the log as `tally log verify` does, and lets `inspect` look at it.
pub(super) async fn read_log<R>(
    output: Output,
    source: &LogSource,
    inspect: impl FnOnce(&VerifiedLog<'_>) -> CliResult<R>,
) -> CliResult<R> {
    let (folder, bundle, election) = &source.open(output).await?;
    let progress = progress(output, "verifying", election);
    verify_and_read(folder, bundle, election, |_, state| {
        drop(progress);
        inspect(&VerifiedLog {
            folder,
            bundle,
            election,
            view: View::new(state),
        })
    })
    .map_err(|error| verify_failure(folder.path(), &error))?
}
