//! Reads `?contest=ID` for a handler. An unknown id gets 404 with the known ones.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{FromRef, FromRequestParts, Query};
use axum::http::request::Parts;
use caucus::ContestId;

use crate::Core;
use crate::figures::contest;
use crate::front::problem::Problem;

/// The contest that the query names, by default the first. `None` in an election without contests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContestOrFirst(pub(crate) Option<ContestId>);

/// The contest that the query names. `None` if it names none, which means all contests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContestOrAll(pub(crate) Option<ContestId>);

impl<S: Sync> FromRequestParts<S> for ContestOrFirst
where
    Arc<Core>: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let core = Arc::<Core>::from_ref(state);
        Ok(Self(contest::choose(&core, &contest_param(parts)?)?))
    }
}

impl<S: Sync> FromRequestParts<S> for ContestOrAll
where
    Arc<Core>: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let core = Arc::<Core>::from_ref(state);
        let query = contest_param(parts)?;
        Ok(Self(contest::choose_if_named(&core, &query)?))
    }
}

fn contest_param(parts: &Parts) -> Result<String, Problem> {
    let query = Query::<BTreeMap<String, String>>::try_from_uri(&parts.uri);
    let Query(mut query) = query.map_err(|error| Problem::invalid(error.body_text()))?;
    Ok(query.remove("contest").unwrap_or_default())
}
