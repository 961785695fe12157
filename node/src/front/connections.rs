//! The connections of one port. Their number is limited. At the limit, a reader's connection is closed for a new one,
//! or else the one that has been idle longest. If there is neither, the new one is refused. A regular sweep closes
//! connections that send no call or do not take their response.

use std::collections::{BTreeMap, HashMap};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use futures::task::AtomicWaker;
use parking_lot::Mutex;

use super::policy::Class;
use super::source::CallerNetwork;

#[derive(Debug, Clone, Copy)]
pub(crate) struct ConnectionLimits {
    pub(crate) max_total: usize,
    pub(crate) max_per_source: usize,
    /// How long a new connection may take until its first call. This includes the handshake and the headers.
    pub(crate) first_call_timeout: Duration,
    /// How long a connection may be idle after a call.
    pub(crate) idle_timeout: Duration,
}

#[derive(Debug)]
pub(crate) struct Connections {
    limits: ConnectionLimits,
    table: Mutex<ConnectionTable>,
}

#[derive(Debug, Default)]
struct ConnectionTable {
    next_id: u64,
    connections: HashMap<u64, Arc<Connection>>,
    per_source: HashMap<CallerNetwork, usize>,
}

#[derive(Debug)]
pub(crate) struct Connection {
    id: u64,
    pub(crate) address: IpAddr,
    /// The source that its calls are counted by.
    pub(crate) source: CallerNetwork,
    activity: Mutex<Activity>,
    closing: AtomicBool,
    waker: AtomicWaker,
}

#[derive(Debug)]
struct Activity {
    /// Since when no call has been in progress.
    idle_since: Instant,
    has_called: bool,
    user: User,
    next_id: u64,
    calls: BTreeMap<u64, Deadlines>,
}

/// Who uses a connection, by its calls so far. It only changes to a later variant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum User {
    Unknown,
    Reader,
    /// A chair, a desk or an administrator.
    Worker,
}

/// The times after which the connection of a call is closed.
#[derive(Debug, Default)]
struct Deadlines {
    /// The client must have taken the whole response by then.
    response: Option<Instant>,
    /// The client must have taken the next part of the response by then.
    next_chunk: Option<Instant>,
}

/// A connection's entry in its port's list. It is removed from the list when this is dropped.
#[derive(Debug)]
pub(crate) struct ConnectionEntry {
    connections: Arc<Connections>,
    pub(crate) connection: Arc<Connection>,
}

/// A call in progress. It ends when this is dropped.
#[derive(Debug)]
pub(crate) struct CallGuard {
    connection: Arc<Connection>,
    id: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("all connections are busy")]
pub(crate) struct AllBusy;

impl Connections {
    pub(crate) fn new(limits: ConnectionLimits) -> Arc<Self> {
        Arc::new(Self {
            limits,
            table: Mutex::default(),
        })
    }

    /// Adds a connection. If there are too many, another is closed.
    pub(crate) fn admit(
        self: &Arc<Self>,
        peer: SocketAddr,
        now: Instant,
    ) -> Result<ConnectionEntry, AllBusy> {
        let source = CallerNetwork::new(peer);
        let mut table = self.table.lock();
        let per_source = table.per_source.get(&source).copied().unwrap_or_default();
        if per_source >= self.limits.max_per_source {
            table.make_room(Some(source))?;
        } else if table.connections.len() >= self.limits.max_total {
            table.make_room(None)?;
        }
        let id = table.next_id;
        table.next_id = table.next_id.wrapping_add(1);
        let connection = Arc::new(Connection {
            id,
            address: peer.ip().to_canonical(),
            source,
            activity: Mutex::new(Activity {
                idle_since: now,
                has_called: false,
                user: User::Unknown,
                next_id: 0,
                calls: BTreeMap::new(),
            }),
            closing: AtomicBool::new(false),
            waker: AtomicWaker::new(),
        });
        table.connections.insert(id, Arc::clone(&connection));
        let count = table.per_source.entry(source).or_default();
        *count = count.saturating_add(1);
        drop(table);
        Ok(ConnectionEntry {
            connections: Arc::clone(self),
            connection,
        })
    }

    pub(crate) fn count(&self) -> usize {
        self.table.lock().connections.len()
    }

