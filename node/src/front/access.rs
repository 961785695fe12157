//! What a call may read under an embargo. Desks send their session, and keys a signed request. `ledger::ReadAccess` has the
//! rules for keys and leaves.

use std::sync::Arc;
use std::time::Instant;

use axum::http::request::Parts;
use caucus::UnitId;
use headquarters::{Headquarters, KeyStatus, PersonNumber, Role, SecretHash};
use ledger::{Fault, ReadAccess, Tables, View};
use proto::embargo::EmbargoNotice;
use replica::rocks::TablesSnapshot;
use results::Visibility;
use tlog::{LeafIndex, SignedNote};

use super::source::CallerNetwork;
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
    Request(CallerNetwork, SignedNote),
}

/// A hold of everything can take a node from `Open` back to `Embargo`.
#[derive(Debug, Clone)]
enum EmbargoPhase {
    /// The node has no rules yet. A snapshot may bring rules and figures while the call is answered.
    Unknown,
    Embargo(Box<EmbargoNotice>, ReadAccess),
    Open,
}

impl Access {
    /// The access of a request that has just arrived.
    pub(super) fn from_request(
        core: &Core,
        source: CallerNetwork,
        request: &Parts,
    ) -> Result<Self, CallError> {
        let credential = Credential::from_request(core, source, request).map(Arc::new);
        let phase = EmbargoPhase::Unknown;
        Self { credential, phase }.refresh(core)
    }

    /// The access that admission has given a gRPC call.
    pub(crate) fn from_grpc<T>(request: &tonic::Request<T>) -> Result<Self, CallError> {
        let access = request.extensions().get().cloned();
        access.ok_or(CallError::StateUnreadable)
    }

    /// The same caller's access now.
    fn refresh(&self, core: &Core) -> Result<Self, CallError> {
        let credential = self.credential.clone();
        let phase = core.read_on_this_thread(|core, tables| {
            Ok(read_phase(core, tables, credential.as_deref()))
        })??;
        Ok(Self { credential, phase })
    }

    /// Whether an embargo has begun or become known since the call was admitted. Its response must then not be sent.
    pub(super) fn predates_embargo(&self, core: &Core) -> bool {
        !matches!(self.phase, EmbargoPhase::Embargo(..))
            && core.read_on_this_thread(|_, tables| View::new(tables).is_embargoed()) != Ok(false)
    }

    /// Whether the response depends on the caller, so that no cache may keep it.
    pub(super) fn is_private(&self) -> bool {
        matches!(&self.phase, EmbargoPhase::Embargo(_, read_access) if *read_access != ReadAccess::Nothing)
    }

    pub(crate) const fn read_access(&self) -> &ReadAccess {
        match &self.phase {
            EmbargoPhase::Embargo(_, read_access) => read_access,
            EmbargoPhase::Unknown | EmbargoPhase::Open => &ReadAccess::Everything,
        }
    }

    /// Refuses a caller who may not read all figures.
    pub(crate) fn check_all_figures(&self) -> Result<(), CallError> {
        self.refuse_unless(*self.read_access() == ReadAccess::Everything, None)
    }

    /// Refuses a caller who may not read the files of published figures.
    pub(super) fn check_export_access(&self, core: &Core) -> Result<(), CallError> {
        self.refuse_unless_state_allows(core, None, |view| {
            Ok(*self.read_access() == ReadAccess::Everything || !view.is_wholly_embargoed()?)
        })
    }

    /// The reports that results include, if the caller may read them.
    pub(crate) fn visibility(&self, unreleased: bool) -> Result<Visibility, CallError> {
        if unreleased {
            self.check_all_figures().map(|()| Visibility::Everything)
        } else {
            Ok(Visibility::Released)
        }
    }

    /// Streams call this between making and sending each message: sessions end, requests expire, and keys are revoked.
    pub(crate) fn recheck_access(
        &self,
        core: &Core,
        visibility: Visibility,
    ) -> Result<(), CallError> {
        match visibility {
            Visibility::Released => Ok(()),
            Visibility::Everything => self.refresh(core)?.check_all_figures(),
        }
    }

