//! The command line of the load generator.

use std::path::PathBuf;
use std::time::Duration;

use clap::Parser;

/// Measure how many reports a second three nodes record and receipt, and how long a receipt takes.
///
/// Three nodes run as processes on this machine and its disk, with their default settings. Clients send signed reports
/// over TLS, each in turn to another node. A report is complete when its receipt has arrived. Every receipt is verified
/// after its measurement; if one is not valid, the run ends with an error.
#[derive(Debug, Parser)]
#[command(
    name = "bench",
    after_help = "\
examples:
  ./ops/bench --real-night --compare-etcd    the main figure: a night between distant nodes whose leader dies
  ./ops/bench                      Tally alone: 1, 16, 64 and 256 clients without pause, then half of that load
  ./ops/bench --compare-etcd       the same loads, in turn with three members of etcd
  ./ops/bench --compare-etcd --json 2>/dev/null
  ./ops/bench --clients 1,64 --seconds 5 --svg latency.svg
  ./ops/bench --clients 64 --half-seconds 600    ten minutes at half load
  ./ops/bench --scale --leaves 100000 --csv growth.csv --svg growth.svg
  ./ops/bench --waits              every command and route of a night, at 1,765 and 17,650 precincts
  ./ops/bench --waits --precincts 40,400 --contests 1 --compare old-programs
  ./ops/bench --waits --steps 'log verify,certify' --compare old-programs
  ./ops/bench --readers 1000       what it costs to show everybody the results
  ./ops/bench --boards 1000        the same in browsers
  ./ops/bench --cache 10000 --seconds 60    the results page behind nginx
  ./ops/bench --idle 60            how often the threads of idle nodes wake
  ./ops/bench --elections 600      how soon a killed leader is replaced, and whether an overloaded machine changes it
  ./ops/bench --elections 600 --raft heartbeat_ms=250,election_min_ms=2000,election_max_ms=3000"
)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct BenchOptions {
    /// Also measure three etcd members in the same run, with values as large as a report
    #[arg(long)]
    pub compare_etcd: bool,
    /// Measure instead a night of 4,100 first reports a minute. A round trip between nodes takes 40 ms, a flush takes
    /// 5 ms, and the leader is killed halfway. Needs root, for network namespaces
    #[arg(long, conflicts_with_all = ["scale", "readers", "boards", "night", "elections", "idle", "cache", "clients", "rounds", "seconds", "svg", "no_safeguards"])]
    pub real_night: bool,
    /// With --real-night: how long the night takes
    #[arg(long, value_name = "S", requires = "real_night", default_value_t = 60, value_parser = clap::value_parser!(u16).range(4..=600))]
    pub night_seconds: u16,
    /// Make the election without safeguards, to see what they cost
    #[arg(long, conflicts_with_all = ["scale", "readers", "boards", "night", "elections", "idle", "cache"])]
    pub no_safeguards: bool,
    /// Measure instead how the figures change as the log grows, at every power of ten from 1,000 leaves
    #[arg(long, conflicts_with_all = ["compare_etcd", "clients", "rounds"])]
    pub scale: bool,
    /// The largest number of leaves; a million take half an hour or more
    #[arg(long, value_name = "N", requires = "scale", default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1_000..=100_000_000))]
    pub leaves: u64,
    /// Measure instead the cost of N readers that follow the results while the units report
    #[arg(long, value_name = "N", conflicts_with_all = ["compare_etcd", "scale", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u16).range(1..=10_000))]
    pub readers: Option<u16>,
    /// Like --readers, but with N results pages in browsers, each with its own connection
    #[arg(long, value_name = "N", conflicts_with_all = ["compare_etcd", "scale", "readers", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u16).range(1..=10_000))]
    pub boards: Option<u16>,
    /// With --boards: N chairs' phones show their receipts, each results page shows a precinct, and ten reports a
    /// second come in
    #[arg(long, value_name = "N", requires = "boards", value_parser = clap::value_parser!(u16).range(1..=10_000))]
    pub phones: Option<u16>,
    /// With --phones: they ask like the pages of this release, which had no story
    #[arg(long, value_name = "RELEASE", requires = "phones", value_parser = ["1.1"])]
    pub phones_of: Option<String>,
    /// Measure instead a night with this many units, of which up to 2,000 report at the same moment
    #[arg(long, value_name = "UNITS", conflicts_with_all = ["compare_etcd", "scale", "readers", "boards", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u32).range(100..=1_000_000))]
    pub night: Option<u32>,
    /// Measure instead how quickly a killed leader is replaced, and whether a running one keeps its place for S seconds
    /// while four threads keep the machine's cores busy
    #[arg(long, value_name = "S", conflicts_with_all = ["compare_etcd", "scale", "readers", "boards", "night", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u16).range(1..=3600))]
    pub elections: Option<u16>,
    /// With --elections: settings of `raft` in every node's configuration
    #[arg(
        long,
        value_name = "NAME=NUMBER",
        value_delimiter = ',',
        requires = "elections"
    )]
    pub raft: Vec<String>,
    /// Measure instead how often the threads of idle nodes wake, for S seconds
    #[arg(long, value_name = "S", conflicts_with_all = ["compare_etcd", "scale", "readers", "boards", "night", "elections", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u16).range(1..=3600))]
    pub idle: Option<u16>,
    /// Measure instead the results page behind nginx, with N connections of wrk, while 50 reports a second come in
    #[arg(long, value_name = "N", conflicts_with_all = ["compare_etcd", "scale", "readers", "boards", "night", "elections", "idle", "clients", "rounds", "svg"], value_parser = clap::value_parser!(u16).range(1..=25_000))]
    pub cache: Option<u16>,
    /// Measure instead the time and the peak memory of every command and route of a rehearsal
    #[arg(long, conflicts_with_all = ["compare_etcd", "real_night", "no_safeguards", "scale", "readers", "boards", "night", "elections", "idle", "cache", "clients", "rounds", "seconds", "svg"])]
    pub waits: bool,
    /// With --waits: the sizes of the election. The last is compared with the first
    #[arg(long, value_name = "N,N", requires = "waits", value_delimiter = ',', default_values_t = [1_765, 17_650], value_parser = clap::value_parser!(u32).range(2..=100_000))]
    pub precincts: Vec<u32>,
    /// With --waits: the numbers of contests
    #[arg(long, value_name = "N,N", requires = "waits", value_delimiter = ',', default_values_t = [1, 20], value_parser = clap::value_parser!(u8).range(1..=30))]
    pub contests: Vec<u8>,
    /// With --waits: also measure `tally`, `tally-node` and `verifier/bin/recount.mjs` of this folder
    #[arg(long, value_name = "DIR", requires = "waits")]
    pub compare: Option<PathBuf>,
    /// With --waits: time only these steps of tests/bench/src/waits/steps.txt, and run only what they need
    #[arg(long, value_name = "NAME", requires = "waits", value_delimiter = ',')]
    pub steps: Vec<String>,
    /// With --waits: stop a command after this time
    #[arg(long, value_name = "S", requires = "waits", default_value_t = 600)]
    pub limit_seconds: u16,
    /// Print one line of JSON on standard output; the table goes to standard error
    #[arg(long)]
    pub json: bool,
    /// How many clients send at the same time; each number is measured separately
    #[arg(
        long,
        value_name = "N,N",
        value_delimiter = ',',
        default_values_t = [1, 16, 64, 256],
        value_parser = clap::value_parser!(u16).range(1..=768)
    )]
    pub clients: Vec<u16>,
    /// How long a measurement takes, after 2 seconds of warm-up
    #[arg(long, value_name = "S", default_value_t = 10, value_parser = clap::value_parser!(u16).range(1..=600))]
    pub seconds: u16,
    /// How long the cluster runs at half of the highest rate at the end [default: as long as a measurement]
    #[arg(long, value_name = "S", value_parser = clap::value_parser!(u16).range(1..=3600))]
    pub half_seconds: Option<u16>,
    /// How often every measurement is repeated [default: 1; 2 with --compare-etcd]
    #[arg(long, value_name = "R", value_parser = clap::value_parser!(u8).range(1..=20))]
    pub rounds: Option<u8>,
    /// Draw the latency over time, or the growth, into this file
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Write the growth as comma-separated values into this file
    #[arg(long, value_name = "FILE", requires = "scale")]
    pub csv: Option<PathBuf>,
    /// Keep the nodes' data in this folder while it runs, instead of next to the programs
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
}

impl BenchOptions {
    /// How often every measurement is repeated.
    pub(super) fn rounds(&self) -> u8 {
        self.rounds.unwrap_or(if self.compare_etcd { 2 } else { 1 })
    }

    /// How long a measurement takes.
    pub(super) fn length(&self) -> Duration {
        Duration::from_secs(self.seconds.into())
    }

    /// How long the cluster runs at half of the highest rate.
    pub(super) fn half_load_length(&self) -> Duration {
        Duration::from_secs(self.half_seconds.unwrap_or(self.seconds).into())
    }

    /// The numbers of clients, sorted and without duplicates.
    pub(super) fn clients(&self) -> Vec<usize> {
        let mut clients: Vec<usize> = self.clients.iter().copied().map(usize::from).collect();
        clients.sort_unstable();
        clients.dedup();
        clients
    }
}
