//! `tally log monitor`: checks that all nodes and witnesses show the same log.

use std::collections::BTreeMap;
use std::mem::{Discriminant, discriminant};
use std::path::PathBuf;
use std::time::Duration;

use admin::auditor::log::archive::Archive;
use admin::auditor::log::download::{ActivationProof, fetch_bundle};
use admin::auditor::log::folder::Folder;
use admin::auditor::log::monitor::{Event, Monitor as Watch, MonitorTarget, UnitFilter};
use caucus::{CountyId, UnitId};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use serde::Serialize;

use super::source;
use crate::cli::shared::read_key::Embargo;
use crate::cli::shared::{CliResult, Exit, NetworkAndBundleFlags, Output, ReadKeyFlag, file_io};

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
    /// Report only new leaves of this precinct. Repeat it for each.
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
        let fingerprint =
            source::expected_fingerprint(&self.remote.bundle_flags, Some(&self.folder))?;
        let network = &self.remote.network;
        let sources = source::sources(output, &self.from, network, &self.reader)?;
        let witnesses = source::web_servers(&self.witness, network)?;
        let (bundle, election) =
            fetch_bundle(&sources, fingerprint, ActivationProof::ByReceipt).await?;
        file_io::make_folder(&self.folder)?;
        let _lock = file_io::lock_folder(&self.folder)?;
        let embargo = self.reader.embargo_or_not_checked(network).await;
        if embargo != Embargo::Absent {
            file_io::restrict_folder(&self.folder)?;
            output.say("only you can open the folder; after the release, `tally log archive` opens it to others");
        }
        let archive = Archive::open(Folder::at(&self.folder))?;
        let target = MonitorTarget {
            sources,
            witnesses,
            unit_filter: UnitFilter {
                units: self.unit.iter().cloned().collect(),
                counties: self.county.iter().cloned().collect(),
            },
        };
        let mut watch = Watch::open(archive, bundle, election, target)?;
        let clock = SystemClock::start();
        let mut last_events = BTreeMap::new();
        loop {
            let was_embargoed = watch.is_embargoed();
            let events = watch.poll(clock.unix()).await?;
            if watch.is_embargoed() && !was_embargoed {
                output.say("the leaves are under embargo: checking that the checkpoints are of one growing log");
            }
            for event in events.iter().filter(|it| is_new(it, &mut last_events)) {
                let text = event.to_string();
                let line = EventLine { event, text };
                output.print_result("tally.log-event/v1", &line, || line.text.clone())?;
            }
            let exit = Event::exit_after(&events);
            if exit == Exit::Invalid || self.once {
                return Ok(exit);
            }
            clock.sleep(Duration::from_secs(self.every.max(1))).await;
        }
    }
}

#[derive(Serialize)]
struct EventLine<'e> {
    #[serde(flatten)]
    event: &'e Event,
    text: String,
}

/// Whether an event differs from the last one of its source, which it then replaces.
fn is_new(
    event: &Event,
    last_events: &mut BTreeMap<String, (Discriminant<Event>, Option<u64>, bool)>,
) -> bool {
    let (source, size) = match event {
        Event::Entry { .. } => return true,
        Event::Agrees { source, size }
        | Event::Stale { source, size, .. }
        | Event::LeavesMissing { source, size }
        | Event::Forked { source, size, .. } => (source, Some(*size)),
        Event::Trouble { source, .. } => (source, None),
    };
    let key = (discriminant(event), size, event.lacks_consistency_proof());
    last_events.insert(source.clone(), key) != Some(key)
}
