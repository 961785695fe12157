//! Tests of the public API: written texts read back, texts outside the grammar are refused, and a receipt is
//! valid for exactly one report in one log.

#[cfg(test)]
mod amendments;
#[cfg(test)]
mod authors;
#[cfg(test)]
mod compact;
#[cfg(test)]
mod elections;
#[cfg(test)]
mod files;
#[cfg(test)]
mod fixture;
#[cfg(test)]
mod leaves;
#[cfg(test)]
mod log_key;
#[cfg(test)]
mod manifests;
#[cfg(test)]
mod permissions;
#[cfg(test)]
mod published;
#[cfg(test)]
mod receipts;
#[cfg(test)]
mod refusals;
#[cfg(test)]
mod samples;
#[cfg(test)]
mod successors;
