//! Checks a cluster before and during the night: a fixed list of checks, each with what to do if it
//! fails. Each node judges its own faults; they are one of the checks.

use std::collections::BTreeSet;

use assets::runbooks::limits;
use files::dates::timestamp;
use proto::health::Cause;
use serde::Serialize;
use tlog::UnixSeconds;

use super::majority::{Loss, Voters};
use super::outage::Outage;
use super::view::{self, RespondingNode, View};
use super::{faults, health, links, slow_leader};

/// How many seconds a node's clock may differ from this machine's. A node that is further ahead of the
/// others signs nothing.
const MAX_SKEW_SECONDS: u64 = 60;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    /// Its name, for programs.
    pub name: &'static str,
    pub verdict: Verdict,
    pub message: String,
    /// What to do if the check did not pass.
    pub remedy: Option<&'static str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Passed,
    /// There is a problem, but nothing fails yet.
    Warning,
    /// The problem must be fixed now.
    Failed,
}

impl Check {
    pub fn passed(name: &'static str, message: impl Into<String>) -> Self {
        Self {
            name,
            verdict: Verdict::Passed,
            message: message.into(),
            remedy: None,
        }
    }

    /// A check that is listed only if there are problems.
    pub fn of_problems(
        name: &'static str,
        verdict: Verdict,
        problems: impl IntoIterator<Item = String>,
        remedy: &'static str,
    ) -> Option<Self> {
        let problems = Vec::from_iter(problems);
        (!problems.is_empty()).then(|| Self {
            name,
            verdict,
            message: problems.join("; "),
            remedy: Some(remedy),
        })
    }

    /// Replaces this result if there are problems.
    #[must_use]
    pub fn unless_problems(
        self,
        verdict: Verdict,
        problems: impl IntoIterator<Item = String>,
        remedy: &'static str,
    ) -> Self {
        Self::of_problems(self.name, verdict, problems, remedy).unwrap_or(self)
    }
}

/// Runs every check, in the order in which problems should be fixed. If no node answers, only the first
/// check is returned. Certificates must be valid until the election `closes`.
pub fn run(view: &View, now: UnixSeconds, closes: Option<UnixSeconds>) -> Vec<Check> {
    if view.responding().next().is_none() {
        return vec![check_nodes(view)];
    }
    let outage = Outage::detect(view);
    let mut checks: Vec<Check> = outage.iter().filter_map(check_receipts).collect();
    checks.push(check_nodes(view));
    let slow_leader = check_slow_leader(view);
    checks.extend(slow_leader.clone().or_else(|| check_links(view)));
    checks.extend(check_drained(view));
    // These would advise against the verdict.
    if outage.as_ref().and_then(Outage::node_to_stop).is_none() && slow_leader.is_none() {
        checks.extend([check_leader(view), check_margin(view)]);
    }
    checks.push(check_agreement(view));
    checks.extend(slow_leader.is_none().then(|| check_faults(view)));
    checks.extend([
        check_clocks(view, now),
        check_disks(view),
        check_certificates(view, now, closes),
        check_versions(view),
        check_upgrades(view),
    ]);
    checks.extend(check_embargo(view));
    checks
}

fn check_receipts(outage: &Outage) -> Option<Check> {
    let remedy = "ops/runbooks/TallyReceiptsPending.md has the commands";
    Check::of_problems("receipts", Verdict::Failed, [outage.to_string()], remedy)
}

fn check_slow_leader(view: &View) -> Option<Check> {
    let problem = slow_leader::detect(view).map(slow_leader::sentence);
    let remedy = "ops/runbooks/TallyLeaderSlow.md has the commands";
    Check::of_problems("leader", Verdict::Failed, problem, remedy)
}

fn check_drained(view: &View) -> Option<Check> {
    let drained = view.statuses().filter(|it| it.draining);
    let problems = drained.map(|it| format!("{} is drained, and takes no reports", it.node));
    let remedy = "after the maintenance, run `tally cluster resume ID --key ADMIN.key`";
    Check::of_problems("drained", Verdict::Warning, problems, remedy)
}

