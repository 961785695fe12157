//! The two reasons why an act does not take effect.

use caucus::Refusal;

use crate::tables::Fault;

/// Why an act stopped: it was refused, or the state cannot be read.
#[derive(Debug, derive_more::From)]
pub(crate) enum ApplyError {
    Refused(Refusal),
    Fault(Fault),
}
