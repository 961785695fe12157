//! Admits or rejects every call to the node: who calls, what that caller may do, and how many calls it may have. gRPC
//! and HTTP use the same rules. A rejected caller learns when to retry, and no signature is checked for it.
//!
//! ```text
//! a connection   listeners ─► acceptor (proxy, TLS) ─► connections, which close it when it is idle
//! another node's             peers                 ─┘
//! a call    middleware ─► policy       the rules for its method or route
//!                     ├─► claim        the identity that it claims
//!                     ├─► freshness    whether this node may give figures; if not, `redirect` finds one that may
//!                     ├─► access       which figures the caller may read under an embargo
//!                     ├─► permits      how many calls of that kind are in progress, in total and for each source
//!                     ├─► reputation   which callers lately sent invalid signatures, and which authentic notes
//!                     └─► response_body keeps the permit until the last byte of the response
//! ```
//! Code behind this module counts no calls. It only reports whether a note was authentic.

mod acceptor;
pub(crate) mod access;
pub(crate) mod claim;
pub(crate) mod connections;
mod cross_origin;
pub(crate) mod freshness;
mod guarded_stream;
pub(crate) mod listeners;
mod middleware;
// The networks from which people may work at headquarters.
pub(crate) mod networks;
// Detects requests from pages of other web sites. It is unrelated to a log's origin.
mod origin;
pub(crate) mod path;
pub(crate) mod peers;
mod permits;
pub(crate) mod policy;
pub(crate) mod problem;
pub(crate) mod proxy;
mod rate;
mod redirect;
mod reputation;
pub(crate) mod request_id;
pub(crate) mod response;
mod response_body;
pub(crate) mod source;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use crate::telemetry;
use crate::telemetry::{Lane, Metrics, RejectReason};
use proto::embargo::EmbargoNotice;
use tlog::KeyId;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

pub(crate) use self::middleware::is_grpc;
pub(crate) use self::permits::Permit;
use self::permits::Permits;
use self::policy::{CallPolicy, Class, IMAGE_PART_BYTES, SMALL_BODY_BYTES};
use self::reputation::Reputation;
use crate::config::Limits;
use crate::front::rate::{RateLimit, quota};
use crate::front::source::CallerNetwork;

/// Strangers' notes that are checked at the same time. Each costs at most one signature check, so this limits how much
/// processor time invalid notes can use.
const MAX_STRANGER_CHECKS: usize = 2;

/// Permits for notes that name active keys, for a source that has not sent an authentic note yet. This is more than the
/// number of chairs in one venue who send their first note at the same moment.
const UNPROVEN_PERMITS: usize = 16;

/// Concurrent calls to headquarters by callers without a known session, card or key. This allows a second site to open
/// its desks.
const ANONYMOUS_DESK_PERMITS: usize = 128;

/// When a rejected caller may retry. This is long enough for calls to finish, and so short that a chair does not notice
/// it.
pub(crate) const SHORT_RETRY: Duration = Duration::from_millis(250);

/// Like [`SHORT_RETRY`], for problems that take the node or its operator longer.
const LONG_RETRY: Duration = Duration::from_secs(1);

pub(crate) const fn retry_after(reason: RejectReason) -> Duration {
    match reason {
        RejectReason::InFlight
        | RejectReason::Share
        | RejectReason::Backlog
        | RejectReason::Draining => SHORT_RETRY,
        RejectReason::Rate | RejectReason::DiskFloor => LONG_RETRY,
    }
}

/// Why a call was rejected before it reached its service.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::From)]
pub(crate) enum CallError {
    #[from]
    Rejected(RejectReason),
    /// The node has no election yet, so it cannot answer.
    NoElection,
    /// The request did not arrive, or was not answered, in time.
    TimedOut,
    /// The request is larger than its kind allows, or was interrupted.
    TooLarge,
    /// Another web site's page made a browser send the request.
    CrossSiteRequest,
    /// The caller may not read these figures yet.
    Embargoed(Box<EmbargoNotice>),
    /// The state cannot be read, so it is unknown whether there is an embargo.
    StateUnreadable,
    /// No leader has confirmed this node's state lately.
    MayBeBehind,
    /// `tally recover start` has not ended, so a hold may be missing.
    Recovering,
    /// The parameter `local` is neither true nor false.
    BadLocalParameter,
}

