//! Why a command ends early: it is refused, or the state cannot be read.

use ledger::Fault;

use crate::answer::Refusal;

#[derive(Debug, derive_more::From)]
pub(crate) enum CommandError {
    Refused(Refusal),
    Fault(Fault),
}

impl CommandError {
    /// Separates a refusal, which the caller may want to handle, from a fault, which it must pass on.
    pub(crate) fn split_refusal<V>(result: Result<V, Self>) -> Result<Result<V, Refusal>, Fault> {
        match result {
            Ok(value) => Ok(Ok(value)),
            Err(Self::Refused(refusal)) => Ok(Err(refusal)),
            Err(Self::Fault(fault)) => Err(fault),
        }
    }
}
