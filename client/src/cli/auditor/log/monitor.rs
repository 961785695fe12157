//! `tally log monitor`: checks that all nodes and witnesses show the same log.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use admin::auditor;
use admin::auditor::log::archive::Archive;
use admin::auditor::log::folder::Folder;
use admin::auditor::log::monitor::{
    Event, Monitor as Watch, MonitorError, MonitorTarget, UnitFilter,
};
use caucus::{CountyId, UnitId};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use serde_json::{Value, json};

use super::source;
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::{CliError, CliResult, Exit, Output, ReadKeyFlag, file_io, without_nulls};

/// Monitor nodes and witnesses: they must all show the same log, and it must only grow.
#[derive(Debug, Args)]
#[command(after_help = "\
The folder is an archive, which the command continues from the source with the most leaves. It
compares the checkpoint of every node and witness with the archive. That reveals a log that was
rewritten, also if it happened between two runs. Both signed checkpoints are then saved in
DIR/evidence, and the command ends with 10. With --json every event is one line.

Under an embargo it follows checkpoints and consistency proofs, and needs no key. After the release
it checks the leaves against them.

With --once the command asks every source once. It then ends with 0 if all agree, 3 if none
responds or no proof connects two checkpoints, and 5 if a checkpoint is out of date while the
caucuses are open, or if a witness has seen more leaves than the nodes show.

Examples:
  tally log monitor watch --fingerprint CODE --county polk
  tally log monitor watch --once --witness https://witness.example --json")]
pub(crate) struct Monitor {
    /// The folder with the archive.
    folder: PathBuf,
    /// A web server with the log's files. Repeat it for each. Without one the nodes are asked.
    #[arg(long, value_name = "URL")]
    from: Vec<String>,
    /// A witness to ask for its newest checkpoint. Repeat it for each.
    #[arg(long, value_name = "URL")]
    witness: Vec<String>,
    /// Report only new leaves of this unit. Repeat it for each.
    #[arg(long, value_name = "UNIT", value_parser = UnitId::parse)]
    unit: Vec<UnitId>,
    /// Report only new leaves of this county's precincts. Repeat it for each.
    #[arg(long, value_name = "COUNTY", value_parser = CountyId::parse)]
    county: Vec<CountyId>,
    /// Ask every source once, then stop.
    #[arg(long)]
    once: bool,
    /// The number of seconds between two rounds.
    #[arg(long, value_name = "SECONDS", default_value_t = 5)]
    every: u64,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl Monitor {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let fingerprint = source::expected_fingerprint(&self.remote.trust, &self.folder)?;
        let sources = source::sources(output, &self.from, &self.remote.network, &self.reader)?;
        let witnesses = source::web_servers(&self.witness, &self.remote.network)?;
        let (bundle, election) =
            source::fetch_bundle(&sources, fingerprint, source::ActivationProof::ByReceipt).await?;
        file_io::make_folder(&self.folder)?;
        let _lock = file_io::lock_folder(&self.folder)?;
        if self.reader.is_under_embargo(&self.remote.network).await {
            file_io::restrict_folder(&self.folder)?;
        }
        let archive =
            Archive::open(Folder::at(&self.folder)).map_err(|error| damaged_archive(&error))?;
        let watched = MonitorTarget {
            sources,
            witnesses,
            unit_filter: UnitFilter {
                units: self.unit.iter().cloned().collect(),
                counties: self.county.iter().cloned().collect(),
            },
        };
        let mut watch = Watch::open(archive, bundle, election, watched)
            .map_err(|error| damaged_archive(&error))?;
        let clock = SystemClock::start();
        let mut last_events = BTreeMap::new();
        loop {
            let was_embargoed = watch.is_embargoed();
            let events = watch.poll(clock.unix()).await.map_err(monitor_failure)?;
            if watch.is_embargoed() && !was_embargoed {
                output.say("the leaves are under embargo: checking that the checkpoints are of one growing log");
            }
            for event in &events {
                print_event(event, &mut last_events, output)?;
            }
            let has_fork = events.iter().any(|it| matches!(it, Event::Forked { .. }));
            if has_fork || self.once {
                return Ok(exit_code(&events));
            }
            clock.sleep(Duration::from_secs(self.every.max(1))).await;
        }
    }
}

