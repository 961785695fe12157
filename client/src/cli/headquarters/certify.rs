//! `tally certify`: two publishers certify the results. They sign the totals in the log, and the command shows them the
//! figures.

use admin::auditor::log::download::{ActivationProof, download_longest};
use admin::auditor::log::source::LogLocation;
use caucus::{ContestId, ContestRules};
use clap::Args;
use cluster_client::connection::Connections;
use futures::future::join;
use proto::v1;
use receipt::Leaf;
use receipt::leaf::{Close, DerivedTotals, TotalsRef, TotalsRow};
use tlog::{LeafIndex, leaf_hash};

use super::checked_log;
use crate::cli::auditor::log::source::progress;
use crate::cli::auditor::results::{self, Snapshot};
use crate::cli::shared::current_report::{fetch_entries, fetch_entry};
use crate::cli::shared::{ActArgs, CliError, CliResult, SigningSession, trust, warn, warnings};

/// Certify the results; two publishers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The results page, the files and `tally results` then show \"certified\" and the date. If a figure, a
name, the roster or a withdrawal changes later, they show \"corrected since\" until the new results
are certified. With safeguards, a later report counts only if two reviewers decide so.

Close the night first: `tally close` writes the totals into the log. This command verifies the whole
log. It shows the figures, the precincts without a report, and every change that cards have made,
also to the second publisher. If the night is still open, certifying closes it for good, and the
command asks first.

In an election with the line `level 4` in its rules, only key holders' files can certify.

If paper sheets were typed, the command also shows the last two lines of `tally canvass`. Missing
paper does not stop it: your party's rules decide.

Examples:
  tally certify --key publisher-1.key --key publisher-2.key
  tally certify --key publisher-1.key --sign-only results.note   # at one machine
  tally sign results.note --key publisher-2.key                  # at another")]
pub(crate) struct Certify {}

/// How many entries are requested from a node at a time.
const PAGE_SIZE: u64 = 256;

const RESULTS_CHANGED: &str = "the results have changed since the last totals in the log";

impl ActArgs for Certify {
    const QUESTION: &'static str = "Certify these results?";

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let what = "no nodes were given to fetch the results from";
        let connections = session.require_connections(what)?;
        let results = fetch_results(connections, None).await?;
        let certified = newest_totals(connections, results.tree_size).await?;
        show_results(session, connections, &certified, results).await?;
        Ok(certification(session, &certified))
    }
}

fn certification(session: &SigningSession, totals: &TotalsRef) -> Leaf {
    Leaf::Close(Close {
        header: session.new_header(),
        reason: totals.reason(),
    })
}

/// Shows the figures of a note that certifies results, before another person signs it.
pub(super) async fn show_certified(session: &SigningSession, leaf: &Leaf) -> CliResult<()> {
    let Leaf::Close(close) = leaf else {
        return Ok(());
    };
    match (close.certified_totals(), &session.connections) {
        (None, _) => Ok(()),
        (Some(certified), Some(connections)) => {
            let results = fetch_results(connections, None).await?;
            show_results(session, connections, &certified, results).await
        }
        (Some(_), None) => {
            warn("cannot show the figures that you certify without --nodes");
            Ok(())
        }
    }
}

/// Fetches all recorded results, also those that are not released, because the totals include them. Without `contest`
/// they have the rows of all contests.
async fn fetch_results(
    connections: &Connections,
    contest: Option<ContestId>,
) -> CliResult<v1::ResultsSnapshot> {
    let request = v1::GetResultsRequest {
        units: false,
        local: false,
        unreleased: true,
        contest: contest.map_or_default(|id| id.to_string()),
        all_contests: contest.is_none(),
    };
    results::fetch(connections, request).await
}

async fn newest_totals(connections: &Connections, tree_size: u64) -> CliResult<TotalsRef> {
    let mut end = tree_size;
    while end > 0 {
        let from = end.saturating_sub(PAGE_SIZE);
        let mut next = from;
        let mut newest = None;
        // A node returns fewer entries at a time if they are long.
        while next < end {
            let page = fetch_entries(connections, next, end.saturating_sub(next)).await?;
            for entry in &page.entries {
                if parse_totals(entry).is_some() {
                    newest = Some(TotalsRef {
                        index: LeafIndex::new(next),
                        hash: leaf_hash(entry),
                    });
                }
                next = next.saturating_add(1);
            }
            if page.entries.is_empty() {
                break;
            }
        }
        if let Some(newest) = newest {
            return Ok(newest);
        }
        end = from;
    }
    Err(no_totals_failure("the log has no totals yet"))
}

