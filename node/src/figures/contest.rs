//! Chooses the contest that a caller asks for, and names it in answers. Caches use only ids that were chosen here, so
//! a caller cannot fill them with invented ones.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{FromRequestParts, Query};
use axum::http::request::Parts;
use caucus::{ContestHeading, ContestId, ElectionRules, UnitId};
use ledger::{Fault, Tables, View};
use proto::v1::ContestName;
use results::Summary;

use crate::front::problem::Problem;
use crate::{Core, ReadError};

/// The longest id that a refusal repeats. No valid id is as long.
const MAX_ECHOED_ID: usize = 40;

/// The contest with the id or name `query`, or the first if `query` is empty. `None` in an election without contests.
pub(crate) fn choose(core: &Core, query: &str) -> Result<Option<ContestId>, Problem> {
    let rules = core.read_on_this_thread(|_, tables| View::new(tables).shared_rules());
    find_contest(rules.map_err(ReadError::from)?.as_deref(), query)
}

/// Like [`choose`], but an empty `query` means all contests.
pub(crate) fn choose_if_named(core: &Core, query: &str) -> Result<Option<ContestId>, Problem> {
    if query.is_empty() {
        return Ok(None);
    }
    choose(core, query)
}

fn find_contest(rules: Option<&ElectionRules>, query: &str) -> Result<Option<ContestId>, Problem> {
    let contest_rules = rules.into_iter().flat_map(ElectionRules::contests_in_order);
    let mut ids = contest_rules.filter_map(|it| Some(it.contest_heading()?.id));
    if query.is_empty() {
        return Ok(ids.next());
    }
    if let Some(contest) = rules.and_then(|it| it.contest_named(query)?.contest_heading()) {
        return Ok(Some(contest.id));
    }
    let query = query.chars().take(MAX_ECHOED_ID);
    let query: String = query.flat_map(char::escape_debug).collect();
    let known_ids: Vec<String> = ids.map(|id| id.to_string()).collect();
    let advice = match known_ids.as_slice() {
        // The election asks one question, which has no id.
        [] => "it has only one, so name none".to_owned(),
        known_ids => format!("its contests are {}", known_ids.join(", ")),
    };
    let message = format!("the election has no contest `{query}`; {advice}");
    Err(Problem::not_found(message))
}

/// The contest of an answer, and the others. All are empty in an election without contests.
#[derive(Debug, Clone, Default)]
pub(crate) struct ContestNames {
    /// Empty for an answer about all contests.
    pub(crate) current: ContestName,
    pub(crate) others: Vec<ContestName>,
}

impl ContestNames {
    pub(crate) fn read<T: Tables>(view: &View<'_, T>) -> Result<Self, Fault> {
        let rules = view.of_contest(None).shared_rules()?;
        Ok(rules.map_or_default(|rules| Self::new(&rules, view.contest())))
    }

    pub(crate) fn of(summary: &Summary) -> Self {
        let heading = summary.rules.contest_heading();
        Self::new(&summary.state.whole_rules, heading.map(|it| it.id))
    }

    fn new(rules: &ElectionRules, current: Option<ContestId>) -> Self {
        let mut names = Self::default();
        let contest_rules = rules.contests_in_order();
        for contest in contest_rules.filter_map(|it| it.contest_heading()) {
            if Some(contest.id) == current {
                names.current = encode_name(contest);
            } else {
                names.others.push(encode_name(contest));
            }
        }
        names
    }
}

pub(crate) fn encode_name(contest: &ContestHeading) -> ContestName {
    ContestName {
        id: contest.id.to_string(),
        name: contest.name.clone(),
    }
}

/// The contests on a unit's sheet, also if the unit was closed or merged. `view` must show the whole election.
pub(crate) fn unit_contests<T: Tables>(
    view: &View<'_, T>,
    id: &UnitId,
) -> Result<Vec<ContestId>, Fault> {
    let rules = view.shared_rules()?.filter(|rules| rules.has_contests());
    let Some(rules) = rules else {
        return Ok(Vec::new());
    };
    let roster = view.shared_roster()?;
    let unit_rules = match roster.as_ref().and_then(|roster| roster.unit(id)) {
        Some(unit) => Some(rules.of_unit(unit)),
        None => view.unit(id)?.map(|closed| rules.of_unit(&closed.unit)),
    };
    let contest_rules = unit_rules
        .into_iter()
        .flat_map(ElectionRules::contests_in_order);
    let contests = contest_rules.filter_map(|it| it.contest_heading());
    Ok(contests.map(|it| it.id).collect())
}

/// The contest that `?contest=` names, by default the first. `None` in an election without contests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContestOrFirst(pub(crate) Option<ContestId>);

/// The contest that `?contest=` names. `None` if it names none, which means all contests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContestOrAll(pub(crate) Option<ContestId>);

impl FromRequestParts<Arc<Core>> for ContestOrFirst {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, core: &Arc<Core>) -> Result<Self, Problem> {
        choose(core, &contest_param(parts)?).map(Self)
    }
}

impl FromRequestParts<Arc<Core>> for ContestOrAll {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, core: &Arc<Core>) -> Result<Self, Problem> {
        choose_if_named(core, &contest_param(parts)?).map(Self)
    }
}

fn contest_param(parts: &Parts) -> Result<String, Problem> {
    let query = Query::<BTreeMap<String, String>>::try_from_uri(&parts.uri);
    let Query(mut query) = query.map_err(|error| Problem::invalid(error.body_text()))?;
    Ok(query.remove("contest").unwrap_or_default())
}
