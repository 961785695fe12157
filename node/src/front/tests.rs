//! Which calls the node admits, and which it rejects.

use super::policy::NoteTransport;
use super::*;
use crate::front::source::tests::source;

const CHAIR: KeyId = KeyId::from_bytes([1; 4]);

const NOTE: CallPolicy = CallPolicy {
    class: Class::Submission(NoteTransport::Grpc),
    request_body: policy::RequestBody::UpToBytes(SMALL_BODY_BYTES),
    response_timeout: None,
    total_timeout: None,
    needs_election: true,
    writes_to_log: true,
    allows_any_origin: false,
    ..policy::OPERATIONS
};

const READ: CallPolicy = CallPolicy {
    class: Class::PublicRead,
    writes_to_log: false,
    ..NOTE
};

fn admission_with(limits: Limits) -> Admission {
    Admission::new(limits, Arc::new(Metrics::new().unwrap()))
}

fn admission() -> Admission {
    admission_with(Limits {
        submissions_in_flight: 1,
        strangers_in_flight: 1,
        reads_in_flight: 1,
        ..Limits::default()
    })
}

/// Requests a permit for a note from a source. The note names `key`, if there is one.
fn admit_note(
    admission: &Admission,
    last_octet: u8,
    key: Option<KeyId>,
) -> Result<Permit, RejectReason> {
    admit_call(
        admission,
        &NOTE,
        last_octet,
        key.map_or(Claim::Nothing, Claim::Key),
    )
}

/// Requests a permit for a call from a source that makes this claim.
fn admit_call(
    admission: &Admission,
    policy: &CallPolicy,
    last_octet: u8,
    claim: Claim,
) -> Result<Permit, RejectReason> {
    admission.admit(
        policy,
        admission.classify_caller(policy.class, source(last_octet), claim),
    )
}

fn admit_chair(admission: &Admission) -> Result<Permit, RejectReason> {
    admit_note(admission, 1, Some(CHAIR))
}

fn admit_read(admission: &Admission, last_octet: u8) -> Result<Permit, RejectReason> {
    admit_call(admission, &READ, last_octet, Claim::Nothing)
}

#[test]
fn no_class_takes_the_places_of_another() {
    let admission = admission();
    let _read = admit_read(&admission, 1).unwrap();
    let _stranger = admit_note(&admission, 1, None).unwrap();
    let next_admission = admit_note(&admission, 2, None);
    assert_eq!(next_admission.unwrap_err(), RejectReason::InFlight);
    let _chair = admit_chair(&admission).unwrap();
    for class in [
        Class::Page,
        Class::ChairRead,
        Class::ResultsStream,
        Class::Desk,
        Class::Photograph,
        Class::Manifest,
        Class::Order,
        Class::Founding,
        Class::Probe,
        Class::Operations,
    ] {
        let policy = CallPolicy { class, ..READ };
        let caller = admission.classify_caller(class, source(1), Claim::Nothing);
        let permits: Vec<_> =
            std::iter::from_fn(|| admission.admit(&policy, caller).ok()).collect();
        assert!(!permits.is_empty(), "{class:?}");
    }
}

/// A source that names a key but sends invalid signatures counts as a stranger. Another caller behind the same address
/// does not.
#[test]
fn a_claim_whose_signatures_failed_loses_the_reserved_lane_and_nobody_else() {
    let admission = admission();
    let other = KeyId::from_bytes([2; 4]);
    for _ in 0..3 {
        drop(admit_note(&admission, 1, Some(other)).unwrap());
        let caller = admission.classify_caller(NOTE.class, source(1), Claim::Key(other));
        admission.record_authenticity(&caller, false);
    }
    let _stranger = admit_note(&admission, 3, None).unwrap();
    let suspect = admit_note(&admission, 1, Some(other));
    assert_eq!(suspect.unwrap_err(), RejectReason::InFlight);
    admit_chair(&admission).unwrap();
}

