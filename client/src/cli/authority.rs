//! `tally election`: creates elections, for development or with an offline authority, and fetches and shows their
//! bundles.

pub(super) mod amend;
mod drafts;
pub(crate) mod embargo;
mod guide;
mod immutable_files;
pub(crate) mod import;
pub(crate) mod manifest;
pub(crate) mod plan;
mod promote;
pub(crate) mod safeguards;
mod sheets;
mod signing;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::str::FromStr as _;

use ::import::file_kind::ExpectedFileKind;
use caucus::{ElectionId, ElectionRules, Telephone};
use clap::{Args, Subcommand};
use cluster_client::bundle::{self, FetchError};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::{SeededRandom, SystemRandom};
use cluster_client::shell;
use files::dates::timestamp;
use receipt::leaf::Role;
use receipt::{ElectionKind, Fingerprint, Manifest, NodeLine, Version};
use serde::Serialize;
use setup::{KeyedElection, NodePlan, Plan, WitnessPlan, WrittenPaths, small_roster};
use spreadsheet::past_results::RosterFiles;
use tlog::{Origin, UnixSeconds, b64};

use super::block_on;
use super::shared::{amendments, args, container, file_io, input_files, names, trust};
use crate::cli::shared::contests::ContestsJson;
use crate::cli::shared::time::{WrittenTime, hours_in_words};
use crate::cli::shared::zone_flag::ZoneFlag;
use crate::cli::shared::{
    ActCommand, BundleFlags, CliError, CliResult, Exit, NetworkAndBundleFlags, NetworkFlags,
    OrFail, Output, Progress, Rows, contests, describe,
};

#[derive(Debug, Subcommand)]
pub(crate) enum ElectionCommand {
    Import(Box<import::ImportPrecincts>),
    New(Box<NewElection>),
    Plan(plan::PrintPlan),
    Chairs(drafts::MakeChairKeys),
    Sign(signing::SignManifest),
    Assemble(signing::Assemble),
    Successors(drafts::WriteSuccessors),
    Next(drafts::NextVersion),
    Amend(Box<ActCommand<amend::AmendElection>>),
    Promote(promote::PromoteRehearsal),
    Guide(guide::PrintGuide),
    Sheets(Box<sheets::PrintSheets>),
    Bundle(FetchBundle),
    Fingerprint(ShowFingerprint),
    Show(ShowElection),
}

/// Create an election for development, or the unsigned manifest that an offline authority signs.
#[derive(Debug, Args)]
#[command(after_help = "\
The election gets an embargo, the safeguards and the newest rule level, also if the rule file lacks
their lines.

With --plan no secret key is made. The plan names the files in which everything was decided. The
command writes the unsigned manifest and its files; sign it with `tally election sign`. `tally
election plan --example` prints a plan.

With --development all secret keys are made on this machine and written unencrypted. Use it to try
things out, never for a night that counts. The folder contains:
  manifest.note, roster.txt, rules.txt, roll.txt, policy.*.txt, fingerprint.txt
  bundle/            what anyone needs to verify receipts
  chairs/UNIT.key    the chair's key; beside it UNIT.b.key, UNIT.s.key and UNIT.vouchers
  keys/ROLE/         authority, admin, observer, operator, publisher, reader, registrar, reviewer
  nodes/ID/          node.toml with keys and certificates: tally-node --config nodes/n1/node.toml
  tally.env          addresses, bundle, fingerprint, ca and outbox, for a shell to source

Examples:
  tally election new --development night
  tally election new --development night --nodes 5 --units 400
  tally election new --development night --roster roster.txt --rules rules.txt
  tally election new --development night --releases iowa2020
  tally election new --plan election.toml --out ceremony")]
