//! Makes sure that each administrator's order is carried out only once, and only one at a time.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tlog::UnixSeconds;

/// The orders that this process has seen. They are removed when they expire.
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_is_new_once_and_forgotten_when_it_has_run_out() {
        let at = UnixSeconds::new;
        let seen = SeenOrders::default();
        assert!(seen.insert_new([1; 32], at(10), at(5)));
        assert!(!seen.insert_new([1; 32], at(10), at(10)));
        assert!(seen.insert_new([2; 32], at(20), at(11)));
        assert_eq!(seen.orders.lock().len(), 1);
    }
}