/// The exit after a round: the most serious event decides.
fn exit_code(events: &[Event]) -> Exit {
    let has_event = |test: fn(&Event) -> bool| events.iter().any(test);
    if has_event(|event| matches!(event, Event::Forked { .. })) {
        Exit::Invalid
    } else if has_event(|event| matches!(event, Event::Stale { .. } | Event::LeavesMissing { .. }))
    {
        Exit::Unhealthy
    } else if has_event(|event| matches!(event, Event::Agrees { .. }))
        && !has_event(Event::is_unproven)
    {
        Exit::Done
    } else {
        Exit::NoAnswer
    }
}

/// Prints an event, unless it repeats the last event of its source.
fn print_event(
    event: &Event,
    last_events: &mut BTreeMap<String, String>,
    output: Output,
) -> CliResult<()> {
    let line = event_json(event);
    let field = |name: &str| line.get(name).map_or_default(Value::to_string);
    if line.get("source").is_some() {
        let event_key = format!("{}{}{}", field("event"), field("size"), event.is_unproven());
        if last_events.insert(field("source"), event_key.clone()) == Some(event_key) {
            return Ok(());
        }
    }
    let text = line.get("text").and_then(Value::as_str);
    let text = || text.unwrap_or_default().to_owned();
    output.result("tally.log-event/v1", &line, text).map(|_| ())
}

/// An event as JSON. Its field `text` is for people.
fn event_json(event: &Event) -> Value {
    match event {
        Event::Entry { index, kind, unit } => {
            let unit = unit.as_ref().map(ToString::to_string);
            let unit_text = unit.as_ref().map(|unit| format!(" of {unit}"));
            let text = format!("leaf {index}: {kind}{}", unit_text.unwrap_or_default());
            let kind = kind.to_string();
            without_nulls(
                json!({ "event": "entry", "leaf": index, "kind": kind, "unit": unit, "text": text }),
            )
        }
        Event::Agrees { source, size } => json!({
            "event": "agrees",
            "source": source,
            "size": size.get(),
            "text": format!("{source}: {size} leaves of the same log"),
        }),
        Event::Stale {
            source,
            size,
            age_seconds: age,
        } => json!({
            "event": "stale",
            "source": source,
            "size": size.get(),
            "age_seconds": age,
            "text": format!("{source}: its checkpoint of {size} leaves was cosigned {age} s ago"),
        }),
        Event::LeavesMissing { source, size } => json!({
            "event": "withheld",
            "source": source,
            "size": size.get(),
            "text": format!("{source}: it has seen {size} leaves, more than any node shows"),
        }),
        Event::Forked {
            source,
            sizes: (our_size, their_size),
            evidence,
        } => json!({
            "event": "forked",
            "source": source,
            "size": their_size.get(),
            "evidence": evidence.display().to_string(),
            "text": format!(
                "{source}: FORKED. Its checkpoint of {their_size} leaves and the archive's of {our_size} \
                 belong to different logs; both are in `{}`",
                evidence.display()
            ),
        }),
        Event::Trouble { source, what } => {
            json!({ "event": "trouble", "source": source, "text": format!("{source}: {what}") })
        }
    }
}

fn damaged_archive(error: &auditor::log::folder::FileError) -> CliError {
    CliError::invalid("the archive is damaged")
        .caused_by(error)
        .advise("keep it, and continue with an empty folder")
}

fn monitor_failure(error: MonitorError) -> CliError {
    match error {
        MonitorError::File(error) => damaged_archive(&error),
        MonitorError::Disk(_) => CliError::new(Exit::Failed, "cannot continue").caused_by(&error),
    }
}