    /// Closes connections that have been idle for too long or do not take their responses.
    pub(crate) fn close_idle(&self, now: Instant) {
        let mut table = self.table.lock();
        let connections = table.connections.values();
        let expired = connections.filter(|it| it.is_expired(&self.limits, now));
        let expired: Vec<u64> = expired.map(|it| it.id).collect();
        for id in expired {
            table.close(id);
        }
    }
}

impl ConnectionTable {
    /// Closes the connection that is least needed. If one source has too many connections, only that source's
    /// connections are considered.
    fn make_room(&mut self, only_source: Option<CallerNetwork>) -> Result<(), AllBusy> {
        let connections = self.connections.values();
        let evictable = connections
            .filter(|connection| only_source.is_none_or(|source| connection.source == source))
            .filter_map(|connection| Some((connection.eviction_rank()?, connection.id)));
        let (_, id) = evictable.min().ok_or(AllBusy)?;
        self.close(id);
        Ok(())
    }

    /// The connection no longer counts from here on. Its own task notices that and ends.
    fn close(&mut self, id: u64) {
        let Some(connection) = self.connections.remove(&id) else {
            return;
        };
        if let Some(count) = self.per_source.get_mut(&connection.source) {
            *count = count.saturating_sub(1);
            if *count == 0 {
                self.per_source.remove(&connection.source);
            }
        }
        connection.closing.store(true, Ordering::Release);
        connection.waker.wake();
    }
}

impl Connection {
    /// Starts a call. The client must have taken its response by `deadline`.
    pub(crate) fn start_call(self: &Arc<Self>, deadline: Option<Instant>) -> CallGuard {
        let mut activity = self.activity.lock();
        let id = activity.next_id;
        activity.next_id = activity.next_id.wrapping_add(1);
        activity.has_called = true;
        let deadlines = Deadlines {
            response: deadline,
            next_chunk: None,
        };
        activity.calls.insert(id, deadlines);
        drop(activity);
        CallGuard {
            connection: Arc::clone(self),
            id,
        }
    }

    pub(crate) fn is_closing(&self) -> bool {
        self.closing.load(Ordering::Acquire)
    }

    pub(crate) fn register_waker(&self, waker: &std::task::Waker) {
        self.waker.register(waker);
    }

    /// Notes that the connection has sent a call of this class.
    pub(crate) fn record_class(&self, class: Class) {
        let user = match class {
            Class::Page | Class::Probe | Class::Operations => User::Unknown,
            Class::PublicRead | Class::ResultsStream => User::Reader,
            Class::Submission(_)
            | Class::ChairRead
            | Class::Desk
            | Class::Photograph
            | Class::Manifest
            | Class::Order
            | Class::Founding => User::Worker,
        };
        let mut activity = self.activity.lock();
        activity.user = activity.user.max(user);
    }

    /// Its rank among those that may be closed: idle readers, busy readers, idle others, each the longest idle first.
    fn eviction_rank(&self) -> Option<(bool, bool, Instant)> {
        let activity = self.activity.lock();
        let is_reader = activity.user == User::Reader;
        let is_busy = !activity.calls.is_empty();
        (is_reader || !is_busy).then_some((!is_reader, is_busy, activity.idle_since))
    }

    fn is_expired(&self, limits: &ConnectionLimits, now: Instant) -> bool {
        let activity = self.activity.lock();
        let idle_time = now.saturating_duration_since(activity.idle_since);
        if activity.calls.is_empty() {
            idle_time
                >= if activity.has_called {
                    limits.idle_timeout
                } else {
                    limits.first_call_timeout
                }
        } else {
            let calls = activity.calls.values();
            let deadlines = calls.flat_map(|call| [call.response, call.next_chunk]);
            deadlines.flatten().any(|deadline| deadline <= now)
        }
    }
}

impl Drop for ConnectionEntry {
    fn drop(&mut self) {
        self.connections.table.lock().close(self.connection.id);
    }
}

impl CallGuard {
    /// The client must take the next part of the response by `deadline`. Without a deadline, the client is waiting for
    /// the node.
    pub(crate) fn set_chunk_deadline(&self, deadline: Option<Instant>) {
        if let Some(call) = self.connection.activity.lock().calls.get_mut(&self.id) {
            call.next_chunk = deadline;
        }
    }
}

