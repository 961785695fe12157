//! The changes since a position in the log, and the results as files.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use axum::response::{IntoResponse, Response};
use export::Download;

use super::packed::smaller;
use crate::caching::Published;
use crate::figures::contest_query::ChosenContest;
use crate::figures::issues::Issues;
use crate::figures::issues::NotIssued;
use crate::front::answer::{JSON, NOW, TaggedContent};
use crate::front::problem::Problem;

/// The size of the log that a file was made from.
const TREE_SIZE: HeaderName = HeaderName::from_static("tally-tree-size");

/// `GET /v1/feed?contest=&cursor=&limit=`
pub(super) async fn page(
    State(issues): State<Arc<Issues>>,
    Query(query): Query<BTreeMap<String, String>>,
    ChosenContest(contest): ChosenContest,
    published: Published,
) -> Result<Response, Problem> {
    let number = |name: &str| match query.get(name) {
        None => Ok(0),
        Some(text) => note::parse_decimal(text)
            .ok_or_else(|| Problem::bad(format!("`{name}` is a number, from 0"))),
    };
    let page = issues
        .page(contest, number("cursor")?, number("limit")?)
        .await?;
    Ok(([(header::CONTENT_TYPE, JSON)], published, page.json).into_response())
}

/// `GET /v1/exports/{format}?contest=`
pub(super) async fn file(
    State(issues): State<Arc<Issues>>,
    Path(format): Path<String>,
    ChosenContest(contest): ChosenContest,
    published: Published,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let format = Download::parse(&format).ok_or_else(|| Problem::not_found(Download::CHOICES))?;
    let issue = issues.for_file(format, contest).await?;
    let file = issues.file(&issue, format).await?;
    let name = format.file_name(&issue.publication);
    let named = HeaderValue::try_from(format!("attachment; filename=\"{name}\""));
    let named = named.unwrap_or_else(|_| HeaderValue::from_static("attachment"));
    let size = HeaderValue::from(issue.publication.log.size.get());
    // The same log always gives the same file, except for the time of its creation.
    let tagged = TaggedContent {
        tag: merkle::sha256(&file.plain),
        keep: NOW,
        kind: format.media_type(),
    };
    let own = [(header::CONTENT_DISPOSITION, named), (TREE_SIZE, size)];
    let file = tagged.answer(&headers, || smaller(&file, &headers));
    Ok((own, published, file).into_response())
}

impl From<NotIssued> for Problem {
    fn from(error: NotIssued) -> Self {
        let sentence = error.to_string();
        match error {
            NotIssued::Read(error) => error.into(),
            NotIssued::Undated => Self::unavailable(format!("{sentence}; use another node")),
            NotIssued::Unsound(_) | NotIssued::Unwritten => Self::broken(sentence),
            NotIssued::BeyondLog => Self::bad(sentence),
        }
    }
}