/// While an embargo lasts: whether backups can be made, and whether the release is late.
fn check_embargo(view: &View) -> Option<Check> {
    let newest = view.statuses().max_by_key(|it| it.tree_size)?;
    let embargo = newest.embargo.as_ref()?;
    if embargo.readers == 0 {
        let problem = "the election is under embargo and has no reader, so the backup service cannot read the log";
        let remedy = "two registrars run `tally enrol --role reader`; give that key to `tally node service backup --read-key FILE`";
        return Check::of_problems("embargo", Verdict::Failed, [problem.to_owned()], remedy);
    }
    let message = match embargo.expected.as_str() {
        "" => "the public can read only published figures".to_owned(),
        time => format!("the figures are under embargo; their release is planned for {time}"),
    };
    let late = (embargo.overdue_seconds > 0).then(|| format!("{message}, which has passed"));
    let remedy = "ask the publishers whether the delay is intended; two of them end the embargo with `tally publish --all`";
    Some(Check::passed("embargo", message).unless_problems(Verdict::Warning, late, remedy))
}

/// The voters that may be stopped now, one at a time, with the leader last. A majority with nearly the
/// whole log always remains. Empty if there is no leader, or if one more loss would stop reporting. If the
/// leader does not answer, is slow or gets no work done, only it may be stopped. A node whose files were deleted would
/// not start again, and one in a refill would take new reports.
/// The answer rests on a self-test only if the view comes from [`View::fetch_with_self_test`].
pub fn restartable(view: &View) -> Vec<String> {
    let outage = Outage::detect(view);
    let stuck_leader = outage.as_ref().and_then(Outage::node_to_stop);
    if let Some(leader) = stuck_leader.or_else(|| slow_leader::detect(view)) {
        return vec![leader.to_owned()];
    }
    let Ok(leader) = view.leader() else {
        let silent = health::silent_leader(view).filter(|_| health::others_can_elect(view));
        return silent.into_iter().map(str::to_owned).collect();
    };
    let voters = || leader.status.members.iter().filter(|member| member.voter);
    let is_caught_up = |member: &&_| view::is_caught_up(leader.status, member);
    let total = voters().count();
    let synced = voters().filter(is_caught_up).count();
    let keeps_majority =
        |member: &&_| synced.saturating_sub(usize::from(is_caught_up(member))) > total / 2;
    let mut stoppable: Vec<_> = voters().filter(keeps_majority).collect();
    if let Some(working) = Voters::of(view) {
        stoppable.retain(|member| !working.is_endangered_by(Loss::Stop, &member.name));
    }
    let must_run = |it: RespondingNode<'_>| {
        faults::find(it.status, &[Cause::FilesDeleted, Cause::Refilling]).is_some()
    };
    stoppable.retain(|member| !view.node(&member.name).is_ok_and(must_run));
    stoppable.sort_by_key(|member| member.ordinal == leader.status.ordinal);
    stoppable.iter().map(|it| it.name.clone()).collect()
}

/// The nodes that a check covers.
fn coverage_text(view: &View) -> &'static str {
    if view.responding().count() < view.nodes.len() {
        "every node that answers"
    } else {
        "every node"
    }
}

fn check_nodes(view: &View) -> Check {
    let passed = format!("all {} nodes answer", view.nodes.len());
    let remedy = "start the nodes that are down, and restart those that hang; the last line on a node's standard error says why it stopped. \
         If the node runs, check the firewall for its public port (443 or 7100), and the MTU of its network";
    let problems = health::unreachable_messages(view);
    Check::passed("nodes", passed).unless_problems(Verdict::Failed, problems, remedy)
}

fn check_links(view: &View) -> Option<Check> {
    Check::of_problems("links", Verdict::Failed, links::faults(view), links::REMEDY)
}

fn check_leader(view: &View) -> Check {
    let leader_id = view.leader().map(|leader| leader.status.node.as_str());
    let leader_id = leader_id.unwrap_or("a node that was not asked");
    let fault = health::all_failing_message(view).or_else(|| health::silent_leader_message(view));
    let remedy = if fault.is_some() {
        "fix the faults that the other checks name"
    } else if health::awaits_init(view) {
        "if `tally election setup` made this election, run it on its folder again; otherwise run \
         `tally cluster init --key FILE` with an administrator's key"
    } else {
        "start nodes until a majority runs, and check the network between their peer addresses"
    };
    let problem = fault.or_else(|| health::why_leaderless(view));
    let passed = format!("{leader_id} leads and has a majority");
    Check::passed("leader", passed).unless_problems(Verdict::Failed, problem, remedy)
}