/// The identity that a call claims, before any signature is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Claim {
    /// No identity that this node knows.
    Nothing,
    /// The name of an active key. Names of keys are public.
    Key(KeyId),
    /// A session or a card of headquarters. Only its owner knows it.
    DeskSecret,
}

/// The caller, as far as it is known before any signature is checked.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Caller {
    pub(crate) source: CallerNetwork,
    claim: Claim,
    pub(crate) lane: Lane,
}

impl Caller {
    /// The caller that was determined when the call was admitted.
    pub(crate) fn from_extensions(extensions: &tonic::Extensions) -> Self {
        extensions.get().copied().unwrap_or(Self {
            source: CallerNetwork::UNKNOWN,
            claim: Claim::Nothing,
            lane: Lane::Stranger,
        })
    }
}

/// The limits on calls, and what the node remembers about callers.
#[derive(Debug)]
pub(crate) struct Admission {
    /// Requests whose bodies are still arriving.
    small_bodies: Arc<Permits>,
    /// The same for parts of photographs.
    image_bodies: Arc<Permits>,
    /// The same for requests of many megabytes.
    large_bodies: Arc<Permits>,
    submissions: Arc<Permits>,
    strangers: Arc<Permits>,
    stranger_rate: RateLimit,
    stranger_checks: Arc<Semaphore>,
    pages: Arc<Permits>,
    chair_reads: Arc<Permits>,
    reads: Arc<Permits>,
    streams: Arc<Permits>,
    desks: Arc<Permits>,
    anonymous_desks: Arc<Permits>,
    anonymous_desk_rate: RateLimit,
    photographs: Arc<Permits>,
    manifests: Arc<Permits>,
    orders: Arc<Permits>,
    foundings: Arc<Permits>,
    probes: Arc<Permits>,
    operations: Arc<Permits>,
    reputation: Reputation,
    limits: Limits,
    metrics: Arc<Metrics>,
    // Other conditions under which notes are rejected. The observing task keeps them current.
    draining: AtomicBool,
    backlog: AtomicU64,
    free_bytes: AtomicU64,
}

impl Admission {
    pub(crate) fn new(limits: Limits, metrics: Arc<Metrics>) -> Self {
        let seven_eighths = |all: usize| all.saturating_sub(all.div_euclid(8)).max(1);
        let submissions = limits.submissions_in_flight;
        let strangers = limits.strangers_in_flight;
        Self {
            // Bodies of up to 16 KiB. This is more than all notes in progress.
            small_bodies: Permits::half_per_source(4_096),
            image_bodies: Permits::half_per_source(512),
            large_bodies: Permits::half_per_source(8),
            submissions: Permits::new(submissions, seven_eighths(submissions)),
            strangers: Permits::new(strangers, strangers.div_euclid(8).max(1)),
            stranger_rate: RateLimit::new(quota(20, 40), quota(200, 200)),
            stranger_checks: Arc::new(Semaphore::new(MAX_STRANGER_CHECKS)),
            pages: Permits::half_per_source(512),
            chair_reads: Permits::half_per_source(512),
            reads: Permits::half_per_source(limits.reads_in_flight),
            streams: Permits::half_per_source(limits.watchers),
            // Ninety desks behind one address, each with a call and a picture in progress.
            desks: Permits::half_per_source(512),
            anonymous_desks: Permits::half_per_source(ANONYMOUS_DESK_PERMITS),
            // Each of these calls may add an entry to the log. Ninety desks behind one address may request access at
            // the same time.
            anonymous_desk_rate: RateLimit::new(quota(2, 100), quota(20, 200)),
            photographs: Permits::half_per_source(128),
            manifests: Permits::half_per_source(16),
            orders: Permits::half_per_source(64),
            // Only one of them takes effect.
            foundings: Permits::half_per_source(8),
            probes: Permits::half_per_source(512),
            operations: Permits::new(64, 64),
            reputation: Reputation::default(),
            limits,
            metrics,
            draining: AtomicBool::new(false),
            backlog: AtomicU64::new(0),
            free_bytes: AtomicU64::new(u64::MAX),
        }
    }

