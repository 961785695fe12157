//! The canary's comparison of the totals that the nodes publish.
//!
//! Reports arrive while it asks. So it asks all nodes three times, and judges the second answers only if most nodes gave
//! the same figures before and after them. A node that cannot reach the leader gives no answer, and is not judged.

use std::convert::Infallible;
use std::time::Duration;

use cluster_client::agreement::Comparable as _;
use cluster_client::answer::NodeFailure;
use cluster_client::connection::Connections;
use proto::v1::{GetResultsRequest, ResultsSnapshot};

use crate::health::observation::Comparison;

const CHECK_INTERVAL: Duration = Duration::from_secs(15);
const TIMEOUT: Duration = Duration::from_secs(2);

/// Compares until it is dropped, and tells each result. One that could not be made leaves a difference standing.
pub async fn watch(connections: Connections, on_result: impl Fn(Comparison)) -> Infallible {
    let request = GetResultsRequest {
        all_contests: true,
        ..GetResultsRequest::default()
    };
    let ask_all = async || {
        let poll = connections.ask_each_node(TIMEOUT, &request).await;
        let answers = poll.answers.into_iter().map(|(node, it)| {
            let totals = Totals {
                results: it.answer.content(),
                version: it.version,
            };
            (node.to_string(), Some(totals))
        });
        let failures = poll.failures.iter();
        let unreachable_nodes =
            failures.filter(|(_, it)| !matches!(it, NodeFailure::SameNodeAs(_)));
        let unreachable_nodes = unreachable_nodes.map(|(node, _)| (node.to_string(), None));
        answers.chain(unreachable_nodes).collect()
    };
    let mut differs = false;
    loop {
        let comparison = compare_rounds(&[ask_all().await, ask_all().await, ask_all().await]);
        if !differs || !matches!(comparison, Comparison::Unknown(_)) {
            differs = comparison.differs();
            on_result(comparison);
        }
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

struct Totals {
    results: ResultsSnapshot,
    version: String,
}

/// Releases may word the same figures differently, so during an upgrade only the totals are compared.
impl PartialEq for Totals {
    fn eq(&self, other: &Self) -> bool {
        if self.version == other.version {
            self.results == other.results
        } else {
            self.results.statewide == other.results.statewide
        }
    }
}

type Answers<F> = Vec<(String, Option<F>)>;

fn compare_rounds<F: PartialEq>([before, now, after]: &[Answers<F>; 3]) -> Comparison {
    let Some(expected) = majority_figures(before).filter(|it| majority_figures(after) == Some(it))
    else {
        return Comparison::Unknown("most nodes gave no steady totals".to_owned());
    };
    let answers = now
        .iter()
        .filter_map(|(node, it)| Some((node, it.as_ref()?)));
    match answers.clone().find(|(_, figures)| *figures != expected) {
        Some((node, _)) => Comparison::Differs(format!(
            "the node at {node} publishes other totals than most nodes"
        )),
        None => Comparison::Same(format!("the same on {} nodes", answers.count())),
    }
}

fn majority_figures<F: PartialEq>(answers: &Answers<F>) -> Option<&F> {
    let figures = || answers.iter().filter_map(|(_, it)| it.as_ref());
    figures().find(|one| figures().filter(|other| other == one).count() > answers.len() / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each digit is a node's figure, and 0 is no answer.
    fn compare_digits(rounds: [&str; 3]) -> Comparison {
        let answer = |(node, figure)| (format!("n{node}"), Some(figure).filter(|it| *it != '0'));
        compare_rounds(&rounds.map(|round| (1..).zip(round.chars()).map(answer).collect()))
    }

    #[test]
    fn judge_names_the_node_with_other_totals() {
        let sentence = "the node at n1 publishes other totals than most nodes";
        assert_eq!(
            compare_digits(["955"; 3]),
            Comparison::Differs(sentence.to_owned())
        );
    }

    #[test]
    fn judge_blames_no_node_for_a_new_report_or_a_silent_node() {
        for rounds in [
            ["555", "565", "666"],
            ["555", "555", "655"],
            ["055"; 3],
            ["095"; 3],
        ] {
            assert!(!compare_digits(rounds).differs(), "{rounds:?}");
        }
    }
}
