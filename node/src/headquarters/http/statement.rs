//! The statement of the certified result, for publishers at their desks. It has the bytes that `tally statement` writes.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Query, State};
use axum::http::StatusCode;
use headquarters::Role;
use jiff::tz::TimeZone;
use ledger::{Tables, View};
use print::pdf::Paper;
use print::statement::{CoveredLog, Document};

use super::desk_user::DeskUser;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::{Core, ReadPriority};

pub(crate) const MEDIA_TYPE: &str = "application/pdf";

/// `GET /v1/headquarters/statement?paper=`
pub(crate) async fn certified(
    State(core): State<Arc<Core>>,
    DeskUser(person): DeskUser,
    Query(query): Query<BTreeMap<String, String>>,
) -> Reply {
    if person.is_none_or(|it| it.role != Role::Publisher) {
        let message = "the statement is for publishers who are signed in";
        return Err(Problem::new(StatusCode::UNAUTHORIZED, message));
    }
    let paper_size = match query.get("paper").map(String::as_str) {
        None | Some("letter") => Paper::Letter,
        Some("a4") => Paper::A4,
        Some(_) => return Err(Problem::invalid("`paper` is letter or a4")),
    };
    // Drawing reads the whole log, so it waits until the night is over.
    let lookup = core.read_tables(ReadPriority::Low, move |core, tables| {
        let zone = core.config.publisher.time_zone.as_ref();
        let zone = zone.and_then(|name| TimeZone::get(&name.0).ok());
        let certification = View::new(tables).certification()?;
        let site_url = core.config.publisher.readers.clone();
        Ok(certification
            .map(|_| render_pdf(tables, &zone.unwrap_or(TimeZone::UTC), paper_size, site_url)))
    });
    match lookup.await? {
        Some(Ok(pdf)) => Ok(response::build(MEDIA_TYPE, "no-store", pdf)),
        Some(Err(error)) => Err(Problem::internal(error.to_string())),
        None => Err(Problem::new(
            StatusCode::CONFLICT,
            "the results are not certified",
        )),
    }
}

fn render_pdf(
    tables: &impl Tables,
    zone: &TimeZone,
    paper_size: Paper,
    site_url: Option<String>,
) -> Result<Vec<u8>, Box<dyn std::error::Error + Send + Sync>> {
    let log = CoveredLog::read(&View::new(tables))?.ok_or("the log is empty")?;
    // A replay takes seconds, and as much memory as the node has otherwise.
    let replayed;
    let state: &dyn Tables = if log.is_current {
        tables
    } else {
        replayed = ledger::state_at(tables, log.size.get().try_into()?)?;
        &replayed
    };
    let view = View::new(&state);
    let mut document = Document::read(&view, &log, zone)?.ok_or("the log is empty")?;
    document.site_url = site_url;
    Ok(document.statement(paper_size)?.to_pdf(paper_size)?)
}