    /// Takes a permit for a request while its body arrives.
    pub(crate) fn admit_body(
        &self,
        max_bytes: usize,
        source: CallerNetwork,
    ) -> Result<Permit, RejectReason> {
        let permits = if max_bytes > IMAGE_PART_BYTES {
            &self.large_bodies
        } else if max_bytes > SMALL_BODY_BYTES {
            &self.image_bodies
        } else {
            &self.small_bodies
        };
        self.count_rejection(Lane::Read, permits.take(source))
    }

    pub(crate) fn classify_caller(
        &self,
        class: Class,
        source: CallerNetwork,
        claim: Claim,
    ) -> Caller {
        let is_known = match claim {
            Claim::Nothing => false,
            Claim::Key(key) => !self.reputation.is_suspect(source, key, Instant::now()),
            Claim::DeskSecret => true,
        };
        let lane = match class {
            Class::Submission(_) if is_known => Lane::Submit,
            Class::Desk if is_known => Lane::Desk,
            Class::Submission(_) | Class::Desk => Lane::Stranger,
            Class::Page
            | Class::ChairRead
            | Class::PublicRead
            | Class::ResultsStream
            | Class::Photograph
            | Class::Manifest
            | Class::Order
            | Class::Founding
            | Class::Probe
            | Class::Operations => Lane::Read,
        };
        Caller {
            source,
            claim,
            lane,
        }
    }

    /// Admits a call whose request has arrived, or returns why not. Reads are still admitted while the node drains or
    /// its disk is full.
    pub(crate) fn admit(
        &self,
        policy: &CallPolicy,
        caller: Caller,
    ) -> Result<Permit, RejectReason> {
        let rejection = self.write_rejection().filter(|_| policy.writes_to_log);
        let permit = rejection.map_or_else(|| self.take_permit(policy, caller), Err);
        self.count_rejection(caller.lane, permit)
    }

    fn take_permit(&self, policy: &CallPolicy, caller: Caller) -> Result<Permit, RejectReason> {
        let source = caller.source;
        match policy.class {
            Class::Submission(_) if caller.lane == Lane::Submit => {
                self.take_known(&self.submissions, caller)
            }
            Class::Submission(_) => {
                if !self.stranger_rate.allows(source) {
                    return Err(RejectReason::Rate);
                }
                self.strangers.take(source)
            }
            Class::Desk if caller.lane == Lane::Desk => self.take_known(&self.desks, caller),
            Class::Desk => {
                if policy.writes_to_log && !self.anonymous_desk_rate.allows(source) {
                    return Err(RejectReason::Rate);
                }
                self.anonymous_desks.take(source)
            }
            Class::Page => self.pages.take(source),
            Class::ChairRead => self.chair_reads.take(source),
            Class::PublicRead => self.reads.take(source),
            Class::ResultsStream => self.streams.take(source),
            Class::Photograph => self.photographs.take(source),
            Class::Manifest => self.manifests.take(source),
            Class::Order => self.orders.take(source),
            Class::Founding => self.foundings.take(source),
            Class::Probe => self.probes.take(source),
            Class::Operations => self.operations.take(source),
        }
    }

    /// Takes a permit for a caller with a known claim. A caller that has only named a key gets few permits until a note
    /// from its source was authentic.
    fn take_known(&self, permits: &Arc<Permits>, caller: Caller) -> Result<Permit, RejectReason> {
        let source = caller.source;
        if caller.claim == Claim::DeskSecret
            || self.reputation.sent_authentic(source, Instant::now())
        {
            permits.take(source)
        } else {
            permits.take_within(source, UNPROVEN_PERMITS)
        }
    }

