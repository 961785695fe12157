//! Signs orders to the nodes, and freezes of their build, with an administrator's key.

use cluster_client::chair;
use cluster_client::random::SystemRandom;
use receipt::{AllowedBuilds, BuildFreeze, Election, Order, OrderVerb};
use tlog::{NoteError, SignedNote, SignerKey, UnixSeconds};

/// How long an order is valid, in seconds. Nodes refuse orders that are valid for more than 300.
const VALID_SECONDS: u64 = 60;

/// Signs an order to do this, based on the status that was seen (see [`Order::expected_value`]).
pub(crate) fn sign(
    election: &Election,
    key: &SignerKey,
    now: UnixSeconds,
    expects: u64,
    verb: OrderVerb,
) -> Result<SignedNote, NoteError> {
    let order = Order {
        header: chair::header(election, &mut SystemRandom, now),
        until: UnixSeconds::new(now.get().saturating_add(VALID_SECONDS)),
        expected_value: expects,
        verb,
    };
    let text = order.text();
    // The addresses come from a node. A space or a line feed in them would change the meaning of the
    // order.
    if Order::parse(&text).ok().as_ref() != Some(&order) {
        return Err(NoteError::Malformed {
            line: 1,
            what: "an order with these addresses would have another meaning",
        });
    }
    SignedNote::assemble(&text, vec![key.sign(&text)])
}

/// Signs a note with the builds that may take part from now on.
pub(crate) fn sign_freeze(
    election: &Election,
    key: &SignerKey,
    now: UnixSeconds,
    builds: AllowedBuilds,
) -> Result<SignedNote, NoteError> {
    let freeze = BuildFreeze {
        header: chair::header(election, &mut SystemRandom, now),
        builds,
    };
    let text = freeze.text();
    SignedNote::assemble(&text, vec![key.sign(&text)])
}
