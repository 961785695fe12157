//! The command line of the demo.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};
use testkit::NightKind;

/// Number of units in a quick night.
pub(super) const QUICK_UNITS: u64 = 240;

/// Run a whole caucus night on this machine, with three nodes, signed reports and receipts, and kill the leader in
/// between.
#[derive(Debug, Parser)]
#[command(
    name = "demo",
    after_help = "\
examples:
  ./ops/demo                       a generated night of 1,765 units
  ./ops/demo --json                the same, one line of JSON
  ./ops/demo --kind count          a straw poll of seven candidates instead of Iowa's caucuses
  ./ops/demo --feed DIR            a real night, replayed from public files
  ./ops/demo --keep                leave the cluster running and print how to use it
  ./ops/demo --observe             watch it with Prometheus and Alertmanager, and kill nodes until the pager is called"
)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "flags of a command line, each by itself"
)]
pub struct DemoOptions {
    /// Print one line of JSON instead of the summary
    #[arg(long)]
    pub json: bool,
    /// Run a smaller night, with 240 units
    #[arg(long, conflicts_with = "replay_folder")]
    pub quick: bool,
    /// The kind of results of the generated night
    #[arg(long, value_enum, default_value_t, conflicts_with = "replay_folder")]
    pub kind: Kind,
    /// Replay a real night: Iowa's releases of 2020 (precincts.csv, counties.csv, snapshots/), the states of another
    /// count (votes-STATE.csv, turnout-STATE.csv), or several contests (precincts.csv, contests.csv, votes.csv, turnout.csv)
    #[arg(long = "feed", value_name = "DIR")]
    pub replay_folder: Option<PathBuf>,
    /// Keep the names of 2020 in a generated night, as the tests of the pages expect
    #[arg(long, hide = true)]
    pub real_names: bool,
    /// Use the safeguards of version 1.2.0, with which publishers certify at their desks
    #[arg(long, hide = true)]
    pub older: bool,
    /// Let the second verifier recount the published results, as `./ops/demo` does
    #[arg(long, hide = true)]
    pub recount: bool,
    /// Leave the cluster up, and print its addresses and commands to try
    #[arg(long)]
    pub keep: bool,
    /// Watch the night with Prometheus and Alertmanager; afterwards kill nodes and measure when the alerts arrive
    #[arg(long)]
    pub observe: bool,
    /// Number of nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u64).range(3..=5))]
    pub nodes: u64,
    /// Seed of the night, its keys and ids; the same seed gives the same night
    #[arg(long, default_value_t = 2020)]
    pub seed: u64,
    /// How many chairs report at the same time
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u16).range(1..=512))]
    pub chairs: u16,
}

impl DemoOptions {
    /// Prints progress for people, on standard error. Results go to standard output.
    pub(super) fn print_progress(&self, sentence: &str) {
        if !self.json {
            anstream::eprintln!("{sentence}");
        }
    }
}

/// The kind of results of a generated night.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Delegates, by the rules of Iowa 2020
    #[default]
    #[value(name = "iowa-2020")]
    Iowa2020,
    /// Delegates, by the rules of Nevada 2020, with early votes
    #[value(name = "nevada-2020")]
    Nevada2020,
    /// Votes for seven candidates
    Count,
}

impl From<Kind> for NightKind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Iowa2020 => Self::Iowa2020,
            Kind::Nevada2020 => Self::Nevada2020,
            Kind::Count => Self::Count,
        }
    }
}
