//! The routes of headquarters that the client's commands use.

use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use headquarters::Desk;
use tlog::b64;

use super::Api;
use crate::night::fixture::LedgerNight;

/// Headquarters without signed-in people, with the fields of the first release that had it.
pub(super) fn empty_desk(night: &LedgerNight) -> Desk {
    let desk = serde_json::json!({
        "election": night.election.id().to_string(),
        "genesis": b64::encode_hash(night.election.genesis()),
        "rehearsal": true,
        "queues": [],
        "stations": [],
        "doors": [],
        "offered": [],
    });
    serde_json::from_value(desk).unwrap()
}

pub(super) fn router(api: Api) -> Router {
    Router::new()
        .route("/v1/headquarters", get(desk))
        .route("/v1/headquarters/acts", post(act))
        .with_state(api)
}

async fn desk(State(api): State<Api>) -> Result<Json<Desk>, (StatusCode, String)> {
    let refused = |(status, body)| (StatusCode::from_u16(status).unwrap(), body);
    api.responses().desk.map(Json).map_err(refused)
}

async fn act(api: State<Api>, body: Bytes) -> Result<Json<Desk>, (StatusCode, String)> {
    let request = String::from_utf8(body.to_vec()).unwrap();
    api.requests.lock().unwrap().from_desks.push(request);
    desk(api).await
}
