//! `tally watch`: shows the results whenever they change.

use std::time::Duration;

use clap::Args;
use cluster_client::connection::Connections;
use proto::v1;

use super::contest::{self, ContestFlag};
use super::results::Snapshot;
use crate::cli::shared::{CliResult, Exit, NetworkFlags, Output, ReadKeyFlag, Wording};

/// Follow the results: one line, or one JSON object, for every change.
#[derive(Debug, Args)]
#[command(after_help = "\
If a node stops, the stream continues from another one. It ends if no node responds, or with Ctrl-C.

Examples:
  tally watch
  tally watch --json | jq -c '[.units_reported, .tree_size]'")]
pub(crate) struct Watch {
    /// Also list every precinct in each JSON object.
    #[arg(long)]
    units: bool,
    /// Show all recorded figures, also those that are not published.
    #[arg(long)]
    unreleased: bool,
    /// Stop after this many changes.
    #[arg(long, value_name = "NUMBER")]
    changes: Option<u64>,
    #[command(flatten)]
    contest: ContestFlag,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

const RETRY_PAUSE: Duration = Duration::from_millis(250);
const MAX_TRIES: u32 = 40;

impl Watch {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.reader.attach_to(output, self.network.connect()?)?;
        let mut state = ShownChanges::default();
        let mut tries = 0;
        loop {
            match self.follow(output, &connections, &mut state).await {
                Ok(()) if self.is_complete(&state) => return Ok(Exit::Done),
                Ok(()) => {
                    output.say("the stream ended; looking for another node");
                    tries = 0;
                }
                Err(failure)
                    if tries >= MAX_TRIES
                        || matches!(failure.exit, Exit::Refused | Exit::Usage) =>
                {
                    return Err(failure);
                }
                Err(_) => tries = tries.saturating_add(1),
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    fn is_complete(&self, state: &ShownChanges) -> bool {
        self.changes.is_some_and(|changes| state.changes >= changes)
    }

    /// Follows one node until its stream ends, or the requested number of changes was shown.
    async fn follow(
        &self,
        output: Output,
        connections: &Connections,
        state: &mut ShownChanges,
    ) -> CliResult<()> {
        let request = v1::WatchResultsRequest {
            units: self.units,
            unreleased: self.unreleased,
            contest: self.contest.id(),
        };
        let mut stream = contest::ask(connections, "follow the results", &request).await?;
        while !self.is_complete(state)
            && let Ok(Some(wire)) = stream.message().await
        {
            // After a change to a node that is behind, older results are not shown.
            if wire.tree_size < state.tree_size {
                continue;
            }
            if state.changes == 0
                && let Some(hint) = self.contest.hint(&wire.contest, &wire.other_contests)
            {
                output.say(&hint);
            }
            state.tree_size = wire.tree_size;
            state.changes = state.changes.saturating_add(1);
            let snapshot = Snapshot::from(wire);
            let wording = match state.wording.take() {
                Some(wording) => wording,
                None if output.json => Wording::for_json(),
                None => Wording::default().with_zone_of(&self.network).await,
            };
            output.print_result("tally.results/v1", &snapshot, || snapshot.heading(&wording))?;
            state.wording = Some(wording);
        }
        Ok(())
    }
}

#[derive(Default)]
struct ShownChanges {
    changes: u64,
    tree_size: u64,
    /// Kept, so that the nodes are asked for the time zone once.
    wording: Option<Wording>,
}
