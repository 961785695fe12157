//! `Activity`: the counts and times that the health page shows.

use std::time::Duration;

use headquarters::Queue;
use headquarters::readiness::CanaryReports;
use ledger::{Fault, View};
use proto::v1::activity_server::Activity;
use proto::v1::{GetActivityRequest, NodeActivity, node_activity};
use replica::rocks::TablesSnapshot;
use tonic::{Request, Response};

use super::{Reply, Service};
use crate::figures::progress::Progress;
use crate::front::networks;
use crate::headquarters::work;
use crate::operations::canary_reports;
use crate::{Core, ReadPriority};

/// Any caller may ask, so the state is read at most this often.
const MAX_AGE: Duration = Duration::from_millis(500);

#[tonic::async_trait]
impl Activity for Service {
    async fn get_activity(&self, request: Request<GetActivityRequest>) -> Reply<NodeActivity> {
        let core = &self.core;
        let read = core.read_tables(ReadPriority::High, read_activity);
        let cached = self.activity.get_fresh(MAX_AGE, read).await?;
        let mut activity = NodeActivity::clone(&cached);
        if networks::check(&core.config.desks, request.extensions()).is_err() {
            activity.desks = None;
        }
        Ok(Response::new(activity))
    }
}

fn read_activity(core: &Core, tables: &TablesSnapshot<'_>) -> Result<NodeActivity, Fault> {
    let view = &View::new(tables);
    let progress = Progress::read(view)?;
    let title = view.shared_rules()?.map(|rules| rules.title().to_owned());
    let zone = core.config.publisher.time_zone.clone();
    let witnesses = core.observations().witnesses.values().cloned().collect();
    Ok(NodeActivity {
        title: title.unwrap_or_default(),
        time_zone: zone.map_or_default(|zone| zone.0),
        precincts: progress.total,
        reported: progress.reported,
        stalled_seconds: progress.stalled_seconds(core, view)?,
        test_report_seconds: match canary_reports::read(core, view)? {
            CanaryReports::AgesInSeconds(ages) => ages.first().copied(),
            CanaryReports::NoTestLine => None,
        },
        last_minute: Some(core.recent_answers.sum(core.uptime())),
        flush_microseconds: u64::try_from(core.replica.flush_time().as_micros())
            .unwrap_or(u64::MAX),
        desks: Some(desk_activity(core, tables)?),
        witnesses,
    })
}

fn desk_activity(core: &Core, tables: &TablesSnapshot<'_>) -> Result<node_activity::Desks, Fault> {
    let waiting_work = work::waiting_work(core, tables)?;
    let queue = |kind| {
        let matching_queue = waiting_work.queues.iter().find(|queue| queue.queue == kind);
        matching_queue.map(|queue| node_activity::Queue {
            waiting: queue.waiting,
            oldest_seconds: queue.oldest_seconds.unwrap_or_default(),
        })
    };
    Ok(node_activity::Desks {
        calls: queue(Queue::Calls),
        photographs: queue(Queue::Photos),
        reviews: queue(Queue::Review),
        mailbox_silent_seconds: waiting_work.mailbox_idle_seconds,
    })
}