/// Whether one more node may fail.
fn check_margin(view: &View) -> Check {
    let Ok(leader) = view.leader() else {
        let problem = "no leader answers, so it is unknown whether one more node may fail";
        let remedy = "fix the problems above first, and give the addresses of all nodes";
        let problems = [problem.to_owned()];
        return Check::passed("margin", "").unless_problems(Verdict::Failed, problems, remedy);
    };
    let voters = || leader.status.members.iter().filter(|member| member.voter);
    let responding_ids =
        voters().filter(|it| view::is_responding(leader.status, it) && !it.unreached);
    let responding_ids: Vec<&str> = responding_ids.map(|member| member.name.as_str()).collect();
    let responding = responding_ids.len();
    let linked = links::largest_linked_set(view, &responding_ids).len();
    let total = voters().count();
    let needed = voters().count() / 2 + 1;
    let impact = if responding < needed || health::all_failing_message(view).is_some() {
        "reporting has stopped"
    } else if linked < responding {
        "a link is broken, so one more failure may stop reporting"
    } else {
        "one more failure stops reporting"
    };
    let count = format!("{responding} of {total} voters answer, and {needed} are needed");
    let problem = (linked <= needed).then(|| format!("{count}: {impact}"));
    let remedy = "fix the node or link that is named above, or use `tally cluster replace`; restart no other node until then";
    Check::passed("margin", count).unless_problems(Verdict::Failed, problem, remedy)
}

fn check_agreement(view: &View) -> Check {
    let passed = "nodes with as many leaves have the same root";
    let remedy = "ops/runbooks/TallyRootMismatch.md says whom to inform and what to keep";
    let problems = health::disagreements(view);
    Check::passed("agreement", passed).unless_problems(Verdict::Failed, problems, remedy)
}

fn check_faults(view: &View) -> Check {
    let leaderless = health::why_leaderless(view).is_some();
    let faults = view.statuses().flat_map(|status| {
        let faults = health::local_faults(status, leaderless);
        faults.map(|fault| format!("{}: {}", fault.node, fault.sentence))
    });
    let passed = "no node reports a fault";
    let remedy = "ops/runbooks/TallyNodeUnwell.md explains each of them";
    Check::passed("self", passed).unless_problems(Verdict::Failed, faults, remedy)
}

fn check_clocks(view: &View, now: UnixSeconds) -> Check {
    let problems = view.statuses().filter_map(|status| {
        let time = status.time?;
        let direction = if time > now.get() {
            "ahead of"
        } else {
            "behind"
        };
        let skew = time.abs_diff(now.get());
        (skew > MAX_SKEW_SECONDS)
            .then(|| format!("{} is {skew} s {direction} this machine", status.node))
    });
    let passed = "the nodes' clocks agree with this machine's";
    let remedy = "set the clock that is wrong, which may be this machine's: `timedatectl`, `chronyc tracking`";
    Check::passed("clocks", passed).unless_problems(Verdict::Failed, problems, remedy)
}

fn check_disks(view: &View) -> Check {
    let problems = view.statuses().filter_map(|status| {
        let free = status.free_bytes?;
        (free < limits::MIN_FREE_BYTES)
            .then(|| format!("{} has {} MiB left on its disk", status.node, free >> 20))
    });
    let passed = format!("{} has room on its disk", coverage_text(view));
    let remedy = "ops/runbooks/TallyDiskFilling.md says what may be deleted, and what may not";
    Check::passed("room", passed).unless_problems(Verdict::Failed, problems, remedy)
}

