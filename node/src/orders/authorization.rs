//! Checks whether an order comes from an administrator of this election and is still valid.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ledger::{Fault, Tables, View};
use parking_lot::Mutex;
use receipt::leaf::Role;
use receipt::{Election, Header, Manifest, Order, OrderVerb};
use tlog::{Hash, SignedNote, UnixSeconds, VerifierKey};

use super::{OrderError, OrderRefusal};
use crate::Core;
use crate::consensus::read_barrier;
use crate::identity::whoami;

/// An order is valid for at most this many seconds after it was signed. That is enough for a slow connection, and too
/// short for a person who finds the order later.
pub(super) const MAX_AGE_SECONDS: u64 = 300;

#[derive(Debug)]
pub(crate) struct SignedOrder {
    pub(crate) order: Order,
    pub(crate) note: SignedNote,
    /// How long no leader has confirmed the list of administrators to this node; `None` if a leader has just confirmed
    /// it.
    pub(crate) admin_list_age: Option<Duration>,
}

/// The orders that this process has seen, so that each is carried out only once. They are removed when they expire.
#[derive(Debug, Default)]
pub(crate) struct SeenOrders {
    orders: Mutex<BTreeMap<[u8; 32], UnixSeconds>>,
    /// Locked while an order is carried out, or while the leader changes the voters by itself.
    pub(crate) execution_lock: tokio::sync::Mutex<()>,
}

impl SeenOrders {
    /// Records an order by the hash of its text. Returns whether it is new.
    pub(crate) fn insert_new(&self, hash: [u8; 32], until: UnixSeconds, now: UnixSeconds) -> bool {
        let mut orders = self.orders.lock();
        orders.retain(|_, until| *until >= now);
        orders.insert(hash, until).is_none()
    }
}

/// Reads an order and checks everything except the requested change.
///
/// The order must be signed by an administrator in the newest state of the cluster. A node without contact to the
/// cluster uses its own newest state, because it must still be possible to stop it in an orderly way. The answer then
/// tells the administrator so.
pub(crate) async fn verify(core: &Arc<Core>, bytes: &[u8]) -> Result<SignedOrder, OrderError> {
    let (order, note) = parse_unexpired(core, bytes)?;
    let confirmed = read_barrier::wait(core).await;
    let uptime = core.uptime();
    let age = core.observations().state_age(uptime);
    let unconfirmed_for = confirmed.is_err().then_some(age.unwrap_or(uptime));
    let copy = note.clone();
    let is_admin = core.read(move |_, view| signed_by_admin(view, &copy));
    if !is_admin.await? {
        return Err(not_signed_by_administrators().into());
    }
    let hash = *note.text_hash().as_bytes();
    let now = core.clock.seconds();
    if !core.seen_orders.insert_new(hash, order.expires_at, now) {
        let message = "this order was given before";
        let advice = "check the cluster's status and give a new one";
        return Err(OrderRefusal::new("order_seen", message, advice).into());
    }
    Ok(SignedOrder {
        order,
        note,
        admin_list_age: unconfirmed_for,
    })
}

/// Checks the order to found a cluster of the members with this hash. Only the manifest can be used for the check,
/// because there is no log yet that lists administrators. The order has no time limit: it names data directories that
/// were created for this cluster and can start only once. So a wrong clock cannot prevent the start.
pub(crate) fn verify_founding(
    core: &Core,
    bytes: &[u8],
    manifest: &Manifest,
    members_hash: Hash,
) -> Result<(), OrderRefusal> {
    if bytes.is_empty() {
        return Err(not_signed_by_administrators());
    }
    let (order, note) = parse_order(core, bytes)?;
    if order.verb != OrderVerb::FoundCluster(members_hash) {
        let message = "the order does not found a cluster of these members";
        let advice =
            "run `tally cluster init` again: a node may have another data directory by now";
        return Err(OrderRefusal::new("other_members", message, advice));
    }
    if signed_by(&note, manifest.keys_of(Role::Admin)) {
        Ok(())
    } else {
        Err(not_signed_by_administrators())
    }
}

/// Checks the order to found the successor of a log again, after that log's leaves were imported. The manifest may name
/// an administrator whom the imported leaves have revoked or replaced. In that case the log does not continue until
/// another administrator has given the same order.
pub(crate) async fn verify_recovery(
    core: &Arc<Core>,
    bytes: &[u8],
    manifest: &Manifest,
) -> Result<(), OrderError> {
    let (_, note) = parse_order(core, bytes)?;
    let admins: Vec<VerifierKey> = manifest.keys_of(Role::Admin).cloned().collect();
    let active_admins = core.read(move |_, view| {
        let mut active_admins = Vec::new();
        for key in admins {
            if !view.has_lost_role(&key, Role::Admin)? {
                active_admins.push(key);
            }
        }
        Ok(active_admins)
    });
    if signed_by(&note, &active_admins.await?) {
        return Ok(());
    }
    let message =
        "the recovered log has revoked or replaced the administrator who ordered its succession";
    let advice = "run `tally recover start` again with the key of an active administrator";
    Err(OrderRefusal::new("no_authority", message, advice).into())
}

