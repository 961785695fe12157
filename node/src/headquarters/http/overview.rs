//! `GET /v1/headquarters/room`: the overview for supervisors, in addition to the people and the queues.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use headquarters::{Headquarters, NodeCounts, Overview, Pace, Refusal, Role};
use ledger::View;

use super::desk_user::DeskUser;
use crate::figures::progress::Progress;
use crate::figures::timeline_reader::TimelineReader;
use crate::front::problem::Problem;
use crate::front::response;
use crate::{Core, ReadPriority};

pub(crate) async fn overview(
    State(core): State<Arc<Core>>,
    State(timeline): State<Arc<TimelineReader>>,
    DeskUser(person): DeskUser,
) -> Result<Response, Problem> {
    if person.is_none_or(|person| person.role != Role::Supervisor) {
        return Err(Refusal::NotYours.into());
    }
    let timeline = timeline.read(&core).await?;
    let now = core.now_seconds();
    let (recent_count, window_seconds) = timeline.recent_reports(now);
    let seconds_since_report = timeline.seconds_since_last_report(now);
    let lookup = core.read_tables(ReadPriority::High, move |core, tables| {
        let hq = Headquarters::new(tables, core.now().get());
        let progress = Progress::read(&View::new(tables))?;
        let pace = Pace {
            reported: progress.reported,
            expected_reports: progress.total,
            recent_reports: recent_count,
            recent_period: Duration::from_secs(window_seconds),
            since_last_report: seconds_since_report.map(Duration::from_secs),
        };
        Ok(Overview {
            items: hq.open_items()?,
            forecast: hq.forecast(pace)?,
            machines: node_counts(core),
        })
    });
    Ok(response::json(&lookup.await?))
}

/// `GET /v1/headquarters/reviews`: the reviews that somebody has begun, for signed-in people.
pub(crate) async fn reviews(
    State(core): State<Arc<Core>>,
    DeskUser(person): DeskUser,
) -> Result<Response, Problem> {
    person.ok_or(Refusal::SignedOut)?;
    let lookup = crate::headquarters::work::read(&core, |hq| {
        let mut items = hq.open_items()?;
        items.retain(|item| item.queue == headquarters::Queue::Review);
        Ok(items)
    });
    Ok(response::json(&lookup.await?))
}

pub(crate) fn node_counts(core: &Core) -> NodeCounts {
    let status = core.replica.status();
    let voters = &status.members.voters;
    let now = core.uptime();
    // `has_leader` locks the same observations, so it is called later.
    let responding = core
        .observations()
        .count_present(voters, status.ordinal, now);
    NodeCounts {
        nodes: voters.len(),
        responding,
        is_recording: core.has_leader(),
    }
}