/// Certificates must be valid for two more weeks, and until the election has closed.
fn check_certificates(view: &View, now: UnixSeconds, closes: Option<UnixSeconds>) -> Check {
    let closes = closes.map_or(0, UnixSeconds::get);
    let min_expiry = now.get().saturating_add(limits::MIN_VALIDITY_SECONDS);
    let problems = view.statuses().filter_map(|status| {
        let expiry = status.certificate_expires?;
        let node = &status.node;
        let day = format_day(expiry);
        if expiry < now.get() {
            return Some(format!("a certificate of {node} expired on {day}"));
        }
        if expiry < closes {
            return Some(format!(
                "a certificate of {node} ends on {day}, before the election closes on {}",
                format_day(closes)
            ));
        }
        (expiry < min_expiry).then(|| format!("a certificate of {node} ends on {day}"))
    });
    let expiries = view.statuses().filter_map(|it| it.certificate_expires);
    let passed = match expiries.min() {
        Some(expiry) => format!("the first certificate ends on {}", format_day(expiry)),
        None => "the nodes do not report when their certificates end".to_owned(),
    };
    let remedy = "make new ones with `tally cert issue` or at your public authority; install them with `tally node renew`";
    Check::passed("certificates", passed).unless_problems(Verdict::Warning, problems, remedy)
}

fn format_day(seconds: u64) -> String {
    let time = timestamp(UnixSeconds::new(seconds));
    time.strftime("%Y-%m-%d").to_string()
}

fn check_versions(view: &View) -> Check {
    let versions: BTreeSet<&str> = view.statuses().map(|it| it.version.as_str()).collect();
    let names = versions.iter().copied().collect::<Vec<_>>().join(", ");
    let problems =
        (versions.len() > 1).then(|| format!("the nodes run different versions: {names}"));
    let passed = format!("{} runs version {names}", coverage_text(view));
    let remedy = "finish the upgrade, or undo it, before the night: `tally cluster restart`";
    Check::passed("versions", passed).unless_problems(Verdict::Warning, problems, remedy)
}

/// Whether an installed build waits for a restart, or for the end of a freeze.
fn check_upgrades(view: &View) -> Check {
    let problems = view.statuses().filter_map(|status| {
        let id = &status.node;
        let running = &status.version;
        let installed = &status.installed_build;
        if installed.is_empty() {
            return None;
        }
        let frozen =
            !status.allowed_builds.is_empty() && !status.allowed_builds.contains(installed);
        let build = if frozen { "the frozen build" } else { "build" };
        Some(format!(
            "{id} runs {build} {running}; {installed} is installed"
        ))
    });
    let passed = "no node waits for an installed upgrade";
    let remedy = "to upgrade a frozen cluster, first run `tally cluster upgrade --to BUILD`; then `tally cluster restart`";
    Check::passed("installed", passed).unless_problems(Verdict::Warning, problems, remedy)
}

#[cfg(test)]
mod tests {
    use proto::v1::NodeStatus;
    use proto::v1::node_status::Member;

    use super::*;
    use cluster_client::answer::NodeFailure;
    use cluster_client::connection::NodeAddress;

    const DAY_SECONDS: u64 = 86_400;
    const NOW: UnixSeconds = UnixSeconds::new(1_000_000);

    /// Three nodes: n1 leads, and those in `silent` do not answer it.
    fn three_nodes(silent: &[u64]) -> Vec<NodeStatus> {
        let member = |ordinal| Member {
            ordinal,
            name: format!("n{ordinal}"),
            voter: true,
            matched_index: Some(100),
            answered_ms_ago: Some(if silent.contains(&ordinal) { 60_000 } else { 5 }),
            ..Member::default()
        };
        let node = |ordinal| NodeStatus {
            node: format!("n{ordinal}"),
            ordinal,
            role: if ordinal == 1 { "leader" } else { "follower" }.to_owned(),
            leader: 1,
            has_leader: Some(true),
            last_log_index: 100,
            members: (1..=3).map(member).collect(),
            version: "1.0.0".to_owned(),
            time: Some(NOW.get()),
            free_bytes: Some(limits::MIN_FREE_BYTES),
            certificate_expires: Some(NOW.get() + 90 * DAY_SECONDS),
            ..NodeStatus::default()
        };
        (1..=3).map(node).collect()
    }

