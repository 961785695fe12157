//! Asks several nodes for the same figures, because one node's word proves nothing about the others.

use cluster_client::answer::NodeFailure;
use cluster_client::connection::Connections;
use proto::v1;
use tonic::transport::Channel;

/// How many nodes have given one answer.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Agreement {
    agreeing_nodes: usize,
    nodes: usize,
}

impl Agreement {
    /// Asks until most of the given nodes have answered so that `is_alike` holds, or all have had their turn.
    pub(crate) async fn count<T, F>(
        connections: &Connections,
        ask: impl Fn(Channel) -> F,
        is_alike: impl Fn(T) -> bool,
    ) -> Self
    where
        F: Future<Output = Result<tonic::Response<T>, tonic::Status>>,
    {
        let nodes = connections.addresses().count();
        let mut agreement = Self {
            agreeing_nodes: 0,
            nodes,
        };
        let accept = |answer| {
            agreement.agreeing_nodes += usize::from(is_alike(answer));
            let too_few = || NodeFailure::Unavailable("too few nodes agree".to_owned());
            agreement.is_majority().then_some(()).ok_or_else(too_few)
        };
        // The count tells the caller all that a failure would.
        let _ = connections.ask_any_that(ask, accept).await;
        agreement
    }

    /// One node is no majority, also if only one was given.
    pub(crate) const fn is_majority(self) -> bool {
        self.agreeing_nodes > 1 && self.agreeing_nodes > self.nodes / 2
    }

    /// `source` names the node whose answer is shown.
    pub(crate) fn text(self, source: &str) -> String {
        if self.is_majority() {
            format!(
                "the same on at least {} of {} nodes",
                self.agreeing_nodes, self.nodes
            )
        } else {
            format!("says {source}; NOT CONFIRMED by most nodes")
        }
    }
}

/// Results without what differs between sound nodes. Those of different releases also differ in their sentences.
pub(crate) fn comparable_figures(results: v1::ResultsSnapshot) -> impl PartialEq + Clone {
    let areas = [results.districts, results.counties, results.pools].concat();
    let areas = areas.into_iter().map(|it| (it.id, it.groups, it.verified));
    let ranking = results.summary.and_then(|it| it.ranking).map(|it| it.order);
    let totals = [results.statewide, results.recomputed, results.verified];
    let progress = [
        results.units_reported,
        results.units_verified,
        results.units_held,
    ];
    let rows = (areas.collect::<Vec<_>>(), results.units, results.national);
    (totals, ranking, progress, rows, results.certification)
}
