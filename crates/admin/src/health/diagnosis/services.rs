//! Judges the programs around the nodes: the canary, the readers' cache, the backups and the witnesses.

use assets::runbooks::limits;

use super::Diagnosis;
use crate::health::checks::{self, CheckName, Impact, LOG_LOST, SCRIPTS_CHANGED, TOTALS_DIFFER};
use crate::health::observation::{
    BackupState, Comparison, Comparisons, ExternalChecks, Observation,
};
use crate::health::summary::{Badge, Row, State};
use crate::health::wording::{counted, duration_text};

/// A canary is overdue after this many seconds more than its usual pause.
const CANARY_LATE_SECONDS: u64 = 120;

pub(super) fn comparison_rows(comparisons: &Comparisons, diagnosis: &mut Diagnosis) -> [Row; 3] {
    let mut row = |name: &str, comparison: Option<&Comparison>, check, label| match comparison {
        None => Badge::NOT_CHECKED.row(name, "no canary checks this"),
        Some(Comparison::Same(sentence)) => Badge::GOOD.row(name, sentence),
        Some(Comparison::Unknown(cause)) => Badge::NOT_CHECKED.row(name, cause),
        Some(Comparison::Differs(sentence)) => {
            diagnosis.add(check, sentence);
            State::Failed.badge(label).row(name, "see above")
        }
    };
    let log = comparisons.log.as_ref();
    let scripts = comparisons.scripts.as_ref();
    let totals = comparisons.totals.as_ref();
    [
        row("The log's entries", log, LOG_LOST, "Lost"),
        row("Pages' scripts", scripts, SCRIPTS_CHANGED, "Changed"),
        row("Published totals", totals, TOTALS_DIFFER, "Differ"),
    ]
}

pub(super) fn watchers_row(comparisons: &Comparisons, diagnosis: &mut Diagnosis) -> Row {
    const NAME: &str = "Watchers";
    match &comparisons.watchers {
        Some(Comparison::Same(sentence)) => Badge::GOOD.row(NAME, sentence),
        Some(Comparison::Differs(sentence)) => {
            diagnosis.add(checks::WATCHER_MISSING, sentence);
            State::Warning.badge("Missing").row(NAME, "see above")
        }
        Some(Comparison::Unknown(_)) | None => {
            Badge::NOT_CHECKED.row(NAME, "no Prometheus was given")
        }
    }
}

/// Without a canary in this process, the nodes tell when the log got the last test report.
pub(super) fn test_report_row(observation: &Observation, diagnosis: &mut Diagnosis) -> Row {
    const NAME: &str = "Test report";
    let (age, interval, failure_streak) = if let Some(canary) = observation.canary {
        let last_receipt = canary.last_receipt_at;
        let age = last_receipt.map(|it| observation.now.saturating_sub(it));
        (age, canary.every_seconds, canary.failure_streak)
    } else {
        let activity = observation.newest_activity();
        (activity.and_then(|it| it.test_report_seconds), 60, 0)
    };
    if failure_streak > 0 {
        if failure_streak >= limits::FAILED_TESTS {
            diagnosis.raise_impact(Impact::TestReportsFail);
        }
        let failures = counted(failure_streak, "test report");
        let reports = failures.trim_start_matches("1 ");
        let problem = format!("the canary's last {reports} got no receipt");
        diagnosis.add(checks::TEST_REPORT_FAILS, problem);
        return State::Failed
            .badge("No receipt")
            .row(NAME, format!("{failures} failed"));
    }
    let Some(age) = age else {
        let message = match (observation.canary, observation.newest_activity()) {
            (Some(_), _) => "the first one is on its way",
            (None, Some(_)) => "no canary has reported",
            (None, None) => "no node has sent its state",
        };
        return Badge::NOT_CHECKED.row(NAME, message);
    };
    let message = format!("receipt {} ago", duration_text(age));
    if age > interval.saturating_add(CANARY_LATE_SECONDS) {
        let problem = format!("the canary got its last {message}");
        diagnosis.add(checks::WATCHER_MISSING, problem);
        return State::Warning.badge("Overdue").row(NAME, message);
    }
    // An earlier receipt says nothing about a cluster that has failed since.
    if diagnosis.impact >= Impact::NoReceipts {
        return Badge::NOT_CHECKED.row(NAME, format!("last {message}"));
    }
    Badge::GOOD.row(NAME, message)
}

