//! What a call may read under an embargo. Desks send their session, and keys a signed request. `ledger::Reach` has the
//! rules for keys and leaves.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use axum::http::request::Parts;
use caucus::UnitId;
use export::Shown;
use headquarters::{Headquarters, KeyStatus, PersonNumber, Role, SecretHash};
use ledger::{Fault, Reach, Tables, View};
use merkle::LeafIndex;
use note::SignedNote;
use proto::embargo::EmbargoNotice;

use super::source::Source;
use super::{CallError, claim, networks};
use crate::Core;

/// The figures that one call may read. Admission adds it to every request whose response can contain any.
#[derive(Debug, Clone)]
pub(crate) struct Access {
    credential: Option<Arc<Credential>>,
    phase: EmbargoPhase,
}

#[derive(derive_more::Debug)]
enum Credential {
    #[debug("Credential(not printable)")]
    Session(SecretHash),
    #[debug("Credential(not printable)")]
    Request(Source, SignedNote),
}

/// A node goes through these phases in their order.
#[derive(Debug, Clone)]
enum EmbargoPhase {
    /// The node has no rules yet. A snapshot may bring rules and figures while the call is answered.
    Unknown,
    Embargo(Box<EmbargoNotice>, Reach),
    Open,
}

impl Access {
    /// The access of a request that has just arrived.
    pub(super) fn from_request(
        core: &Core,
        source: Source,
        request: &Parts,
    ) -> Result<Self, CallError> {
        if core.is_public.load(Ordering::Acquire) {
            let (credential, phase) = (None, EmbargoPhase::Open);
            return Ok(Self { credential, phase });
        }
        let credential = Credential::from_request(core, source, request).map(Arc::new);
        let phase = EmbargoPhase::Unknown;
        Self { credential, phase }.refresh(core)
    }

    /// The access that admission has given a gRPC call.
    pub(crate) fn from_grpc<T>(request: &tonic::Request<T>) -> Result<Self, CallError> {
        let access = request.extensions().get().cloned();
        access.ok_or(CallError::Unreadable)
    }

    /// The same caller's access now.
    fn refresh(&self, core: &Core) -> Result<Self, CallError> {
        if matches!(self.phase, EmbargoPhase::Open) {
            return Ok(self.clone());
        }
        let credential = self.credential.clone();
        if let Some(Credential::Request(source, note)) = credential.as_deref()
            && let Some(line) = note.signatures().first()
        {
            core.admission.limit_signature_checks(*source, line.id)?;
        }
        let phase = core
            .read_on_this_thread(|core, tables| read_phase(core, tables, credential.as_deref()));
        let phase = phase.map_err(|_fault| CallError::Unreadable)?;
        Ok(Self { credential, phase })
    }

    /// Whether an embargo has become known since the call was admitted. Its response must then not be sent.
    pub(super) fn predates_embargo(&self, core: &Core) -> bool {
        matches!(self.phase, EmbargoPhase::Unknown)
            && !self
                .refresh(core)
                .is_ok_and(|now| !matches!(now.phase, EmbargoPhase::Embargo(..)))
    }

    /// Whether the response depends on the caller, so that no cache may keep it.
    pub(super) fn is_private(&self) -> bool {
        matches!(&self.phase, EmbargoPhase::Embargo(_, read_scope) if *read_scope != Reach::Nothing)
    }

    pub(crate) const fn read_scope(&self) -> &Reach {
        match &self.phase {
            EmbargoPhase::Embargo(_, read_scope) => read_scope,
            EmbargoPhase::Unknown | EmbargoPhase::Open => &Reach::Everything,
        }
    }

    /// Refuses a caller who may not read all figures.
    pub(crate) fn check_all_figures(&self) -> Result<(), CallError> {
        self.refuse_unless(*self.read_scope() == Reach::Everything, None)
    }

    /// The reports that results include, if the caller may read them.
    pub(crate) fn visibility(&self, unreleased: bool) -> Result<Shown, CallError> {
        if unreleased {
            self.check_all_figures().map(|()| Shown::Everything)
        } else {
            Ok(Shown::Released)
        }
    }

