//! Judges the programs around the nodes: the canary, the readers' cache, the backups and the witnesses.

use super::{Effect, Findings};
use crate::health::{Badge, Row, State};
use crate::look::{Backup, Comparison, Comparisons, Look, Outside};
use crate::web::STALE_SECONDS;
use crate::words::{counted, span};

/// A canary is overdue after this many seconds more than its usual pause.
const CANARY_LATE_SECONDS: u64 = 120;
/// The limits of `TallyCanaryFailing`, `TallyBackupStale` and `TallyWitnessLagging`.
const FAILED_TESTS: u64 = 2;
const BACKUP_SECONDS: u64 = 3_600;
const WITNESS_SECONDS: u64 = 120;

/// The rows for the log and for the scripts.
pub(super) fn comparisons(all: &Comparisons, findings: &mut Findings) -> [Row; 2] {
    let log = ("The log's entries", "TallyLogLost", Effect::LogLost, "Lost");
    let scripts = (
        "Pages' scripts",
        "TallyScriptsChanged",
        Effect::ChangedScripts,
        "Changed",
    );
    let both = [(&all.log, log), (&all.scripts, scripts)];
    both.map(
        |(comparison, (name, runbook, effect, label))| match comparison {
            None => Badge::NOT_CHECKED.row(name, "no canary checks this"),
            Some(Comparison::Same(sentence)) => Badge::GOOD.row(name, sentence),
            Some(Comparison::Unknown(cause)) => Badge::NOT_CHECKED.row(name, cause),
            Some(Comparison::Differs(sentence)) => {
                findings.worsen(effect);
                findings.add(runbook, sentence);
                State::Failed.badge(label).row(name, "see above")
            }
        },
    )
}

/// Without a canary in this process, the nodes tell when the log got the last test report.
pub(super) fn test_report(look: &Look, findings: &mut Findings) -> Row {
    const NAME: &str = "Test report";
    const RUNBOOK: &str = "TallyCanaryFailing";
    let (age, every, failed) = match look.canary {
        Some(own) => (
            own.last_receipt.map(|it| look.now.saturating_sub(it)),
            own.every_seconds,
            own.failed,
        ),
        None => (
            look.newest_activity().and_then(|it| it.test_report_seconds),
            60,
            0,
        ),
    };
    if failed > 0 {
        if failed >= FAILED_TESTS {
            findings.worsen(Effect::TestsFail);
        }
        let failures = counted(failed, "test report");
        findings.add(
            RUNBOOK,
            &format!(
                "the canary's last {} got no receipt",
                failures.trim_start_matches("1 ")
            ),
        );
        return State::Failed
            .badge("No receipt")
            .row(NAME, format!("{failures} failed"));
    }
    let Some(age) = age else {
        let says = match (look.canary, look.newest_activity()) {
            (Some(_), _) => "the first one is on its way",
            (None, Some(_)) => "no canary has reported",
            (None, None) => "no node has sent its state",
        };
        return Badge::NOT_CHECKED.row(NAME, says);
    };
    let says = format!("receipt {} ago", span(age));
    if age > every.saturating_add(CANARY_LATE_SECONDS) {
        findings.add(RUNBOOK, &format!("the canary got its last {says}"));
        return State::Warning.badge("Overdue").row(NAME, says);
    }
    // An earlier receipt says nothing about a cluster that has failed since.
    let has_failed = findings.effect >= Effect::NoReceipts;
    if has_failed {
        return Badge::NOT_CHECKED.row(NAME, format!("last {says}"));
    }
    Badge::GOOD.row(NAME, says)
}

pub(super) fn readers(outside: &Outside, findings: &mut Findings) -> Row {
    const NAME: &str = "What readers see";
    const RUNBOOK: &str = "TallyResultsStale";
    let site = &outside.readers;
    match &outside.results {
        None => Badge::NOT_CHECKED.row(NAME, "no address was given"),
        Some(Ok(age)) if *age <= STALE_SECONDS => {
            Badge::GOOD.row(NAME, format!("{} old", span(*age)))
        }
        Some(Ok(age)) => {
            findings.add(
                RUNBOOK,
                &format!("readers at {site} see results that are {} old", span(*age)),
            );
            State::Warning
                .badge("Stale")
                .row(NAME, format!("{} old", span(*age)))
        }
        Some(Err(cause)) => {
            findings.add(
                RUNBOOK,
                &format!("the readers' address, {site}, gives no results: {cause}"),
            );
            State::Failed.badge("Does not open").row(NAME, "no results")
        }
    }
}

pub(super) fn backup(outside: &Outside, findings: &mut Findings) -> Row {
    const NAME: &str = "Backup";
    let (says, problem) = match outside.backup {
        None => return Badge::NOT_CHECKED.row(NAME, "no folder was given"),
        Some(Backup::Unreadable) => {
            return Badge::NOT_CHECKED.row(NAME, "its folder cannot be read here");
        }
        Some(Backup::AgeSeconds(age)) if age <= BACKUP_SECONDS => {
            return Badge::GOOD.row(NAME, format!("{} old", span(age)));
        }
        Some(Backup::AgeSeconds(age)) => (
            format!("{} old", span(age)),
            format!("the newest backup is {} old", span(age)),
        ),
        Some(Backup::Missing) => (
            "none".to_owned(),
            "the folder of the backups has no backup".to_owned(),
        ),
    };
    findings.add("TallyBackupStale", &problem);
    State::Warning.badge("Overdue").row(NAME, says)
}

pub(super) fn witnesses(look: &Look, findings: &mut Findings) -> Vec<Row> {
    let leader = look
        .activities()
        .find(|(it, _)| it.ready && it.role == "leader");
    let witnesses = match leader.map(|(_, activity)| activity.witnesses.as_slice()) {
        None => return vec![Badge::NOT_CHECKED.row("Witness", "no leader answers")],
        Some([]) => return vec![Badge::NOT_CHECKED.row("Witness", "none is configured")],
        Some(witnesses) => witnesses,
    };
    let rows = witnesses.iter().map(|witness| {
        let (name, waited) = (
            format!("Witness {}", witness.name),
            span(witness.waiting_seconds),
        );
        if witness.conflict {
            findings.add(
                "TallyWitnessConflict",
                &format!("{name} may have signed another history of the log"),
            );
            State::Failed.badge("Conflict").row(name, "refuses the log")
        } else if witness.waiting_seconds > WITNESS_SECONDS {
            findings.add(
                "TallyWitnessLagging",
                &format!("{name} has signed nothing for {waited}"),
            );
            State::Warning
                .badge("Overdue")
                .row(name, format!("waits for {waited}"))
        } else {
            Badge::GOOD.row(name, format!("{waited} behind"))
        }
    });
    rows.collect()
}
