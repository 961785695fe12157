//! Overviews for people at headquarters: the room, the reviews and the chairs.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use headquarters::{ChairsOverview, Headquarters, NodeCounts, Overview, Pace, Refusal, Role};
use ledger::View;

use super::desk_cache::QUEUES_MAX_AGE;
use super::desk_user::DeskUser;
use crate::figures::progress::Progress;
use crate::front::response::{self, Reply};
use crate::headquarters::work;
use crate::{Core, ReadPriority};

/// `GET /v1/headquarters/room`: for supervisors, in addition to the people and the queues.
pub(crate) async fn overview(State(core): State<Arc<Core>>, DeskUser(person): DeskUser) -> Reply {
    if person.is_none_or(|person| person.role != Role::Supervisor) {
        return Err(Refusal::NotYours.into());
    }
    let timeline = core.api.timeline.read(&core).await?;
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
pub(crate) async fn reviews(State(core): State<Arc<Core>>, DeskUser(person): DeskUser) -> Reply {
    person.ok_or(Refusal::SignedOut)?;
    let lookup = work::read(&core, |hq| {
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
    let responding_nodes = core
        .observations()
        .count_present(voters, status.ordinal, now);
    NodeCounts {
        nodes: voters.len(),
        responding: responding_nodes,
        is_recording: core.has_leader(),
    }
}

/// `GET /v1/headquarters/chairs`: their phone list and progress, for people who may have to call them.
pub(crate) async fn chairs(State(core): State<Arc<Core>>, DeskUser(person): DeskUser) -> Reply {
    if !person.ok_or(Refusal::SignedOut)?.role.may_call_chairs() {
        return Err(Refusal::NotYours.into());
    }
    let read = work::read(&core, |hq| {
        Ok(ChairsOverview {
            chairs: hq.chairs()?,
            messages: hq.broadcasts()?,
        })
    });
    let cache = &core.api.desk_cache.chairs;
    let chairs = cache.get_fresh(QUEUES_MAX_AGE, read).await?;
    Ok(response::json(&*chairs))
}