/// Checks the order by which this node's empty directory was added. Only the versions that came with the order can be
/// used, because the node has no state yet, only the pinned fingerprint.
pub(crate) fn verify_join(
    core: &Core,
    bytes: &[u8],
    election: &Election,
) -> Result<(), OrderRefusal> {
    let (order, note) = parse_unexpired(core, bytes)?;
    let OrderVerb::Add {
        ordinal,
        incarnation,
        ..
    } = &order.verb
    else {
        let message = "this order adds no node";
        let advice = "use the order that `tally cluster add` returned";
        return Err(OrderRefusal::new("no_join", message, advice));
    };
    let own_incarnation = core.disk.incarnation.to_string();
    if *ordinal != core.whoami.ordinal || *incarnation != own_incarnation {
        let own_ordinal = core.whoami.ordinal;
        let message = format!(
            "the order admits node {ordinal} with data directory {incarnation}; this is node \
             {own_ordinal} with {own_incarnation}"
        );
        let advice = "a directory is admitted only once; add the node with its current directory";
        return Err(OrderRefusal::new("other_directory", message, advice));
    }
    let Some(version) = election.versions().last() else {
        return Err(not_signed_by_administrators());
    };
    let manifest: &Manifest = version.manifest();
    let log_keys = manifest.nodes.iter().map(|node| &node.log_key);
    if !signed_by(&note, manifest.keys_of(Role::Admin)) || !signed_by(&note, log_keys) {
        let message =
            "an administrator of the manifest and a node of it must both have signed the order";
        let advice =
            "sign with an administrator's key that the manifest names, and run `add` again";
        return Err(OrderRefusal::new("not_countersigned", message, advice));
    }
    whoami::check_manifest_entry(&core.whoami, &core.disk.public_keys, manifest).map_err(|error| {
        let advice = "start the node that the manifest names";
        OrderRefusal::new("no_line", error.to_string(), advice)
    })
}

fn parse_unexpired(core: &Core, bytes: &[u8]) -> Result<(Order, SignedNote), OrderRefusal> {
    let (order, note) = parse_order(core, bytes)?;
    check_expiry(order.expires_at, core.clock.seconds())?;
    Ok((order, note))
}

fn parse_order(core: &Core, bytes: &[u8]) -> Result<(Order, SignedNote), OrderRefusal> {
    let note = SignedNote::parse(bytes).map_err(|error| malformed(error.to_string()))?;
    let order = Order::parse(note.text()).map_err(|error| malformed(error.to_string()))?;
    check_election(core, &order.header)?;
    Ok((order, note))
}

pub(super) fn malformed(message: String) -> OrderRefusal {
    let advice = "give the order with this version's `tally`";
    OrderRefusal::new("malformed", message, advice)
}

pub(super) fn check_election(core: &Core, header: &Header) -> Result<(), OrderRefusal> {
    let election = &core.whoami.election;
    if header.genesis != Some(core.whoami.genesis) || header.election.as_str() != election {
        let message = format!("the order is for another election; this node belongs to {election}");
        let advice = "use the bundle and the keys of this election";
        return Err(OrderRefusal::new("other_election", message, advice));
    }
    Ok(())
}

fn check_expiry(until: UnixSeconds, now: UnixSeconds) -> Result<(), OrderRefusal> {
    let remaining = until.get().checked_sub(now.get());
    if remaining.is_none_or(|remaining| remaining > MAX_AGE_SECONDS) {
        let message =
            format!("the order is valid until {until}, and this node's clock shows {now}");
        let advice = "compare the clocks of the two machines and give the order again";
        return Err(OrderRefusal::new("out_of_time", message, advice));
    }
    Ok(())
}

pub(super) fn not_signed_by_administrators() -> OrderRefusal {
    let message = "no active administrator has signed the order";
    let advice = "sign with an administrator's key that was not revoked";
    OrderRefusal::new("no_authority", message, advice)
}

/// Whether an active administrator has signed, according to this state.
pub(crate) fn signed_by_admin<T: Tables>(
    view: &View<'_, T>,
    note: &SignedNote,
) -> Result<bool, Fault> {
    let keys = view.keys_of_role(Role::Admin)?;
    let keys = keys.iter().filter_map(|key| VerifierKey::parse(key).ok());
    Ok(signed_by(note, &keys.collect::<Vec<_>>()))
}

fn signed_by<'k>(note: &SignedNote, keys: impl IntoIterator<Item = &'k VerifierKey>) -> bool {
    let lines = note.signatures();
    keys.into_iter().any(|key| {
        let mut key_lines = lines.iter().filter(|line| key.is_claimed_by(line));
        key_lines.any(|line| key.verifies(note.text(), line))
    })
}

#[cfg(test)]
mod tests {
    use tlog::{KeyName, SignerKey};

    use super::*;

    #[test]
    fn an_order_holds_for_its_time_and_no_order_holds_for_long() {
        let at = UnixSeconds::new;
        for (until, now, is_valid) in [
            (100, 99, true),
            (100, 100, true),
            (100, 101, false),
            (400, 100, true),
            (401, 100, false),
        ] {
            assert_eq!(
                check_expiry(at(until), at(now)).is_ok(),
                is_valid,
                "{until} {now}"
            );
        }
    }

    #[test]
    fn an_order_is_new_once_and_forgotten_when_it_has_run_out() {
        let at = UnixSeconds::new;
        let seen_orders = SeenOrders::default();
        assert!(seen_orders.insert_new([1; 32], at(10), at(5)));
        assert!(!seen_orders.insert_new([1; 32], at(10), at(10)));
        assert!(seen_orders.insert_new([2; 32], at(20), at(11)));
        assert_eq!(seen_orders.orders.lock().len(), 1);
    }

    #[test]
    fn only_a_signature_that_verifies_counts() {
        let key = |seed| SignerKey::from_seed(KeyName::parse("e/hq/admin-1").unwrap(), [seed; 32]);
        let admin = key(1);
        let other = key(2);
        let note = |line| SignedNote::assemble("one\n", vec![line]).unwrap();
        let keys = [admin.verifier().clone()];
        assert!(signed_by(&note(admin.sign("one\n")), &keys));
        assert!(!signed_by(&note(admin.sign("two\n")), &keys));
        assert!(!signed_by(&note(other.sign("one\n")), &keys));
        assert!(!signed_by(&note(admin.sign("one\n")), &[]));
    }
}
