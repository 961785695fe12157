//! `GET /v1/headquarters/room`: the overview for supervisors, in addition to the people and the queues.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use headquarters::{Headquarters, Machines, Pace, Refusal, Role, Room};
use ledger::View;

use super::signed_in::SignedIn;
use crate::figures::timeline_reader::TimelineReader;
use crate::front::answer;
use crate::front::problem::Problem;
use crate::{Core, ReadFor};

/// `GET /v1/headquarters/room`
pub(crate) async fn room(
    State(core): State<Arc<Core>>,
    State(timeline): State<Arc<TimelineReader>>,
    SignedIn(person): SignedIn,
) -> Result<Response, Problem> {
    if person.is_none_or(|person| person.role != Role::Supervisor) {
        return Err(Refusal::NotYours.into());
    }
    let (came, seconds) = timeline
        .read(&core)
        .await?
        .came_lately(core.clock.seconds().get());
    let reading = core.read_tables(ReadFor::Chair, move |core, tables| {
        let work = Headquarters::new(tables, core.clock.millis().get());
        let view = View::new(tables);
        let expected = view
            .shared_roster()?
            .map_or(0, |roster| roster.unit_count());
        let pace = Pace {
            reported: view.counts()?.reported,
            expected: u64::try_from(expected).unwrap_or(u64::MAX),
            came,
            within: Duration::from_secs(seconds),
        };
        Ok(Room {
            items: work.open_items()?,
            forecast: work.forecast(pace)?,
            machines: machines(core),
        })
    });
    Ok(answer::json(StatusCode::OK, &reading.await?))
}

fn machines(core: &Core) -> Machines {
    let status = core.replica.status();
    let voters = &status.members.voters;
    let now = core.uptime();
    // `has_leader` locks the same observations, so it is called later.
    let answer = core.observed().present(voters, status.ordinal, now);
    Machines {
        nodes: voters.len(),
        answer,
        record: core.has_leader(),
    }
}