/// The names of keys are public. A source therefore gets only a few permits until one of its notes was authentic, so
/// that many calls under other people's names cannot take all permits.
#[test]
fn a_source_has_few_places_until_it_has_proved_itself() {
    let admission = admission_with(Limits::default());
    let mut permits = Vec::new();
    while let Ok(permit) = admit_chair(&admission) {
        permits.push(permit);
    }
    assert_eq!(permits.len(), UNPROVEN_PERMITS);
    let caller = admission.classify_caller(NOTE.class, source(1), Claim::Key(CHAIR));
    admission.record_authenticity(&caller, true);
    while let Ok(permit) = admit_chair(&admission) {
        permits.push(permit);
    }
    assert_eq!(permits.len(), 1024 / 8 * 7);
    admit_note(&admission, 2, Some(CHAIR)).unwrap();
}

#[test]
fn one_source_does_not_take_all_reads() {
    let admission = admission_with(Limits::default());
    let mut permits = Vec::new();
    let reason = loop {
        match admit_read(&admission, 1) {
            Ok(permit) => permits.push(permit),
            Err(reason) => break reason,
        }
    };
    assert_eq!((permits.len(), reason), (64, RejectReason::Share));
    admit_read(&admission, 2).unwrap();
}

/// Callers with a session, a card or an active key can continue to work while strangers send too many requests, even
/// from the same address.
#[test]
fn strangers_at_headquarters_take_no_place_of_people_with_cards() {
    let admission = admission_with(Limits::default());
    let desk_write = CallPolicy {
        class: Class::Desk,
        ..NOTE
    };
    let desk_read = CallPolicy {
        writes_to_log: false,
        ..desk_write
    };
    let admitted_calls = |last_octet| {
        let calls =
            (0..150).map(|_| admit_call(&admission, &desk_write, last_octet, Claim::Nothing));
        calls.flatten().count()
    };
    assert_eq!(admitted_calls(1), 100, "one address");
    assert_eq!(admitted_calls(2), 100, "another one");
    assert!(admitted_calls(3) < 10, "all together have had theirs");
    let reply = admit_call(&admission, &desk_write, 1, Claim::Nothing);
    assert_eq!(reply.unwrap_err(), RejectReason::Rate);
    let mut permits = Vec::new();
    while let Ok(permit) = admit_call(&admission, &desk_read, 1, Claim::Nothing) {
        permits.push(permit);
    }
    assert_eq!(permits.len(), ANONYMOUS_DESK_PERMITS / 2);
    for claim in [Claim::DeskSecret, Claim::Key(CHAIR)] {
        admit_call(&admission, &desk_write, 1, claim).unwrap();
    }
}

#[tokio::test]
async fn strangers_wait_for_their_turn_and_nobody_else_does() {
    let admission = admission_with(Limits::default());
    let stranger = admission.classify_caller(NOTE.class, source(1), Claim::Nothing);
    let first = admission.wait_to_verify(&stranger).await;
    let _second = admission.wait_to_verify(&stranger).await;
    let third = admission.wait_to_verify(&stranger);
    tokio::pin!(third);
    assert!(futures::poll!(&mut third).is_pending());
    let chair = admission.classify_caller(NOTE.class, source(1), Claim::Key(CHAIR));
    assert!(admission.wait_to_verify(&chair).await.is_none());
    drop(first);
    assert!(third.await.is_some());
}

#[test]
fn a_full_disk_a_backlog_and_a_drain_close_the_door_to_notes_only() {
    let limits = Limits::default();
    for (backlog, free, expected) in [
        (0, limits.free_bytes_floor, None),
        (
            0,
            limits.free_bytes_floor - 1,
            Some(RejectReason::DiskFloor),
        ),
        (
            limits.apply_backlog_entries + 1,
            u64::MAX,
            Some(RejectReason::Backlog),
        ),
    ] {
        let admission = admission();
        admission.record_load(backlog, free);
        assert_eq!(admit_chair(&admission).err(), expected);
        admit_read(&admission, 1).unwrap();
    }
    let admission = admission();
    admission.drain();
    assert_eq!(admit_chair(&admission).unwrap_err(), RejectReason::Draining);
    admit_read(&admission, 1).unwrap();
}