    /// Admits a note that another node of the cluster has forwarded. It has already passed that node's limits. A drained
    /// node admits it too, because no other node can record while this one leads.
    pub(crate) fn admit_forwarded(&self) -> Result<Permit, RejectReason> {
        let rejection = self.resource_rejection();
        let permit = rejection.map_or_else(|| self.submissions.take_for_node(), Err);
        self.count_rejection(Lane::Submit, permit)
    }

    /// Waits until a stranger's note may be checked. Other callers need not wait.
    pub(crate) async fn wait_to_verify(&self, caller: &Caller) -> Option<OwnedSemaphorePermit> {
        match caller.lane {
            // The semaphore is never closed, so every waiting caller gets a turn.
            Lane::Stranger => Arc::clone(&self.stranger_checks).acquire_owned().await.ok(),
            Lane::Submit | Lane::Desk | Lane::Read => None,
        }
    }

    /// Records whether a note was signed by the key that it names.
    pub(crate) fn record_authenticity(&self, caller: &Caller, authentic: bool) {
        let source = caller.source;
        let now = Instant::now();
        let key = match caller.claim {
            Claim::Key(key) => Some(key),
            Claim::Nothing | Claim::DeskSecret => None,
        };
        if authentic {
            self.reputation.record_authentic(source, key, now);
        } else if let Some(key) = key {
            self.reputation.record_failure(source, key, now);
        }
    }

    /// Limits the signature checks for requests to read, if this source has sent invalid ones in the key's name.
    fn limit_signature_checks(
        &self,
        source: CallerNetwork,
        key: KeyId,
    ) -> Result<(), RejectReason> {
        let is_suspect = self.reputation.is_suspect(source, key, Instant::now());
        if is_suspect && !self.stranger_rate.allows(source) {
            return Err(RejectReason::Rate);
        }
        Ok(())
    }

    pub(crate) fn stream_count(&self) -> usize {
        let watchers = self.limits.watchers;
        watchers.saturating_sub(self.streams.free_count())
    }

    /// Rejects all notes from now on.
    pub(crate) fn drain(&self) {
        self.draining.store(true, Ordering::Relaxed);
    }

    /// Accepts notes again.
    pub(crate) fn resume(&self) {
        self.draining.store(false, Ordering::Relaxed);
    }

    /// Whether notes are rejected because the node is about to be stopped.
    pub(crate) fn is_draining(&self) -> bool {
        self.draining.load(Ordering::Relaxed)
    }

    /// Records how far the state lags behind the log, and the free space on the disk.
    pub(crate) fn record_load(&self, backlog: u64, free_bytes: u64) {
        self.backlog.store(backlog, Ordering::Relaxed);
        self.free_bytes.store(free_bytes, Ordering::Relaxed);
    }

    pub(crate) fn is_disk_full(&self) -> bool {
        self.free_bytes.load(Ordering::Relaxed) < self.limits.free_bytes_floor
    }

    /// Whether the disk has space for photographs in addition to the reports that will still come.
    pub(crate) fn has_image_space(&self) -> bool {
        let floor = self.limits.free_bytes_floor;
        let reserve = self.limits.free_bytes_for_reports;
        self.free_bytes.load(Ordering::Relaxed) >= floor.saturating_add(reserve)
    }

    fn write_rejection(&self) -> Option<RejectReason> {
        let draining = self.is_draining().then_some(RejectReason::Draining);
        draining.or_else(|| self.resource_rejection())
    }

    fn resource_rejection(&self) -> Option<RejectReason> {
        if self.is_disk_full() {
            Some(RejectReason::DiskFloor)
        } else if self.backlog.load(Ordering::Relaxed) > self.limits.apply_backlog_entries {
            Some(RejectReason::Backlog)
        } else {
            None
        }
    }

    fn count_rejection(
        &self,
        lane: Lane,
        permit: Result<Permit, RejectReason>,
    ) -> Result<Permit, RejectReason> {
        permit.inspect_err(|reason| {
            let rejected = &self.metrics.admission_rejected;
            rejected.increment_with(telemetry::Label::as_str(lane), *reason);
        })
    }
}

#[cfg(test)]
mod tests;
