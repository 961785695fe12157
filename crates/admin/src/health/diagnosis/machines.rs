//! Warns before a node fails: clocks, disks, certificates and versions, and the embargo.

use std::collections::BTreeSet;

use assets::runbooks::limits;
use proto::health::Cause;

use super::Diagnosis;
use super::nodes::count_faulty;
use crate::health::checks::{self, CheckName};
use crate::health::wording::format_day;
use crate::members::{View, contact};

/// How many seconds a node's clock may differ from this machine's. A node that is further ahead of the
/// others signs nothing.
const MAX_SKEW_SECONDS: u64 = 60;

pub(super) fn diagnose(view: &View, now: u64, diagnosis: &mut Diagnosis) {
    let is_reported = |cause| count_faulty(view, cause) > 0;
    let scope = if contact::list(view).iter().all(|it| it.status().is_some()) {
        "every node"
    } else {
        "every node that answers"
    };
    diagnosis.add_symptoms(is_reported(Cause::ClockDiffers), |diagnosis| {
        check_clocks(view, now, diagnosis);
    });
    check_disks(view, scope, diagnosis);
    diagnosis.add_symptoms(is_reported(Cause::CertificateExpired), |diagnosis| {
        check_certificates(view, now, diagnosis);
    });
    check_versions(view, scope, diagnosis);
    check_embargo(view, diagnosis);
}

fn check_clocks(view: &View, now: u64, diagnosis: &mut Diagnosis) {
    for (node, time) in view.statuses().filter_map(|it| Some((&it.node, it.time?))) {
        let direction = if time > now { "ahead of" } else { "behind" };
        let skew = time.abs_diff(now);
        if skew > MAX_SKEW_SECONDS {
            let message = format!("{node} is {skew} s {direction} this machine");
            diagnosis.add(checks::CLOCK_DIFFERS, message);
        }
    }
    let message = "the nodes' clocks agree with this machine's";
    diagnosis.pass(CheckName::Clocks, message);
}

fn check_disks(view: &View, scope: &str, diagnosis: &mut Diagnosis) {
    for status in view.statuses() {
        if let Some(free @ ..limits::MIN_FREE_BYTES) = status.free_bytes {
            let message = format!("{} has {} MiB left on its disk", status.node, free >> 20);
            diagnosis.add(checks::DISK_FILLING, message);
        }
    }
    diagnosis.pass(CheckName::Room, format!("{scope} has room on its disk"));
}

/// Certificates must be valid for two more weeks.
fn check_certificates(view: &View, now: u64, diagnosis: &mut Diagnosis) {
    let min_expiry = now.saturating_add(limits::MIN_VALIDITY_SECONDS);
    for status in view.statuses() {
        if let Some(expiry) = status.certificate_expires.filter(|it| *it < min_expiry) {
            let verb = if expiry < now { "expired" } else { "ends" };
            let day = format_day(expiry);
            let message = format!("a certificate of {} {verb} on {day}", status.node);
            diagnosis.add(checks::CERTIFICATE_ENDS, message);
        }
    }
    let expiries = view.statuses().filter_map(|it| it.certificate_expires);
    let message = match expiries.min() {
        Some(expiry) => format!("the first certificate ends on {}", format_day(expiry)),
        None => "the nodes do not report when their certificates end".to_owned(),
    };
    diagnosis.pass(CheckName::Certificates, message);
}

/// Whether the nodes run one build, and whether an installed one waits for a restart or for the end of a freeze.
fn check_versions(view: &View, scope: &str, diagnosis: &mut Diagnosis) {
    let versions: BTreeSet<&str> = view.statuses().map(|it| it.version.as_str()).collect();
    let names = versions.iter().copied().collect::<Vec<_>>().join(", ");
    if versions.len() > 1 {
        let message = format!("the nodes run different versions: {names}");
        diagnosis.add(checks::VERSIONS_DIFFER, message);
    }
    diagnosis.pass(CheckName::Versions, format!("{scope} runs version {names}"));
    for status in view.statuses().filter(|it| !it.installed_build.is_empty()) {
        let installed_build = &status.installed_build;
        let is_frozen =
            !status.allowed_builds.is_empty() && !status.allowed_builds.contains(installed_build);
        let frozen = if is_frozen { "the frozen " } else { "" };
        let message = format!(
            "{} runs {frozen}build {}; {installed_build} is installed",
            status.node, status.version
        );
        diagnosis.add(checks::UPGRADE_WAITS, message);
    }
    let message = "no node waits for an installed upgrade";
    diagnosis.pass(CheckName::Installed, message);
}

/// While an embargo lasts: whether backups can be made, and whether the release is late.
fn check_embargo(view: &View, diagnosis: &mut Diagnosis) {
    let newest = view.statuses().max_by_key(|it| it.tree_size);
    let Some(embargo) = newest.and_then(|it| it.embargo.as_ref()) else {
        return;
    };
    let message = match embargo.expected.as_str() {
        "" => "the public can read only published figures".to_owned(),
        time => format!("the figures are under embargo; their release is planned for {time}"),
    };
    if embargo.readers == 0 {
        let problem = "the election is under embargo and has no reader, so the backup service cannot read the log";
        diagnosis.add(checks::NO_READER_KEY, problem);
    } else if embargo.overdue_seconds > 0 {
        let problem = format!("{message}, which has passed");
        diagnosis.add(checks::EMBARGO_OVERDUE, problem);
    }
    diagnosis.pass(CheckName::Embargo, message);
}
