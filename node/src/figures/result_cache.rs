//! The newest results, which all outputs of one size of the log share.

use std::collections::BTreeMap;

use caucus::ContestId;
use ledger::{Fault, View};
use parking_lot::Mutex;
use replica::rocks::TablesSnapshot;
use results::{ElectionResult, Visibility};

/// Under `None` the result of the whole election.
#[derive(Debug, Default)]
pub(crate) struct ResultCache(Mutex<BTreeMap<(Visibility, Option<ContestId>), ElectionResult>>);

impl ResultCache {
    /// The result of the view's contests. It takes no preview, because one can differ from the state at the same size.
    pub(crate) fn read(
        &self,
        view: &View<'_, TablesSnapshot<'_>>,
        visibility: Visibility,
    ) -> Result<Option<ElectionResult>, Fault> {
        let root = view.root()?;
        let contest = view.contest();
        let cached = [contest, None].into_iter().find_map(|key| {
            let result = self.0.lock().get(&(visibility, key)).cloned();
            result
                .filter(|it| it.state.log_head.root == root)?
                .of_contest(contest)
        });
        if cached.is_some() {
            return Ok(cached);
        }
        let result = ElectionResult::read(view, visibility)?;
        let mut results = self.0.lock();
        results.retain(|_, it| it.state.log_head.root == root);
        results.extend(result.clone().map(|it| ((visibility, contest), it)));
        Ok(result)
    }
}