pub(crate) struct NewElection {
    /// The folder to write to; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR", required_unless_present = "plan")]
    development: Option<PathBuf>,
    /// The plan of an election whose keys are made elsewhere; the authority signs its manifest.
    #[arg(
        long,
        value_name = "FILE",
        requires = "out",
        conflicts_with_all = ["development", "seed", "live", "listed", "roster", "releases", "rules", "telephone", "first_results", "opens", "closes", "time_zone"]
    )]
    plan: Option<PathBuf>,
    /// The folder for the unsigned manifest and its files; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR", requires = "plan")]
    out: Option<PathBuf>,
    /// The election's name; every signed report contains it.
    #[arg(long, value_name = "NAME", default_value = "caucus-desk")]
    election: ElectionId,
    /// The log's name [default: tally.example/<election>].
    #[arg(long, value_parser = parse_origin)]
    origin: Option<Origin>,
    /// Create the live election. Without this flag it is a rehearsal, and everything says REHEARSAL.
    #[arg(long)]
    live: bool,
    /// How many nodes: 3 survive the loss of one, 5 the loss of two.
    #[arg(long, value_name = "NUMBER", default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=9))]
    nodes: u16,
    /// The first node's first port. Each node takes three ports; the next node's ports are ten higher.
    #[arg(long, value_name = "PORT", default_value_t = 7100)]
    base_port: u16,
    /// A node's addresses for clients, peers and operations. Repeat it for each node, instead of --nodes.
    #[arg(long = "node", value_name = "IP:PORT,IP:PORT,IP:PORT", value_parser = parse_addresses)]
    listed: Vec<[SocketAddr; 3]>,
    /// The number of precincts in the generated roster.
    #[arg(long, value_name = "NUMBER", default_value_t = 24, value_parser = clap::value_parser!(u32).range(1..=9999))]
    units: u32,
    /// A roster file, instead of a generated roster; `tally election import` makes one from a list of precincts.
    #[arg(long, value_name = "FILE", conflicts_with = "units")]
    roster: Option<PathBuf>,
    /// Published releases, instead of a generated roster: their precincts, and the candidates that they report.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["units", "roster"])]
    releases: Option<PathBuf>,
    /// A rule file [default: the Iowa rules of 2020 with twelve candidates].
    #[arg(long, value_name = "FILE")]
    rules: Option<PathBuf>,
    /// Add no line to the rule file, to rehearse an election of an earlier release.
    #[arg(long, requires = "rules", conflicts_with_all = ["live", "plan", "embargo", "no_embargo", "safeguards", "no_safeguards"])]
    exact_rules: bool,
    /// The telephone number of headquarters for chairs, instead of the one in the rule file.
    #[arg(long, value_name = "NUMBER", value_parser = args::parse_telephone)]
    telephone: Option<Telephone>,
    #[command(flatten)]
    first_results: embargo::FirstResultsFlag,
    #[command(flatten)]
    protections: safeguards::ProtectionOptions,
    /// An outside witness: the manifest names it, and the nodes ask it to cosign. Repeat it for each.
    #[arg(long = "witness", value_name = "ID URL VKEY", value_parser = parse_witness)]
    witnesses: Vec<WitnessPlan>,
    /// The number of paper vouchers for each precinct.
    #[arg(long, value_name = "NUMBER", default_value_t = 3)]
    vouchers: u8,
    /// When the caucuses begin, such as "2028-01-31 7pm", in --time-zone or else this machine's zone [default: now].
    #[arg(long, value_name = "TIME")]
    opens: Option<WrittenTime>,
    /// When the caucuses end [default: six hours later].
    #[arg(long, value_name = "TIME")]
    closes: Option<WrittenTime>,
    #[command(flatten)]
    zone_flag: ZoneFlag,
    /// Derive all keys from this number and --opens, the same each time. Anyone who knows both has every key.
    #[arg(long, value_name = "NUMBER", requires = "opens")]
    seed: Option<u64>,
}

/// Fetch the election's bundle from a node, check it against the fingerprint, and save it.
#[derive(Debug, Args)]
#[command(after_help = "\
The bundle contains every version of the manifest and the files they name: roster, rules, roll and
policies. With it you can verify receipts without a network.

Example:
  tally election bundle caucus-bundle --fingerprint CODE")]
