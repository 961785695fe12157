//! Accepts a new list of allowed builds (a freeze), from an administrator or from another node.

use std::sync::Arc;

use ledger::{Fault, Tables, View};
use tonic::Status;

use super::authorization::{MAX_AGE_SECONDS, check_election, malformed, no_authority};
use super::{OrderError, OrderRefusal};
use crate::Core;
use crate::orders::administrators;
use crate::orders::allowed_builds::SignedFreeze;

/// Accepts an administrator's freeze. A node refuses a freeze that excludes its own build, because the administrator
/// has probably given a wrong name.
pub(crate) async fn execute(core: &Arc<Core>, bytes: &[u8]) -> Result<(), OrderError> {
    let signed = verify(core, bytes)?;
    let note = signed.note.clone();
    let is_authorized = core.read(move |_, view| administrators::have_signed(view, &note));
    if !is_authorized.await? {
        return Err(no_authority().into());
    }
    tracing::info!(builds = %signed.freeze.builds, "an administrator has set which builds may take part");
    if let Err(error) = core.disk.freeze.save(signed) {
        core.fail_on_disk_error(&error);
        let what = "the freeze could not be saved on this node's disk";
        return Err(Status::internal(what).into());
    }
    Ok(())
}

fn verify(core: &Core, bytes: &[u8]) -> Result<SignedFreeze, OrderRefusal> {
    let signed = SignedFreeze::parse(bytes).map_err(malformed)?;
    let header = &signed.freeze.header;
    check_election(core, header)?;
    let (time, now) = (header.time, core.clock.seconds());
    if time.get().abs_diff(now.get()) > MAX_AGE_SECONDS {
        let what = format!("the freeze was signed at {time}, and this node's clock shows {now}");
        let advice = "compare the clocks of the two machines and give it again";
        return Err(OrderRefusal::new("out_of_time", what, advice));
    }
    let build = crate::build();
    if !signed.freeze.builds.allow(build) {
        let what = format!("this node runs build {build} and would exclude itself");
        let advice = "use the name of the build from `tally cluster status`";
        return Err(OrderRefusal::new("other_build", what, advice));
    }
    if !core.disk.freeze.is_new(&signed.freeze) {
        let what = "a later freeze is already active";
        let advice = "check `tally cluster status`, and give it again if it is still needed";
        return Err(OrderRefusal::new("overtaken", what, advice));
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
        let Ok(signed) = SignedFreeze::parse(bytes) else {
            tracing::warn!(peer = from, "a peer's freeze is not valid");
            return Ok(());
        };
        if core.disk.freeze.is_new(&signed.freeze) {
            // Without a state, the administrators' keys are unknown. The other node will send the freeze again.
            if check_election(core, &signed.freeze.header).is_err()
                || !administrators::have_signed(view, &signed.note)?
            {
                return Ok(());
            }
            save(core, signed);
        }
    }
    core.disk.freeze.mark_synced();
    Ok(())
}

fn save(core: &Core, signed: SignedFreeze) {
    let freeze = &core.disk.freeze;
    if let Err(error) = freeze.save(signed) {
        core.fail_on_disk_error(&error);
    }
    match freeze.check_build(crate::build()) {
        Err(reason) if freeze.was_ready() => {
            tracing::warn!(%reason, "this node keeps running but cannot start again");
        }
        Err(reason) => core.fatal.set(reason),
        Ok(()) => {}
    }
}
