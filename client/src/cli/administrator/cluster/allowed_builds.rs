//! `tally cluster freeze`, `upgrade`, `unfreeze`: control which builds of the node may take part.

use admin::members::builds::FreezeResult;
use clap::Args;
use receipt::BuildName;
use serde::Serialize;

use super::members::OrderOptions;
use crate::cli::shared::{CliResult, Output, warn};

/// Freeze the cluster on the build that the nodes run now; other builds may not take part.
#[derive(Debug, Args)]
#[command(after_help = "\
A node with another build then refuses to start and ends with exit code 78. A node that was down
learns of the freeze from the others. Running nodes continue.

The build of a node that does not respond is unknown. The command lists such voters and asks
before it freezes; use --yes in scripts.

Example:
  tally cluster freeze --key admin-1.key")]
pub(crate) struct FreezeBuild {
    /// Freeze without asking, even if voters do not respond.
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    options: OrderOptions,
}

/// Allow a new build beside the current one.
#[derive(Debug, Args)]
#[command(after_help = "\
Give the build's name as `tally-node --version` prints it. Restart the nodes one after the other
with `tally cluster restart`, and freeze again when all run the new build. Until then you can go
back.

Example:
  tally cluster upgrade --to 1.0.1 --key admin-1.key")]
pub(crate) struct UpgradeCluster {
    /// The new build.
    #[arg(long, value_name = "BUILD", value_parser = parse_build)]
    to: BuildName,
    #[command(flatten)]
    options: OrderOptions,
}

impl FreezeBuild {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        let controls = session.controls()?;
        let unresponsive_nodes = controls.silent_voters().await?;
        if !unresponsive_nodes.is_empty() {
            let names = unresponsive_nodes.join(" and ");
            warn(&format!(
                "{names} does not respond: if it runs another build, it cannot start again until you allow that build"
            ));
            if !self.yes && !output.ask_yes_no("Freeze anyway?")? {
                let what = format!("nothing was frozen, because {names} does not respond");
                let advice = "start it first, or repeat the command with --yes";
                return Err(output.declined_failure(what, advice));
            }
        }
        print_result(output, &controls.freeze().await?)
    }
}

impl UpgradeCluster {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        print_result(output, &session.controls()?.allow_build(self.to).await?)
    }
}

pub(crate) async fn unfreeze(options: OrderOptions, output: Output) -> CliResult {
    let session = options.open(output)?;
    print_result(output, &session.controls()?.unfreeze().await?)
}

#[derive(Serialize)]
struct FrozenJson<'a> {
    builds: &'a [&'a str],
    nodes: &'a [String],
}

fn print_result(output: Output, result: &FreezeResult) -> CliResult {
    for (node, why) in &result.refused {
        warn(&format!("{node} did not save this: {}", why.message));
    }
    for node in &result.not_checked {
        warn(&format!(
            "{node} did not respond; whether it has saved this is not checked"
        ));
    }
    let builds: Vec<&str> = result.builds.names().collect();
    let json = FrozenJson {
        builds: &builds,
        nodes: &result.accepted_by,
    };
    output.print_result("tally.cluster-frozen/v1", &json, || {
        let allowed = if builds.is_empty() {
            "any build may take part".to_owned()
        } else {
            format!("only build {} may take part", builds.join(" or "))
        };
        let nodes = result.accepted_by.join(", ");
        format!("{allowed}; {nodes} will tell the other nodes")
    })
}

fn parse_build(text: &str) -> Result<BuildName, String> {
    BuildName::parse(text)
        .ok_or_else(|| "the name of a build has letters, digits and . _ - + ~".to_owned())
}