pub(crate) struct FetchBundle {
    /// The folder to write to.
    folder: PathBuf,
    /// Read the bundle from this folder instead of a node.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    /// The election's fingerprint as published.
    #[arg(long, env = "TALLY_FINGERPRINT", value_name = "CODE", value_parser = Fingerprint::parse)]
    fingerprint: Fingerprint,
    #[command(flatten)]
    network: NetworkFlags,
}

/// Print the fingerprint of a bundle, to be compared with the published one.
#[derive(Debug, Args)]
pub(crate) struct ShowFingerprint {
    #[command(flatten)]
    trust: BundleFlags,
}

/// Show an election's manifest.
#[derive(Debug, Args)]
pub(crate) struct ShowElection {
    /// Also list every precinct.
    #[arg(long)]
    units: bool,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
}

impl ElectionCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            ElectionCommand::Import(import) => import.run(output),
            ElectionCommand::New(new) => new.run(output),
            ElectionCommand::Plan(plan) => plan.run(),
            ElectionCommand::Chairs(chairs) => chairs.run(output),
            ElectionCommand::Sign(sign) => sign.run(output),
            ElectionCommand::Assemble(assemble) => assemble.run(output),
            ElectionCommand::Successors(successors) => successors.run(output),
            ElectionCommand::Next(next) => next.run(output),
            ElectionCommand::Amend(amend) => amend.run(output),
            ElectionCommand::Promote(promote) => promote.run(output),
            ElectionCommand::Guide(guide) => guide.run(output),
            ElectionCommand::Sheets(sheets) => sheets.run(output),
            ElectionCommand::Bundle(bundle) => block_on(bundle.run(output)),
            ElectionCommand::Fingerprint(fingerprint) => fingerprint.run(output),
            ElectionCommand::Show(show) => show.run(output),
        }
    }
}

impl NewElection {
    fn run(self, output: Output) -> CliResult {
        if let (Some(plan), Some(out)) = (&self.plan, &self.out) {
            return drafts::write_first_version(output, plan, self.protections, out);
        }
        let Some(development) = &self.development else {
            return Err(CliError::usage("no folder for the election was given")
                .advise("give --development DIR, or --plan FILE with --out DIR"));
        };
        if self.live {
            container::expect_persistent(development)?;
        }
        let now = SystemClock::start().unix();
        let zone = self.zone_flag.local_zone();
        let opens = self.opens.as_ref();
        let opens = opens.map_or(Ok(now), |time| time.resolve(&zone))?;
        let plan = self.development_plan(opens)?;
        if let Some(time) = self.opens.as_ref().or(self.closes.as_ref()) {
            output.say(&hours_in_words(opens, plan.closes, &time.zone_or(&zone)));
        }
        if let Some(file) = &self.roster {
            file_io::say_if_normalised(output, file, &plan.roster.to_string())?;
        }
        if let Some(file) = &self.rules {
            file_io::say_if_normalised(output, file, &input_files::read_rules(file)?.to_string())?;
        }
        let progress = Progress::for_precincts(output, "making the keys of", &plan.roster);
        // With a seed the output depends on the command line alone, so --opens replaces the clock.
        let election = match self.seed {
            Some(seed) => setup::make(plan, &mut SeededRandom::new(seed), opens),
            None => setup::make(plan, &mut SystemRandom, now),
        };
        let election = election.or_fail(Exit::Usage, "cannot create this election")?;
        let calendar = self.zone_flag.day_and_zone(election.plan.opens);
        let written = setup::write(&election, development, calendar, now)?;
        drop(progress);
        print_result(output, &election, &written)
    }