    /// Streams call this between making and sending each message: sessions end, requests expire, and keys are revoked.
    pub(crate) fn check_again(&self, core: &Core, visibility: Shown) -> Result<(), CallError> {
        match visibility {
            Shown::Released => Ok(()),
            Shown::Everything => self.refresh(core)?.check_all_figures(),
        }
    }

    /// Refuses a caller who may not read this unit's records.
    pub(crate) fn check_unit(&self, unit: &UnitId) -> Result<(), CallError> {
        self.refuse_unless(self.read_scope().has_unit(unit), None)
    }

    /// Refuses a caller who may not read this leaf, which must exist. The refusal tells a chair that it does.
    pub(crate) fn check_leaf(&self, core: &Core, index: LeafIndex) -> Result<(), CallError> {
        let is_readable = core
            .read_on_this_thread(|_, tables| View::new(tables).may_read(self.read_scope(), index));
        let is_readable = is_readable.map_err(|_fault| CallError::Unreadable)?;
        self.refuse_unless(is_readable, Some(index))
    }

    fn refuse_unless(&self, is_allowed: bool, leaf: Option<LeafIndex>) -> Result<(), CallError> {
        match &self.phase {
            EmbargoPhase::Embargo(notice, _) if !is_allowed => {
                let mut notice = notice.clone();
                notice.leaf = leaf;
                Err(CallError::Embargoed(notice))
            }
            EmbargoPhase::Embargo(..) | EmbargoPhase::Unknown | EmbargoPhase::Open => Ok(()),
        }
    }
}

fn read_phase<T: Tables>(
    core: &Core,
    tables: &T,
    credential: Option<&Credential>,
) -> Result<EmbargoPhase, Fault> {
    let view = View::new(tables);
    let Some(genesis) = view.genesis()? else {
        return Ok(EmbargoPhase::Unknown);
    };
    if !view.is_embargoed()? {
        core.is_public.store(true, Ordering::Release);
        return Ok(EmbargoPhase::Open);
    }
    let notice = EmbargoNotice {
        expected: view.planned_release()?,
        election: core.whoami.election.clone(),
        genesis,
        time: core.clock.seconds(),
        leaf: None,
    };
    let read_scope = credential.map_or(Ok(Reach::Nothing), |it| it.read_scope(core, tables))?;
    Ok(EmbargoPhase::Embargo(Box::new(notice), read_scope))
}

impl Credential {
    fn from_request(core: &Core, source: Source, request: &Parts) -> Option<Self> {
        if let Some(session) = claim::session(&request.headers) {
            let is_desk_network = networks::check(&core.desk_networks, &request.extensions).is_ok();
            return is_desk_network.then_some(Self::Session(session));
        }
        let note = SignedNote::parse(claim::signed_request(&request.headers)?.as_bytes()).ok()?;
        // The key in a volunteer's browser outlasts her session and her card, and works from any network.
        let is_desk_key = PersonNumber::of_key(&note.signatures().first()?.name).is_some();
        (!is_desk_key).then_some(Self::Request(source, note))
    }

    fn read_scope<T: Tables>(&self, core: &Core, tables: &T) -> Result<Reach, Fault> {
        match self {
            Self::Session(session) => {
                let hq = Headquarters::new(tables, 0);
                let Some((person, _)) = hq.signed_in(session)? else {
                    return Ok(Reach::Nothing);
                };
                // One supervisor can admit a person. Only two registrars can let her read.
                let key = hq.key_status(&core.whoami.election, person.number)?;
                if key == KeyStatus::InForce && person.role != Role::Mailbox {
                    Ok(Reach::Everything)
                } else {
                    Ok(Reach::Nothing)
                }
            }
            Self::Request(source, note) => {
                let read_scope = View::new(tables).reach_of(note, core.clock.seconds())?;
                let (reputation, now) = (&core.admission.reputation, Instant::now());
                match (&read_scope, note.signatures().first()) {
                    (None, Some(line)) => reputation.record_failure(*source, line.id, now),
                    (Some(_), Some(line)) if reputation.record_reader(line.id, now) => {
                        tracing::info!(key = %line.name, "a key reads under the embargo");
                    }
                    (Some(_) | None, _) => {}
                }
                Ok(read_scope.unwrap_or(Reach::Nothing))
            }
        }
    }
}
