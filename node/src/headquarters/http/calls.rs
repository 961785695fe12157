//! The status of a chair's call: her place in the queue, her waiting time, headquarters' questions and its messages to
//! her. Only the chair herself can read this. Anyone who knew which chairs are waiting for a call could phone them and
//! claim to be headquarters.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::{Extensions, HeaderMap, StatusCode};
use headquarters::{CallStatus, EnteredReport, Headquarters, MessageToChair};
use ledger::View;

use super::desk_cache::CALLS_MAX_AGE;
use crate::front::Caller;
use crate::front::claim::signed_request;
use crate::front::path::unit_id;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::headquarters::work;
use crate::{Core, ReadPriority};

/// `GET /v1/units/{unit}/call`. A caller without a signed request gets an empty status.
pub(crate) async fn call_status(
    State(core): State<Arc<Core>>,
    extensions: Extensions,
    headers: HeaderMap,
    Path(unit): Path<String>,
) -> Reply {
    let id = unit_id(&unit)?;
    let Some(signed_request) = signed_request(&headers) else {
        return Ok(response::json(&CallStatus::default()));
    };
    let path_unit = id.clone();
    let read = core.read_tables(ReadPriority::High, move |core, tables| {
        let hq = Headquarters::new(tables, core.now().get());
        let signer_unit = hq.verify_call_question(&signed_request)?;
        if !signer_unit.is_ok_and(|signer_unit| signer_unit == path_unit.as_str()) {
            return Ok((false, None));
        }
        Ok((true, View::new(tables).newest_operator_report(&path_unit)?))
    });
    let (is_chair, operator_report) = read.await?;
    let caller = Caller::from_extensions(&extensions);
    core.admission.record_authenticity(&caller, is_chair);
    if !is_chair {
        let message = "only the chair of a precinct is told of her call";
        return Err(Problem::new(StatusCode::FORBIDDEN, message));
    }
    let cache = &core.api.desk_cache;
    let read = work::read(&core, |hq| hq.call_progress_by_unit());
    let calls = cache.call_progress.get_fresh(CALLS_MAX_AGE, read).await?;
    let progress = calls.get(id.as_str());
    let read = work::read(&core, |hq| hq.messages());
    let messages = cache.messages.get_fresh(CALLS_MAX_AGE, read).await?;
    let unread_messages = messages.unread_by(id.as_str()).map(|it| MessageToChair {
        number: it.number,
        note: it.note.clone(),
        enrolment: it.enrolment.clone(),
    });
    let call = CallStatus {
        origin: core.whoami.origin.to_string(),
        waits: progress.is_some(),
        progress: progress.cloned().unwrap_or_default(),
        messages: unread_messages.collect(),
        entered: operator_report.map(|(leaf, counts)| EnteredReport {
            leaf_hash: leaf.hash.to_hex(),
            counts,
        }),
    };
    Ok(response::json(&call))
}