    fn development_plan(&self, opens: UnixSeconds) -> CliResult<Plan> {
        const SIX_HOURS: u64 = 6 * 60 * 60;
        let usage_error = |what: &str, why: String| CliError::usage(what).why(why);
        let mut rules = match &self.rules {
            Some(file) => input_files::read_rules(file)?,
            None if self.releases.is_some() => ElectionRules::iowa_2020_published(),
            None => ElectionRules::iowa_2020(),
        };
        if let Some(telephone) = &self.telephone {
            rules = rules.with_telephone(telephone.clone());
        }
        let opening = embargo::OpeningTime::new(Some(opens), self.zone_flag.local_zone());
        if !self.exact_rules {
            rules = self.protections.apply(rules);
        }
        let rules = self.first_results.apply(rules, &opening)?;
        let roster = match (&self.releases, &self.roster) {
            (Some(folder), _) => {
                let roster_files = RosterFiles::read(folder, &rules)
                    .or_fail(Exit::Usage, "the releases cannot be read")
                    .map_err(|failure| ExpectedFileKind::Releases.wrong_kind_or(folder, failure))?;
                names::parse_roster(&roster_files.roster.to_string()).map_err(|error| {
                    usage_error("the releases have a name that cannot be used", error.what)
                })?
            }
            (None, Some(file)) => input_files::read_roster(file)?,
            (None, None) => small_roster(self.units, &rules)
                .map_err(|error| usage_error("cannot generate a roster", error))?,
        };
        let name = self.election.as_str().to_ascii_lowercase();
        let origin = match &self.origin {
            Some(origin) => origin.clone(),
            None => parse_origin(&format!("tally.example/{name}")).map_err(|why| {
                usage_error("the election's name cannot be used as the log's name", why)
            })?,
        };
        Ok(Plan {
            election: self.election.clone(),
            origin,
            kind: if self.live {
                ElectionKind::Live
            } else {
                ElectionKind::Rehearsal
            },
            roster,
            rules,
            nodes: self.node_plans()?,
            opens,
            closes: match &self.closes {
                Some(time) => time.resolve(&self.zone_flag.local_zone())?,
                None => UnixSeconds::new(opens.get().saturating_add(SIX_HOURS)),
            },
            vouchers_per_unit: self.vouchers,
            witnesses: self.witnesses.clone(),
        })
    }

    fn node_plans(&self) -> CliResult<Vec<NodePlan>> {
        let ports_too_high = || {
            CliError::usage("the nodes' ports are too high")
                .advise("give a lower --base-port, at most 65000")
        };
        if self.listed.is_empty() {
            return NodePlan::on_loopback(self.nodes, self.base_port).ok_or_else(ports_too_high);
        }
        let plan = |(ordinal, addresses): (u64, &[SocketAddr; 3])| {
            NodePlan::numbered('n', ordinal, *addresses).ok_or_else(ports_too_high)
        };
        (1..).zip(&self.listed).map(plan).collect()
    }
}

#[derive(Serialize)]
struct NewElectionJson<'a> {
    election: &'a str,
    kind: String,
    fingerprint: String,
    genesis: String,
    units: usize,
    folder: Option<&'a str>,
    nodes: Vec<String>,
    node_configs: Option<Vec<&'a str>>,
}

fn print_result(output: Output, keyed: &KeyedElection, written: &WrittenPaths) -> CliResult {
    let folder = written.folder.display();
    let plan = &keyed.plan;
    let nodes = plan.nodes.iter().map(|node| node.api_address.to_string());
    let result = NewElectionJson {
        election: plan.election.as_str(),
        kind: plan.kind.to_string(),
        fingerprint: keyed.fingerprint.to_string(),
        genesis: b64::encode_hash(&keyed.genesis),
        units: keyed.units.len(),
        folder: written.folder.to_str(),
        nodes: nodes.collect(),
        node_configs: written.node_configs.iter().map(|it| it.to_str()).collect(),
    };
    output.print_result("tally.election/v1", &result, || {
        let Plan { election, kind, .. } = plan;
        let precincts = caucus::count_with_noun(plan.roster.real_units().count(), "precinct");
        let nodes = plan.nodes.len();
        let fingerprint = &keyed.fingerprint;
        format!("{election} ({kind}), {precincts}, {nodes} nodes\nfingerprint {fingerprint}")
    })?;
    output.say(&format!(
        "written to {folder}\nnext:\n  start each node:  tally-node --config {}\n  \
         then:             . {} && tally cluster init --key {}",
        shell::quote_path(format!("{folder}/nodes/n1/node.toml")),
        shell::quote_path(format!("{folder}/tally.env")),
        shell::quote_path(format!("{folder}/keys/admin/admin-1.key")),
    ));
    if plan.rules.has_embargo() {
        let key = shell::quote_path(format!("{folder}/keys/reader/reader-1.key"));
        let hint = format!("  to read unpublished figures: export TALLY_READ_KEY={key}");
        output.say(&hint);
    }
    Ok(Exit::Done)
}

