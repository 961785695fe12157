//! Tests the decisions of an outside witness, with requests of a real log and with invalid ones,
//! and those of a node, over whole random histories. Also tests the gossip: what it remembers, and
//! a leader that shows two histories.

#[cfg(test)]
mod evidence;
#[cfg(test)]
mod gossip;
#[cfg(test)]
mod history;
/// The decisions of an outside witness.
#[cfg(test)]
mod judge;
#[cfg(test)]
mod litewitness;
#[cfg(test)]
mod split;