pub(super) fn results_row(external: &ExternalChecks, diagnosis: &mut Diagnosis) -> Row {
    const NAME: &str = "What readers see";
    let site = &external.results_url;
    match &external.results_age {
        None => Badge::NOT_CHECKED.row(NAME, "no address was given"),
        Some(Ok(age)) if *age <= limits::RESULTS_AGE_SECONDS => {
            let age = format!("{} old", duration_text(*age));
            // Results from just before the cluster failed are still young.
            if diagnosis.impact >= Impact::NoReceipts {
                let message = format!(
                    "not checked whether {site} gives readers current results: they are {age}, and another check has failed"
                );
                diagnosis.add(checks::RESULTS_UNKNOWN, message);
                return Badge::NOT_CHECKED.row(NAME, age);
            }
            let message = format!("{site} gives readers current results");
            diagnosis.pass(CheckName::Readers, message);
            Badge::GOOD.row(NAME, age)
        }
        Some(Ok(age)) => {
            let message = format!("{} old", duration_text(*age));
            let problem = format!("readers at {site} see results that are {message}");
            diagnosis.add(checks::RESULTS_STALE, problem);
            State::Warning.badge("Stale").row(NAME, message)
        }
        Some(Err(cause)) => {
            let problem = format!("the readers' address, {site}, gives no results: {cause}");
            diagnosis.add(checks::RESULTS_STALE, problem);
            State::Failed.badge("Does not open").row(NAME, "no results")
        }
    }
}

pub(super) fn backup_row(external: &ExternalChecks, diagnosis: &mut Diagnosis) -> Row {
    const NAME: &str = "Backup";
    let (message, problem) = match external.backup {
        None => return Badge::NOT_CHECKED.row(NAME, "no folder was given"),
        Some(BackupState::Unreadable) => {
            return Badge::NOT_CHECKED.row(NAME, "its folder cannot be read here");
        }
        Some(BackupState::AgeSeconds(age)) if age <= limits::BACKUP_AGE_SECONDS => {
            return Badge::GOOD.row(NAME, format!("{} old", duration_text(age)));
        }
        Some(BackupState::AgeSeconds(age)) => (
            format!("{} old", duration_text(age)),
            format!("the newest backup is {} old", duration_text(age)),
        ),
        Some(BackupState::Missing) => (
            "none".to_owned(),
            "the folder of the backups has no backup".to_owned(),
        ),
    };
    diagnosis.add(checks::BACKUP_STALE, problem);
    State::Warning.badge("Overdue").row(NAME, message)
}

pub(super) fn witness_rows(observation: &Observation, diagnosis: &mut Diagnosis) -> Vec<Row> {
    let mut activities = observation.activities();
    let leader = activities.find(|(it, _)| it.ready && it.is_leader());
    let witnesses = match leader.map(|(_, activity)| activity.witnesses.as_slice()) {
        None => return vec![Badge::NOT_CHECKED.row("Witness", "no leader answers")],
        Some([]) => return vec![Badge::NOT_CHECKED.row("Witness", "none is configured")],
        Some(witnesses) => witnesses,
    };
    let rows = witnesses.iter().map(|witness| {
        let name = format!("Witness {}", witness.name);
        let wait_text = duration_text(witness.waiting_seconds);
        if witness.conflict {
            let problem = format!("{name} may have signed another history of the log");
            diagnosis.add(checks::WITNESS_CONFLICT, problem);
            State::Failed.badge("Conflict").row(name, "refuses the log")
        } else if witness.waiting_seconds > limits::WITNESS_LAG_SECONDS {
            let problem = format!("{name} has signed nothing for {wait_text}");
            diagnosis.add(checks::WITNESS_LAGS, problem);
            State::Warning
                .badge("Overdue")
                .row(name, format!("waits for {wait_text}"))
        } else {
            Badge::GOOD.row(name, format!("{wait_text} behind"))
        }
    });
    rows.collect()
}