impl FetchBundle {
    async fn run(self, output: Output) -> CliResult {
        let flags = BundleFlags {
            bundle: Some(self.folder.clone()),
            fingerprint: Some(self.fingerprint),
        };
        flags.warn_if_short_fingerprint(output);
        let bundle = if let Some(folder) = &self.from {
            trust::open_at(folder, Some(self.fingerprint))?.bundle
        } else {
            let connections = self.network.connect()?;
            let answer = bundle::fetch(&connections, self.fingerprint).await;
            answer.map_err(|error| fetch_failure(&error))?.0
        };
        bundle::write_folder(&bundle, &self.folder).or_unwritable(&self.folder)?;
        ShowFingerprint { trust: flags }.run(output)
    }
}

fn fetch_failure(error: &FetchError) -> CliError {
    match error {
        FetchError::NoAnswer(error) => trust::no_answer_failure("fetch the bundle", error),
        FetchError::Malformed | FetchError::Untrusted(_) => {
            CliError::invalid("the nodes serve another election").caused_by(error)
        }
    }
}

#[derive(Serialize)]
struct FingerprintJson {
    fingerprint: String,
    /// The older, shorter form of the fingerprint, which earlier elections published.
    short_code: String,
    genesis: String,
}

impl ShowFingerprint {
    fn run(self, output: Output) -> CliResult {
        let verified_election = trust::open_bundle(&self.trust)?;
        let genesis = verified_election.election.genesis();
        let fingerprint = Fingerprint::of(*genesis);
        let result = FingerprintJson {
            fingerprint: fingerprint.to_string(),
            short_code: fingerprint.short_code().to_string(),
            genesis: b64::encode_hash(genesis),
        };
        let text = || format!("{fingerprint}\n{}", result.genesis);
        output.print_result("tally.fingerprint/v1", &result, text)
    }
}

#[derive(Serialize)]
struct ShownElectionJson<'a> {
    election: &'a str,
    kind: String,
    fingerprint: String,
    rules: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    telephone: Option<&'a str>,
    groups: Vec<&'a str>,
    candidates: Vec<String>,
    #[serde(flatten)]
    contests: Option<ContestsJson>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    how_won: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    embargo: Option<String>,
    safeguards: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    amended: Vec<String>,
    units: usize,
    versions: Vec<VersionJson<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unit_lines: Vec<String>,
}

#[derive(Serialize)]
struct VersionJson<'a> {
    #[serde(flatten)]
    manifest: ManifestJson<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leaf: Option<u64>,
}