impl Drop for CallGuard {
    fn drop(&mut self) {
        let mut activity = self.connection.activity.lock();
        activity.calls.remove(&self.id);
        if activity.calls.is_empty() {
            activity.idle_since = Instant::now();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: ConnectionLimits = ConnectionLimits {
        max_total: 3,
        max_per_source: 2,
        first_call_timeout: Duration::from_secs(10),
        idle_timeout: Duration::from_secs(100),
    };

    fn address(last_octet: u8) -> SocketAddr {
        SocketAddr::from(([192, 0, 2, last_octet], 1))
    }

    fn closing(entries: &[&ConnectionEntry]) -> Vec<bool> {
        let closing = entries.iter().map(|entry| entry.connection.is_closing());
        closing.collect()
    }

    #[test]
    fn the_one_that_rested_longest_makes_room() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        let at = |seconds| now + Duration::from_secs(seconds);
        let second = connections.admit(address(2), at(2)).unwrap();
        let first = connections.admit(address(1), at(1)).unwrap();
        let third = connections.admit(address(3), at(3)).unwrap();
        let fourth = connections.admit(address(4), at(4)).unwrap();
        let all = [&first, &second, &third, &fourth];
        assert_eq!(closing(&all), [true, false, false, false]);
        assert_eq!(connections.count(), 3);
    }

    #[test]
    fn a_connection_at_work_is_not_given_up_and_a_newcomer_is_turned_away() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        let entries: Vec<ConnectionEntry> = (1..=3)
            .map(|last_octet| connections.admit(address(last_octet), now).unwrap())
            .collect();
        let mut calls: Vec<CallGuard> = entries
            .iter()
            .map(|entry| entry.connection.start_call(None))
            .collect();
        assert_eq!(connections.admit(address(9), now).unwrap_err(), AllBusy);
        drop(calls.remove(1));
        let _newcomer = connections.admit(address(9), now).unwrap();
        let all: Vec<&ConnectionEntry> = entries.iter().collect();
        assert_eq!(closing(&all), [false, true, false]);
    }

    #[test]
    fn readers_make_room_before_a_chair_who_has_rested_longer() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        let at = |seconds| now + Duration::from_secs(seconds);
        let [chair, streaming, idle] =
            [1, 2, 3].map(|it| connections.admit(address(it), at(it.into())).unwrap());
        chair.connection.record_class(Class::ChairRead);
        for entry in [&chair, &streaming, &idle] {
            entry.connection.record_class(Class::PublicRead);
        }
        let _stream = streaming.connection.start_call(None);
        let _first = connections.admit(address(4), at(4)).unwrap();
        assert_eq!(closing(&[&chair, &streaming, &idle]), [false, false, true]);
        let _second = connections.admit(address(5), at(5)).unwrap();
        assert_eq!(closing(&[&chair, &streaming, &idle]), [false, true, true]);
    }

    #[test]
    fn a_source_with_too_many_gives_up_its_own() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        let other = connections.admit(address(2), now).unwrap();
        let at = |seconds| now + Duration::from_secs(seconds);
        let first = connections.admit(address(1), at(1)).unwrap();
        let second = connections.admit(address(1), at(2)).unwrap();
        let third = connections.admit(address(1), at(3)).unwrap();
        let all = [&other, &first, &second, &third];
        assert_eq!(closing(&all), [false, true, false, false]);
    }

    #[test]
    fn sweep_closes_silent_idle_and_stalled_connections() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        let at = |seconds| now + Duration::from_secs(seconds);
        let silent = connections.admit(address(1), now).unwrap();
        let idle = connections.admit(address(2), now).unwrap();
        drop(idle.connection.start_call(None));
        let stalled = connections.admit(address(3), now).unwrap();
        let _call = stalled.connection.start_call(Some(at(50)));
        let _stream = stalled.connection.start_call(None);
        let all = [&silent, &idle, &stalled];
        for (seconds, expected) in [
            (9, [false, false, false]),
            (11, [true, false, false]),
            (51, [true, false, true]),
            (102, [true, true, true]),
        ] {
            connections.close_idle(at(seconds));
            assert_eq!(closing(&all), expected, "after {seconds} s");
        }
        assert_eq!(connections.count(), 0);
    }

    #[test]
    fn a_connection_that_ends_leaves_the_list() {
        let connections = Connections::new(LIMITS);
        let now = Instant::now();
        drop(connections.admit(address(1), now).unwrap());
        assert_eq!(connections.count(), 0);
        assert!(connections.table.lock().per_source.is_empty());
    }
}
