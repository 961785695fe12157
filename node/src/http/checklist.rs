//! The checklist before the night. This file gathers the facts; `headquarters::readiness` judges them.

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::StatusCode;
use headquarters::readiness::{ClusterFacts, Findings, Readiness};
use headquarters::{Role, parse_signed_text};
use tlog::{SignedNote, b64};

use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::headquarters::http::desk_user::DeskUser;
use crate::headquarters::http::overview::node_counts;
use crate::operations::{canary_reports, readiness as health};
use crate::orders::authorization::signed_by_admin;
use crate::orders::members::cluster_status;
use crate::{Core, ReadPriority};

/// `GET /v1/headquarters/readiness`. Findings name machines and their weaknesses, so only supervisors get them.
pub(crate) async fn list(State(core): State<Arc<Core>>, DeskUser(person): DeskUser) -> Reply {
    let mut list = node_checklist(&core).await?;
    if person.is_some_and(|person| person.role == Role::Supervisor) {
        let now = core.clock.seconds().get();
        list = list.with_checks(core.api.machine_checks.lock().current(now));
    }
    Ok(response::json(&list))
}

/// `POST /v1/headquarters/findings`. Administrators may call from any network, as with their orders.
pub(crate) async fn submit_findings(State(core): State<Arc<Core>>, body: Bytes) -> Reply {
    let malformed = || Problem::invalid("this is not a signed note with findings");
    let note = SignedNote::parse(&body).ok().ok_or_else(malformed)?;
    let findings: Findings = parse_signed_text(note.text()).ok_or_else(malformed)?;
    let is_admin = core.read_low_priority(move |_, view| signed_by_admin(view, &note));
    if !is_admin.await? {
        let message = "the key is not that of an administrator of this election";
        return Err(Problem::new(StatusCode::FORBIDDEN, message));
    }
    let genesis = b64::encode_hash(&core.whoami.genesis);
    let now = core.clock.seconds().get();
    let machine_checks = &core.api.machine_checks;
    let result = machine_checks.lock().store(findings, &genesis, now);
    result.map_err(|error| Problem::invalid(error.to_string()))?;
    let list = node_checklist(&core).await?;
    let list = list.with_checks(machine_checks.lock().current(now));
    Ok(response::json(&list))
}

async fn node_checklist(core: &Arc<Core>) -> Result<Readiness, Problem> {
    let headcount = core.api.desk_cache.headcount(core).await?;
    let lookup = core.read_with(ReadPriority::High, |core, view| {
        Ok((canary_reports::read(core, view)?, view.has_safeguards()?))
    });
    let (canary, has_safeguards) = lookup.await?;
    let checks = health::current_checks(core).await;
    let faults = checks
        .iter()
        .filter_map(|it| it.failure().or_else(|| it.warning()));
    let faults = faults.map(|fault| format!("{}: {fault}", core.whoami.id));
    let members = cluster_status(core, None).members.into_iter();
    let cluster = ClusterFacts {
        node_counts: node_counts(core),
        faults: faults.collect(),
        allowed_builds: core.disk.allowed_builds.names(),
        other_build_members: members.filter(|it| it.excluded).map(|it| it.name).collect(),
        canary,
    };
    Ok(Readiness {
        lacks_safeguards: !has_safeguards,
        ..Readiness::of_node(&cluster, (*headcount).clone())
    })
}