impl ShowElection {
    fn run(self, output: Output) -> CliResult {
        let election = amendments::open_latest(&self.remote)?;
        let latest = election.latest_version();
        let rules = latest.rules();
        let roster = latest.roster();
        let edits = election.edits().iter().map(|it| it.in_words(rules));
        let groups = rules.groups().iter().map(|group| group.id.as_str());
        let versions = election.versions().iter().map(|version| {
            let manifest = version.manifest();
            let previous = |hash| election.version_of(&hash).map(Version::manifest);
            VersionJson {
                manifest: ManifestJson::new(manifest, manifest.previous_hash.and_then(previous)),
                leaf: version.leaf_index().map(tlog::LeafIndex::get),
            }
        });
        let listed_units = || roster.units().filter(|_| self.units);
        let result = ShownElectionJson {
            election: election.id().as_str(),
            kind: election.kind().to_string(),
            fingerprint: Fingerprint::of(*election.genesis()).to_string(),
            rules: rules.title(),
            telephone: rules.telephone().map(Telephone::as_str),
            groups: groups.collect(),
            candidates: contests::candidates(rules),
            contests: ContestsJson::of(rules, roster),
            how_won: contests::how_won_lines(rules, roster),
            embargo: embargo::in_words(rules),
            safeguards: rules.has_safeguards(),
            amended: edits.collect(),
            units: roster.unit_count(),
            versions: versions.collect(),
            unit_lines: listed_units().map(caucus::Unit::to_line).collect(),
        };
        output.print_result("tally.election-shown/v1", &result, || {
            let versions = result.versions.iter();
            let versions = versions.map(|it| Rows::of(&it.manifest).text());
            let units = listed_units().map(|it| describe::roster_line(&election, it));
            Rows::of(&result)
                .without(&["groups"])
                .replace("units", "precincts", roster.real_units().count())
                .replace("versions", "versions", versions.collect::<Vec<_>>())
                .replace("unit_lines", "roster", units.collect::<Vec<_>>())
                .text()
        })
    }
}

/// The roles to list. Only an election with an embargo has readers.
fn listed_roles(manifest: &Manifest) -> impl Iterator<Item = &Role> {
    let roles = Role::ALL.iter();
    roles.filter(|role| **role != Role::Reader || manifest.keys_of(Role::Reader).next().is_some())
}

/// A version of the manifest, and what it changes from the previous one.
#[derive(Serialize)]
struct ManifestJson<'a> {
    version: u64,
    origin: String,
    authority: String,
    nodes: Vec<String>,
    spares: Vec<String>,
    witnesses: Vec<&'a str>,
    people: Vec<String>,
    receipt_quorum: usize,
    final_quorum: usize,
    opens: String,
    closes: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    changes: Vec<String>,
}

impl<'a> ManifestJson<'a> {
    fn new(manifest: &'a Manifest, previous: Option<&Manifest>) -> Self {
        let label = |node: &NodeLine| format!("{} (ordinal {})", node.id, node.ordinal);
        let key_count = |role: &Role| format!("{} {role}", manifest.keys_of(*role).count());
        Self {
            version: manifest.version,
            origin: manifest.origin.to_string(),
            authority: setup::authority_threshold_text(manifest),
            nodes: manifest.nodes.iter().map(label).collect(),
            spares: manifest.spares.iter().map(label).collect(),
            witnesses: manifest.witnesses.iter().map(|it| it.id.as_str()).collect(),
            people: listed_roles(manifest).map(key_count).collect(),
            receipt_quorum: manifest.receipt_quorum(),
            final_quorum: manifest.final_quorum(),
            opens: timestamp(manifest.opens_at).to_string(),
            closes: timestamp(manifest.closes_at).to_string(),
            changes: previous.map_or_default(|it| setup::differences(it, manifest)),
        }
    }
}

pub(crate) fn parse_origin(text: &str) -> Result<Origin, String> {
    Origin::parse_election(text)
        .map_err(|_| format!("`{text}` is not an origin: at most 64 of a-z 0-9 . / -"))
}

fn parse_witness(text: &str) -> Result<WitnessPlan, &'static str> {
    WitnessPlan::parse(text).ok_or(
"give the witness's id, URL and public key, separated by spaces, as tally-witness prints them",
)
}

/// Reads `clients,peers,operations`.
pub(crate) fn parse_addresses(text: &str) -> Result<[SocketAddr; 3], String> {
    let parse = |text: &str| SocketAddr::from_str(text).map_err(|why| format!("`{text}`: {why}"));
    let addresses = text.split(',').map(parse).collect::<Result<Vec<_>, _>>()?;
    let advice = "give three addresses: clients, peers, operations";
    addresses.try_into().map_err(|_| advice.to_owned())
}
