//! Checks this build against every release in `releases.txt`: its data opens, and its commands, routes and metrics
//! still exist. `docs/releases.md` says what a release promises and how to add the next one.
//!
//! ```text
//! data/COMMIT/surface.json       commands, flags, exit codes, variables, settings, wire fields, metrics
//! data/COMMIT/openapi.json       the HTTP routes; only the newest release keeps these two files
//! data/COMMIT/setup.tar.xz       a folder of `tally election setup` with its passphrases, since 7db3854a
//! data/COMMIT/NIGHT/             a short night of that release's demo, or of a rehearsal with contests:
//!     night.tar.xz               the election's folder with three stopped nodes, and the chairs' outbox
//!     backup.tar                 a backup of its log
//!     answers.json               what `tally --json` printed, by command
//!     results.csv.xz             what `tally export` printed
//!     cards.json                 cards, PINs and the lengths of headquarters' queues
//!     sheet.toml                 a correction that the tests send
//!     phone.json                 what a chair's browser has stored, in the demo's night since 7db3854a
//! ```
//!
//! The keys in the data belong to rehearsals and protect nothing. No test here runs a program of an earlier release;
//! `cluster/membership/upgrade.rs` does.

#[cfg(test)]
mod cards;
#[cfg(test)]
mod certification;
#[cfg(test)]
mod cluster;
#[cfg(test)]
mod corrections;
#[cfg(test)]
mod embargo;
#[cfg(test)]
mod night;
#[cfg(test)]
mod phone;
#[cfg(test)]
mod receipts;
#[cfg(test)]
mod record;
#[cfg(test)]
mod release;
#[cfg(test)]
mod replay;
#[cfg(test)]
mod restart;
#[cfg(test)]
mod setup;
#[cfg(test)]
mod surface;
#[cfg(test)]
mod wire;
