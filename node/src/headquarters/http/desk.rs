//! Everything that a desk of headquarters may see, in one document. Signed-in callers send the session that their
//! browser has created in `authorization: Bearer`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::extract::State;
use axum::http::{Extensions, HeaderMap};
use headquarters::{
    DecisionView, Desk, Headquarters, ItemId, KeyStatus, Me, Offer, OfferedKey, Person, Queue,
    Role, SecretHash, SecurityKeyView, Session,
};
use ledger::{Fault, RuleLevel, Tables, View};
use receipt::leaf::Role as KeyRole;
use tlog::b64;

use crate::cache_headers::STATE_AGE_HEADER;
use crate::figures::snapshot::confirmed_ms_ago;
use crate::front::claim::session_hash;
use crate::front::networks;
use crate::front::response::{self, Reply};
use crate::headquarters::erase;
use crate::{Core, ReadPriority};

/// `GET /v1/headquarters`. A node without a leader answers too, so a header gives the age of its state.
pub(crate) async fn desk(
    State(core): State<Arc<Core>>,
    extensions: Extensions,
    headers: HeaderMap,
) -> Reply {
    let session = session_hash(&headers);
    let caller_kind = match networks::check(&core.config.desks, &extensions) {
        Ok(()) => CallerKind::Volunteer,
        // Registrars sign lists from any network, and need the nodes' time for it.
        Err(_outside) if session.is_none() => CallerKind::Outsider,
        Err(refusal) => return Err(refusal.into()),
    };
    let mut response = desk_response(&core, session, caller_kind, None).await?;
    let age_ms = confirmed_ms_ago(&core);
    let headers = response.headers_mut();
    headers.insert(STATE_AGE_HEADER, age_ms.into());
    Ok(response)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CallerKind {
    Registrar,
    Volunteer,
    /// A caller outside the networks of headquarters. It does not see the waiting work.
    Outsider,
}

pub(super) async fn desk_response(
    core: &Arc<Core>,
    session: Option<SecretHash>,
    caller_kind: CallerKind,
    new_item: Option<ItemId>,
) -> Reply {
    let waiting_work = core.api.desk_cache.waiting_work(core).await?;
    let lookup = core.read_tables(ReadPriority::High, move |core, tables| {
        let hq = Headquarters::new(tables, core.now().get());
        let view = View::new(tables);
        let signed_in = session.map_or(Ok(None), |it| hq.signed_in_person(&it))?;
        let active = core.manifests.current(&view)?;
        let mut desk = Desk {
            election: core.whoami.election.clone(),
            genesis: b64::encode_hash(&core.whoami.genesis),
            rehearsal: active.is_some_and(|active| active.is_rehearsal()),
            embargoed: view.is_embargoed()?,
            time: Some(hq.now_ms()?),
            proofs: view.is_rule_active(RuleLevel::PROVEN_DESK_ACTIONS)?,
            queues: waiting_work.queues.clone(),
            mailbox_silent_seconds: waiting_work.mailbox_idle_seconds,
            made: new_item,
            forgotten: erase::last_erasure(core, &hq)?,
            still_open: hq.deletion_blocker()?,
            ..Desk::default()
        };
        match caller_kind {
            CallerKind::Registrar => {
                desk.offered = keys_awaiting_enrolment(&view, &hq)?;
                desk.cards = Some(hq.card_holders()?);
            }
            CallerKind::Outsider => desk.queues.clear(),
            CallerKind::Volunteer => {}
        }
        if let Some((person, session)) = signed_in {
            if hq.key_status(&desk.election, person.number)? != KeyStatus::Revoked {
                desk.item = hq.current_item_of(person.number)?;
                desk.given = hq.reserved_item(person.number)?;
            }
            if person.role == Role::Supervisor {
                desk.stations = hq.staff()?;
                desk.doors = hq.admission_requests()?;
            }
            if person.role.works_on(Queue::Review) {
                desk.uncounted = unit_names(&view, view.units_after_certification()?)?;
                desk.disputed = hq.disputed_unit_names()?;
                desk.recounted = unit_names(&view, hq.units_with_open_recounts()?)?;
                desk.replaced_calls = unit_names(&view, view.replaced_call_units()?)?;
            }
            if person.role == Role::Publisher {
                desk.proposals = hq.proposals()?;
            }
            desk.version = hq.desk_version()?;
            let queue_change = hq.decision_view(person.queue_change)?;
            desk.me = Some(own_profile(&view, person, queue_change, session)?);
        } else {
            // The names of the people who work here are shown only to signed-in people.
            desk.queues
                .iter_mut()
                .for_each(|queue| queue.owners.clear());
        }
        Ok(desk)
    });
    Ok(response::json(&lookup.await?))
}

/// The keys that still need the signatures of two registrars.
fn keys_awaiting_enrolment<T: Tables>(
    view: &View<'_, T>,
    hq: &Headquarters<'_, T>,
) -> Result<Vec<Offer>, Fault> {
    let mut active_keys = BTreeSet::from_iter(view.keys_of_role(KeyRole::Operator)?);
    active_keys.extend(view.keys_of_role(KeyRole::Reviewer)?);
    active_keys.extend(view.keys_of_role(KeyRole::Publisher)?);
    let mut offers = Vec::new();
    let people = hq.people()?.into_iter();
    for person in people.filter(|person| !person.dismissed) {
        let admission = hq.decision_view(person.admission)?;
        let pending_keys = person.keys.into_iter();
        let pending_keys = pending_keys.filter(|vkey| !active_keys.contains(vkey));
        offers.extend(pending_keys.map(|vkey| Offer {
            number: person.number,
            name: person.name.clone(),
            role: person.role,
            card: person.card_key.clone(),
            vouched: person.vouched_keys.get(&vkey).cloned(),
            vkey,
            admission: admission.clone(),
        }));
    }
    Ok(offers)
}

fn own_profile<T: Tables>(
    view: &View<'_, T>,
    person: Person,
    queue_change: Option<DecisionView>,
    session: Session,
) -> Result<Me, Fault> {
    let has_card = person.has_card();
    let security_keys = person.parsed_security_keys().into_iter();
    let mut keys = Vec::new();
    for vkey in person.keys {
        keys.push(OfferedKey {
            in_force: view.is_key_of_role(person.role.signs_as(), &vkey)?,
            vouched: person.vouched_keys.contains_key(&vkey),
            vkey,
        });
    }
    let security_keys = security_keys.map(|key| SecurityKeyView {
        id: key.id,
        site: key.site,
        added: key.added,
        station: key.station,
    });
    Ok(Me {
        number: person.number,
        name: person.name,
        role: person.role,
        queue: person.queue,
        sent: queue_change,
        station: session.station,
        proven: session.key.is_some(),
        ended: person.ended,
        keys,
        has_card,
        security_keys: security_keys.collect(),
    })
}

fn unit_names<T: Tables>(
    view: &View<'_, T>,
    units: Vec<caucus::UnitId>,
) -> Result<BTreeMap<String, String>, Fault> {
    let entries = units.into_iter().map(|id| {
        let name = view.unit(&id)?.map(|it| it.unit.name);
        Ok((id.to_string(), name.unwrap_or_default()))
    });
    entries.collect()
}
