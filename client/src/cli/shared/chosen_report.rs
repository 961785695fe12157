//! `--of`: the report that an act is about, as given on the command line or as a node reports it.

use caucus::UnitId;
use clap::Args;
use tlog::LeafHash;

use super::current_report::{self, CurrentReport};
use super::leaf_name::{LeafName, parse_leaf_name};
use super::{CliError, CliResult, SigningSession, describe, warn};

/// The report that an act is about.
#[derive(Debug, Args)]
pub(crate) struct ChosenReport {
    /// The precinct's current report: its receipt, its hash, or its number in `tally trace`. Without it, a node is asked.
    #[arg(long, value_name = "ENTRY", value_parser = parse_leaf_name)]
    of: Option<LeafName>,
}

impl ChosenReport {
    /// Finds the hash of the report to name in the act, and the node's facts about it if a node was asked. Warns if the
    /// given report is not the current one, because the act would then be stale.
    pub(crate) async fn find(
        &self,
        session: &SigningSession,
        unit: &UnitId,
    ) -> CliResult<(LeafHash, Option<CurrentReport>)> {
        let given_hash = match &self.of {
            Some(name) => Some(name.find(session).await?.hash),
            None => None,
        };
        let Some(connections) = &session.connections else {
            let what =
                "this act must name the precinct's current report, and no node was given to ask";
            let advice = "give --nodes host:port,…, or --of with the report's receipt or hash";
            let hash = given_hash.ok_or_else(|| CliError::usage(what).advise(advice))?;
            return Ok((hash, None));
        };
        let name = describe::unit(&session.election, unit);
        let current = match given_hash {
            None => current_report::require(connections, unit).await?,
            // The hash was given, so the act can be signed even if no node responds.
            Some(hash) => match current_report::find(connections, unit).await {
                Ok(Some(current)) if current.hash == hash => current,
                Ok(_) => {
                    warn(&format!("that is not the current report of {name}"));
                    return Ok((hash, None));
                }
                Err(_) => {
                    warn(&format!(
                        "not checked whether that is the current report of {name}"
                    ));
                    return Ok((hash, None));
                }
            },
        };
        session.explain(&current.describe(session.rules()));
        Ok((current.hash, Some(current)))
    }
}
