//! `tally close`: marks all later reports as late.

use clap::Args;
use receipt::Leaf;

use crate::cli::shared::{ActArgs, CliResult, ReasonFlag, SigningSession};

/// Mark all reports from now on as late; two publishers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
Late reports are still recorded and counted, and are marked as late.

Example:
  tally close --reason 'all sites have reported' --key publisher-1.key --key publisher-2.key")]
pub(crate) struct Close {
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Close {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        Ok(Leaf::Close(receipt::leaf::Close {
            header: session.header(),
            reason: self.why.reason,
        }))
    }
}
