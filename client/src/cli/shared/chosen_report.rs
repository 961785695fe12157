//! `--of`: the report that an act is about, as given on the command line or as a node reports it.

use caucus::UnitId;
use clap::Args;
use tlog::LeafHash;

use super::current_report::{self, CurrentReport};
use super::leaf_name::{LeafName, parse_leaf_name};
use super::{CliError, CliResult, SigningSession, warn};

/// The report that an act is about.
#[derive(Debug, Args)]
pub(crate) struct ChosenReport {
    /// The unit's current report: a leaf's number, hash or receipt. Without it, a node is asked.
    #[arg(long, value_name = "LEAF|RECEIPT", value_parser = parse_leaf_name)]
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
        let current = match (given_hash, &session.connections) {
            (Some(hash), None) => return Ok((hash, None)),
            (Some(hash), Some(connections)) => {
                // The hash was given, so the act can be signed even if no node responds.
                let Ok(current) = current_report::find(connections, unit).await else {
                    warn(&format!(
                        "not checked whether that leaf is the current report of {unit}"
                    ));
                    return Ok((hash, None));
                };
                let Some(current) = current.filter(|it| it.hash == hash) else {
                    warn(&format!("that leaf is not the current report of {unit}"));
                    return Ok((hash, None));
                };
                current
            }
            (None, Some(connections)) => current_report::require(connections, unit).await?,
            (None, None) => {
                let what =
                    "this act must name the unit's current report, and no node was given to ask";
                let advice = "give --nodes host:port,…, or --of with the leaf's hash or receipt";
                return Err(CliError::usage(what).advise(advice));
            }
        };
        session.explain(&current.describe(session.rules()));
        Ok((current.hash, Some(current)))
    }
}
