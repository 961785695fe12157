//! The timeouts of consensus that fit the distance between the machines.

/// No timeouts are known to work for machines that are further apart.
pub const SLOWEST_ROUND_TRIP_MS: u64 = 80;

/// The section `[raft]` of a node's configuration, or nothing if the defaults fit. These are the rows of "Machines far
/// apart" in `docs/configuration.md`.
pub fn raft_timeouts(round_trip_ms: u64) -> String {
    let [heartbeat, min, max] = match round_trip_ms {
        ..=10 => return String::new(),
        11..=45 => [80, 250, 350],
        _ => [320, 1000, 1400],
    };
    format!(
        "\n# For round trips of {round_trip_ms} ms. Use the same on all nodes.\n[raft]\nheartbeat_ms = {heartbeat}\n\
         election_min_ms = {min}\nelection_max_ms = {max}\n"
    )
}