    /// Refuses a caller who may not read this unit's records. Call it after reading them, because a hold may come between.
    pub(crate) fn check_unit(&self, core: &Core, unit: &UnitId) -> Result<(), CallError> {
        self.refuse_unless_state_allows(core, None, |view| {
            view.may_read_unit(self.read_access(), unit)
        })
    }

    /// Refuses a caller who may not read this leaf, which must exist. The refusal tells a chair that it does.
    pub(crate) fn check_leaf(&self, core: &Core, index: LeafIndex) -> Result<(), CallError> {
        self.refuse_unless_state_allows(core, Some(index), |view| {
            view.may_read(self.read_access(), index)
        })
    }

    fn refuse_unless_state_allows(
        &self,
        core: &Core,
        leaf: Option<LeafIndex>,
        allows: impl FnOnce(&View<'_, TablesSnapshot<'_>>) -> Result<bool, Fault>,
    ) -> Result<(), CallError> {
        let is_allowed = core.read_on_this_thread(|_, tables| allows(&View::new(tables)));
        self.refuse_unless(is_allowed?, leaf)
    }

    fn refuse_unless(&self, is_allowed: bool, leaf: Option<LeafIndex>) -> Result<(), CallError> {
        match &self.phase {
            EmbargoPhase::Embargo(notice, _) if !is_allowed => {
                let mut notice = notice.clone();
                notice.requested_leaf = leaf;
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
) -> Result<EmbargoPhase, CallError> {
    let view = View::new(tables);
    let Some(genesis) = view.genesis()? else {
        return Ok(EmbargoPhase::Unknown);
    };
    if !view.is_embargoed()? {
        return Ok(EmbargoPhase::Open);
    }
    if let Some(Credential::Request(source, note)) = credential
        && let Some(line) = note.signatures().first()
    {
        core.admission.limit_signature_checks(*source, line.id)?;
    }
    let notice = EmbargoNotice {
        figures_expected_at: view.planned_release_time()?,
        election: core.whoami.election.clone(),
        genesis,
        node_time: core.clock.seconds(),
        requested_leaf: None,
    };
    let read_access = credential.map_or(Ok(ReadAccess::Nothing), |it| it.read_access(core, tables));
    Ok(EmbargoPhase::Embargo(Box::new(notice), read_access?))
}

impl From<Fault> for CallError {
    fn from(_: Fault) -> Self {
        Self::StateUnreadable
    }
}

impl Credential {
    fn from_request(core: &Core, source: CallerNetwork, request: &Parts) -> Option<Self> {
        if let Some(session) = claim::session_hash(&request.headers) {
            let is_desk_network = networks::check(&core.config.desks, &request.extensions).is_ok();
            return is_desk_network.then_some(Self::Session(session));
        }
        let note = SignedNote::parse(claim::signed_request(&request.headers)?.as_bytes()).ok()?;
        // The key in a volunteer's browser outlasts her session and her card, and works from any network.
        let is_desk_key = PersonNumber::of_key(&note.signatures().first()?.name).is_some();
        (!is_desk_key).then_some(Self::Request(source, note))
    }

    fn read_access<T: Tables>(&self, core: &Core, tables: &T) -> Result<ReadAccess, Fault> {
        match self {
            Self::Session(session) => {
                let hq = Headquarters::new(tables, 0);
                let Some((person, _)) = hq.signed_in_person(session)? else {
                    return Ok(ReadAccess::Nothing);
                };
                // One supervisor can admit a person. Only two registrars can let her read.
                let key = hq.key_status(&core.whoami.election, person.number)?;
                if key == KeyStatus::InForce && person.role != Role::Mailbox {
                    Ok(ReadAccess::Everything)
                } else {
                    Ok(ReadAccess::Nothing)
                }
            }
            Self::Request(source, note) => {
                let read_access = View::new(tables).read_access(note, core.clock.seconds())?;
                let reputation = &core.admission.reputation;
                let now = Instant::now();
                match (&read_access, note.signatures().first()) {
                    (None, Some(line)) => reputation.record_failure(*source, line.id, now),
                    (Some(_), Some(line)) if reputation.record_reader(line.id, now) => {
                        tracing::info!(key = %line.name, "a key reads under the embargo");
                    }
                    (Some(_) | None, _) => {}
                }
                Ok(read_access.unwrap_or(ReadAccess::Nothing))
            }
        }
    }
}
