//! Accepts a new list of allowed builds (a freeze), from an administrator or from another node.

use std::sync::Arc;

use ledger::{Fault, Tables, View};
use tonic::Status;

use super::authorization::{
    MAX_AGE_SECONDS, check_election, malformed, not_signed_by_administrators, signed_by_admin,
};
use super::{OrderError, OrderRefusal};
use crate::Core;
use crate::orders::allowed_builds::SignedBuildFreeze;

/// Accepts an administrator's freeze. A node refuses a freeze that excludes its own build, because the administrator
/// has probably given a wrong name.
pub(crate) async fn execute(core: &Arc<Core>, bytes: &[u8]) -> Result<(), OrderError> {
    let signed = verify(core, bytes)?;
    let note = signed.note.clone();
    let is_authorized = core.read(move |_, view| signed_by_admin(view, &note));
    if !is_authorized.await? {
        return Err(not_signed_by_administrators().into());
    }
    tracing::info!(builds = %signed.freeze.builds, "an administrator has set which builds may take part");
    if let Err(error) = core.disk.allowed_builds.save(signed) {
        core.fail_on_disk_error(&error);
        let message = "the freeze could not be saved on this node's disk";
        return Err(Status::internal(message).into());
    }
    Ok(())
}

fn verify(core: &Core, bytes: &[u8]) -> Result<SignedBuildFreeze, OrderRefusal> {
    let signed = SignedBuildFreeze::parse(bytes).map_err(malformed)?;
    let header = &signed.freeze.header;
    check_election(core, header)?;
    let time = header.time;
    let now = core.clock.seconds();
    if time.get().abs_diff(now.get()) > MAX_AGE_SECONDS {
        let message = format!("the freeze was signed at {time}, and this node's clock shows {now}");
        let advice = "compare the clocks of the two machines and give it again";
        return Err(OrderRefusal::new("out_of_time", message, advice));
    }
    let build = crate::build_name();
    if !signed.freeze.builds.allow(build) {
        let message = format!("this node runs build {build} and would exclude itself");
        let advice = "use the name of the build from `tally cluster status`";
        return Err(OrderRefusal::new("other_build", message, advice));
    }
    if !core.disk.allowed_builds.is_new(&signed.freeze) {
        let message = "a later freeze is already active";
        let advice = "check `tally cluster status`, and give it again if it is still needed";
        return Err(OrderRefusal::new("overtaken", message, advice));
    }
    Ok(signed)
}

/// Saves a freeze from another node. If it excludes this build, a node that was not ready yet ends.
pub(crate) fn receive<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    from: u64,
    bytes: &[u8],
) -> Result<(), Fault> {
    if !bytes.is_empty() {
        let Ok(signed) = SignedBuildFreeze::parse(bytes) else {
            tracing::warn!(peer = from, "a peer's freeze is not valid");
            return Ok(());
        };
        if core.disk.allowed_builds.is_new(&signed.freeze) {
            // Without a state, the administrators' keys are unknown. The other node will send the freeze again.
            if check_election(core, &signed.freeze.header).is_err()
                || !signed_by_admin(view, &signed.note)?
            {
                return Ok(());
            }
            save(core, signed);
        }
    }
    core.disk.allowed_builds.mark_up_to_date();
    Ok(())
}

fn save(core: &Core, signed: SignedBuildFreeze) {
    let allowed_builds = &core.disk.allowed_builds;
    if let Err(error) = allowed_builds.save(signed) {
        core.fail_on_disk_error(&error);
    }
    match allowed_builds.check_build(crate::build_name()) {
        Err(reason) if allowed_builds.was_node_ready() => {
            tracing::warn!(%reason, "this node keeps running but cannot start again");
        }
        Err(reason) => core.fatal_error.set(reason),
        Ok(()) => {}
    }
}
