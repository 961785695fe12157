//! `tally rehearse --drill`: runs the commands of a drill's leader with the rehearsal's keys.

use cluster_client::shell;
use rehearsal::local::{DRILL_FOLDER, DRILL_OUTBOX, Rehearsal};
use rehearsal::{CHAIRS_LIST, Drill, PLAN_FILE};
use setup::folder::Folder;

use super::cluster;
use crate::cli::auditor::log::verify::LogSource;
use crate::cli::block_on;
use crate::cli::guided::drill::{ScoreDrill, node_source, read_log, write_plan};
use crate::cli::shared::{BundleFlags, CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag};

/// Plans a drill unless there is one, and loads the players' numbers. Only its first start may publish.
pub(super) fn prepare(
    output: Output,
    rehearsal: &Rehearsal,
    minutes: u16,
    should_publish: bool,
) -> CliResult<()> {
    let cluster = cluster(rehearsal);
    let folder = Folder::at(rehearsal.folder.path(DRILL_FOLDER));
    if folder.has(PLAN_FILE) {
        output.say("continuing the earlier drill; --reset begins a new one");
    } else {
        output.say("planning the drill");
        rehearsal.folder.remove(DRILL_FOLDER)?;
        block_on(read_log(output, &log_source(rehearsal)?, |log| {
            write_plan(output, log, &rehearsal.drill_settings(log, minutes)?)
        }))?;
    }
    folder.run_if_changed("publish", "", || {
        if !should_publish {
            return Ok(());
        }
        cluster
            .step("publish --all --yes --reason drill")
            .option("--key", rehearsal.key_file("publisher", 1))
            .option("--key", rehearsal.key_file("publisher", 2))
            .option("--outbox", rehearsal.folder.path(DRILL_OUTBOX))
            .run(output)
    })?;
    if !folder.has(CHAIRS_LIST) {
        return Ok(());
    }
    let end = Drill::open(folder.root(), cluster.fingerprint)?.caucuses_end()?;
    cluster
        .step("headquarters chairs --yes --time-zone UTC")
        .operand(folder.path(CHAIRS_LIST))
        .option("--ends", end)
        .option("--key", rehearsal.key_file("registrar", 1))
        .run(output)
}

/// Whether the chairs had finished before this start. If the drill cannot be read, [`play`] reports that.
pub(super) fn has_ended(rehearsal: &Rehearsal) -> bool {
    let folder = rehearsal.folder.path(DRILL_FOLDER);
    let drill = Drill::open(&folder, rehearsal.fingerprint());
    drill.and_then(|it| it.has_ended()).is_ok_and(|ended| ended)
}

/// Plays the drill to its end, and shows the score.
pub(super) fn play(output: Output, rehearsal: &Rehearsal) -> CliResult<()> {
    let folder = rehearsal.folder.path(DRILL_FOLDER);
    cluster(rehearsal)
        .step("drill run")
        .options("--read-key", rehearsal.reader_key_file())
        .operand(&folder)
        .option("--chairs", rehearsal.folder.path("chairs"))
        .run_verbose(output)?;
    output.say("\nThe chairs have finished. This is the score so far.\n");
    let source = log_source(rehearsal)?;
    ScoreDrill { folder, source }.run(output)?;
    output.say(&format!(
        "\nThe desks stay open until you press Ctrl-C. To score again, run in another terminal:\n  {}",
        score_command(rehearsal)
    ));
    Ok(())
}

fn log_source(rehearsal: &Rehearsal) -> CliResult<LogSource> {
    let remote = NetworkAndBundleFlags {
        network: cluster(rehearsal).network_flags()?,
        bundle_flags: BundleFlags {
            bundle: Some(rehearsal.folder.path("bundle")),
            fingerprint: Some(rehearsal.fingerprint()),
        },
    };
    let reader = ReadKeyFlag::new(rehearsal.reader_key_file());
    Ok(node_source(remote, reader))
}

pub(super) fn score_command(rehearsal: &Rehearsal) -> String {
    let key = rehearsal.reader_key_file();
    format!(
        ". {}; tally drill score {}{}",
        rehearsal.folder.quoted_path("tally.env"),
        rehearsal.folder.quoted_path(DRILL_FOLDER),
        key.map_or_default(|key| format!(" --read-key {}", shell::quote_path(key)))
    )
}