fn parse_totals(entry: &[u8]) -> Option<DerivedTotals> {
    match Leaf::parse_entry(entry) {
        Ok((Leaf::Totals(totals), _)) => Some(totals),
        _ => None,
    }
}

async fn show_results(
    session: &SigningSession,
    connections: &Connections,
    certified: &TotalsRef,
    results: v1::ResultsSnapshot,
) -> CliResult<()> {
    let entry = fetch_entry(connections, certified.index.get()).await?;
    let totals = parse_totals(&entry).filter(|_| leaf_hash(&entry) == certified.hash);
    let totals = totals.ok_or_else(|| {
        let what = format!("entry {} is not the totals to certify", certified.index);
        CliError::invalid(what).advise("ask another node with --nodes")
    })?;
    let contests = contests_text(session, connections, &totals, &results).await?;
    let running_step = progress(session.output, "verifying", &session.election);
    // The check comes second, so it notices every change that the fetched figures include.
    let check = Box::pin(expect_current_totals(session, connections, certified));
    let sources = LogLocation::nodes(connections);
    let proof = ActivationProof::ByReplay;
    let download = download_longest(session.output, &sources, &session.election, proof);
    let (checked, archive) = join(check, Box::pin(download)).await;
    checked?;
    let log_summary = checked_log::verify_and_describe(session, archive?.folder(), certified)?;
    drop(running_step);
    session.explain(&contests);
    session.explain(&log_summary);
    Ok(())
}

async fn expect_current_totals(
    session: &SigningSession,
    connections: &Connections,
    certified: &TotalsRef,
) -> CliResult<()> {
    let close = certification(session, certified);
    let effect = connections.effect_of(&close.text()).await;
    let action = "check whether the totals are current";
    let effect = effect.map_err(|error| trust::no_answer_failure(action, &error))?;
    if effect.totals_outdated {
        return Err(no_totals_failure(RESULTS_CHANGED));
    }
    Ok(())
}

/// The results of every contest in words, if each matches the totals.
async fn contests_text(
    session: &SigningSession,
    connections: &Connections,
    totals: &DerivedTotals,
    all_results: &v1::ResultsSnapshot,
) -> CliResult<String> {
    let mut texts = Vec::new();
    for contest_rules in session.rules().contests_in_order() {
        let results = match contest_rules.contest_heading() {
            Some(contest) => fetch_results(connections, Some(contest.id)).await?,
            None => all_results.clone(),
        };
        let is_current = |row| matches_results(contest_rules, row, &results.statewide);
        if !totals.rows.iter().all(is_current) {
            return Err(no_totals_failure(RESULTS_CHANGED));
        }
        let snapshot = Snapshot::from(results);
        let network = &session.options.remote.network;
        texts.push(snapshot.to_text(false, &snapshot.wording(session.output, network).await));
    }
    Ok(texts.join("\n\n"))
}

fn no_totals_failure(what: &str) -> CliError {
    CliError::usage(what).advise(warnings::CLOSE_FIRST_ADVICE)
}

/// Whether a row of the totals has the result that is shown. Its other numbers include the test line.
fn matches_results(
    contest_rules: &ContestRules,
    row: &TotalsRow,
    current: &[v1::GroupResult],
) -> bool {
    let id = row.group.as_ref();
    let id_in_contest = id.and_then(|id| contest_rules.group_in_contest(id));
    let Some((group, signed_result)) = id_in_contest.zip(row.sde.as_ref()) else {
        return true;
    };
    let result = match current.iter().find(|it| it.group == group.as_str()) {
        Some(current) if contest_rules.award().is_some() => current.sde_exact.clone(),
        current => format!("{}/1", current.map_or(0, |it| it.result)),
    };
    signed_result.as_str() == result
}
