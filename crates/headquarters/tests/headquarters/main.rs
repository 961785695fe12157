//! Headquarters' work, command by command, as its nodes apply it.

#[cfg(test)]
mod calls;
#[cfg(test)]
mod chairs;
/// A simulated USB security key.
#[cfg(test)]
mod fake_security_key;
#[cfg(test)]
mod forget;
#[cfg(test)]
mod growth;
/// Admission of guests, session timeouts and PIN locks.
#[cfg(test)]
mod guarded;
#[cfg(test)]
mod people;
#[cfg(test)]
mod photos;
#[cfg(test)]
mod proofs;
#[cfg(test)]
mod publishers;
#[cfg(test)]
mod readiness;
#[cfg(test)]
mod reviews;
/// The headquarters that all these tests use.
#[cfg(test)]
mod room;
#[cfg(test)]
mod row_counter;
#[cfg(test)]
mod scans;
#[cfg(test)]
mod shifts;
#[cfg(test)]
mod supervision;
#[cfg(test)]
mod telephone;
#[cfg(test)]
mod typing;
