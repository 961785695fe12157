//! `tally rehearse --drill`: does the work of a drill's leader with the rehearsal's keys.

use ::drill::{Mistake, Workload};
use caucus::UnitId;
use cluster_client::shell;
use print::pdf;
use rehearsal::{CHAIRS_LIST, PLAN_FILE};

use super::rehearsal::Rehearsal;
use crate::cli::auditor::log::verify::LogSource;
use crate::cli::auditor::results;
use crate::cli::block_on;
use crate::cli::guided::drill::{ScoreDrill, open_drill};
use crate::cli::guided::folder::Folder;
use crate::cli::shared::{BundleFlags, CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag};

pub(super) const DRILL_FOLDER: &str = "drill";

/// The precincts that the drill leaves to the user.
const EXCLUDED_FILE: &str = "nodes/not-in-drill.txt";

impl Rehearsal {
    /// Plans a drill unless there is one, and loads the players' numbers. Only its first start may publish.
    pub(super) fn prepare_drill(
        &self,
        output: Output,
        minutes: u16,
        publishes: bool,
        user_unit: &UnitId,
    ) -> CliResult<()> {
        let cluster = self.cluster();
        let folder = Folder::at(self.folder.path(DRILL_FOLDER));
        if folder.has(PLAN_FILE) {
            output.say("continuing the earlier drill; --reset begins a new one");
        } else {
            output.say("planning the drill");
            self.plan_drill(output, minutes, user_unit)?;
        }
        folder.run_if_changed("publish", "", || {
            if !publishes {
                return Ok(());
            }
            cluster
                .step("publish --all --yes --reason drill")
                .options("--key", [1, 2].map(|it| self.key_file("publisher", it)))
                .option("--outbox", self.folder.path(super::staff::OUTBOX))
                .run(output)
        })?;
        if !folder.has(CHAIRS_LIST) {
            return Ok(());
        }
        let end = open_drill(folder.root(), cluster.fingerprint)?.caucuses_end()?;
        cluster
            .step("headquarters chairs --yes --time-zone UTC")
            .operand(folder.path(CHAIRS_LIST))
            .option("--ends", end)
            .option("--key", self.key_file("registrar", 1))
            .run(output)
    }

    /// One person must manage the work, so even a long list gets one mistake of each kind, one call and one photograph.
    fn plan_drill(&self, output: Output, minutes: u16, user_unit: &UnitId) -> CliResult<()> {
        let cluster = self.cluster();
        let request = proto::v1::GetResultsRequest {
            all_contests: true,
            ..Default::default()
        };
        let results =
            block_on(async { results::fetch(&cluster.network()?.connect()?, request).await })?;
        let unreported =
            usize::try_from(results::progress(&results).not_reported).unwrap_or(usize::MAX);
        let default_workload = Workload::usual(unreported);
        let mistake_count = (unreported / 2).min(Mistake::ALL.len());
        let photographs = default_workload
            .photographs
            .min(rehearsal::can_photograph().into());
        self.folder.remove(DRILL_FOLDER)?;
        self.folder.write(EXCLUDED_FILE, user_unit.as_str())?;
        cluster
            .step("drill plan --no-outage")
            .options("--read-key", self.reader_key_file())
            .option("--chairs", self.folder.path("chairs"))
            .option("--out", self.folder.path(DRILL_FOLDER))
            .option("--except", self.folder.path(EXCLUDED_FILE))
            .option("--minutes", minutes.to_string())
            .option("--faults", mistake_count.to_string())
            .option("--calls", default_workload.calls.min(1).to_string())
            .option("--photographs", photographs.to_string())
            .option("--paper", pdf::Paper::from(self.settings.paper).name())
            .run(output)
    }

    /// Plays the drill to its end, and shows the score.
    pub(super) fn play_drill(&self, output: Output) -> CliResult<()> {
        let cluster = self.cluster();
        let folder = self.folder.path(DRILL_FOLDER);
        cluster
            .step("drill run")
            .options("--read-key", self.reader_key_file())
            .operand(&folder)
            .option("--chairs", self.folder.path("chairs"))
            .run_verbose(output)?;
        output.say("\nThe chairs have finished. This is the score so far.\n");
        let trust = BundleFlags {
            bundle: Some(self.folder.path("bundle")),
            fingerprint: Some(cluster.fingerprint),
        };
        let source = LogSource {
            from: None,
            reader: ReadKeyFlag::new(self.reader_key_file()),
            remote: NetworkAndBundleFlags {
                network: cluster.network()?,
                trust,
            },
        };
        ScoreDrill { folder, source }.run(output)?;
        output.say(&format!("\nThe desks stay open until you press Ctrl-C. To score again, run in another terminal:\n  {}", self.score_command()));
        Ok(())
    }

    pub(super) fn score_command(&self) -> String {
        let key = self
            .reader_key_file()
            .map(|key| format!(" --read-key {}", shell::path(key)));
        format!(
            ". {}; tally drill score {}{}",
            self.folder.quoted_path("tally.env"),
            self.folder.quoted_path(DRILL_FOLDER),
            key.unwrap_or_default()
        )
    }
}