    fn view(nodes: Vec<NodeStatus>) -> View {
        let address = NodeAddress::parse("h:1").unwrap();
        let nodes = nodes
            .into_iter()
            .map(|status| (address.clone(), Ok(status)));
        View {
            nodes: nodes.collect(),
        }
    }

    fn problems(view: &View) -> Vec<(&'static str, Verdict)> {
        let checks = run(view, NOW, None).into_iter();
        let problems = checks.filter(|check| check.verdict != Verdict::Passed);
        problems.map(|check| (check.name, check.verdict)).collect()
    }

    #[test]
    fn a_well_cluster_passes_and_lets_one_node_go_at_a_time() {
        let view = view(three_nodes(&[]));
        assert_eq!(problems(&view), []);
        assert_eq!(restartable(&view), ["n2", "n3", "n1"]);
    }

    #[test]
    fn with_one_node_gone_no_other_may_be_restarted() {
        let mut view = view(three_nodes(&[3]));
        view.nodes[2].1 = Err(NodeFailure::TimedOut);
        assert_eq!(
            problems(&view),
            [("nodes", Verdict::Failed), ("margin", Verdict::Failed)]
        );
        assert_eq!(restartable(&view), ["n3"]);
        let empty_view = View {
            nodes: vec![(
                NodeAddress::parse("h:1").unwrap(),
                Err(NodeFailure::TimedOut),
            )],
        };
        assert!(restartable(&empty_view).is_empty());
        assert_eq!(problems(&empty_view), [("nodes", Verdict::Failed)]);
        assert_eq!(run(&empty_view, NOW, None).len(), 1);
    }

    #[test]
    fn each_machine_is_looked_at() {
        let faults: [(fn(&mut NodeStatus), _); 5] = [
            (
                |node| node.time = Some(NOW.get() - 61),
                ("clocks", Verdict::Failed),
            ),
            (|node| node.free_bytes = Some(5), ("room", Verdict::Failed)),
            (
                |node| node.certificate_expires = Some(NOW.get() + DAY_SECONDS),
                ("certificates", Verdict::Warning),
            ),
            (
                |node| node.version = "1.0.1".to_owned(),
                ("versions", Verdict::Warning),
            ),
            (
                |node| node.installed_build = "1.0.1".to_owned(),
                ("installed", Verdict::Warning),
            ),
        ];
        for (spoil, expected) in faults {
            let mut nodes = three_nodes(&[]);
            spoil(&mut nodes[1]);
            assert_eq!(problems(&view(nodes)), [expected]);
        }
    }

    /// A certificate that is valid for months may still expire before the night.
    #[test]
    fn certificates_have_to_outlast_the_election() {
        let view = view(three_nodes(&[]));
        let closes = |days| Some(UnixSeconds::new(NOW.get() + days * DAY_SECONDS));
        let first_problem = |closes| {
            let checks = run(&view, NOW, closes).into_iter();
            let mut problems = checks.filter(|check| check.verdict != Verdict::Passed);
            problems.next().map(|check| check.message)
        };
        assert_eq!(first_problem(closes(89)), None);
        let late = first_problem(closes(91)).unwrap();
        let expected =
            "a certificate of n1 ends on 1970-04-12, before the election closes on 1970-04-13";
        assert!(late.starts_with(expected), "{late}");
    }

    #[test]
    fn an_upgrade_that_waits_for_the_end_of_a_freeze_is_named() {
        let mut nodes = three_nodes(&[]);
        nodes[0].installed_build = "1.0.1".to_owned();
        nodes[0].allowed_builds = vec!["1.0.0".to_owned()];
        let message = check_upgrades(&view(nodes)).message;
        assert_eq!(
            message,
            "n1 runs the frozen build 1.0.0; 1.0.1 is installed"
        );
    }

    /// A node may fail to read these facts.
    #[test]
    fn checkup_accepts_nodes_that_do_not_report_on_their_machines() {
        let mut nodes = three_nodes(&[]);
        for node in &mut nodes {
            node.time = None;
            node.free_bytes = None;
            node.certificate_expires = None;
        }
        assert_eq!(problems(&view(nodes)), []);
    }
}
