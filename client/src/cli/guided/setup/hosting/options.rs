//! The options of `tally election setup` for the machines.

use std::path::PathBuf;

use clap::Args;
use setup::deployment::Deployment;
use setup::hosting::HostingSettings;

use crate::cli::administrator::node::install::{parse_host, parse_network};
use crate::cli::shared::dialogue::bad_answer;
use crate::cli::shared::{CliError, CliResult};

#[derive(Debug, Args)]
pub(in crate::cli::guided::setup) struct HostingOptions {
    /// Install the machines through `ssh`, as this user. She must be allowed to run `sudo` without a password.
    #[arg(long, value_name = "USER", value_parser = parse_user)]
    pub(super) ssh_user: Option<String>,
    /// The Debian package to install, also for an upgrade [default: the newest `tally_*.deb` in the current folder].
    #[arg(long, value_name = "FILE")]
    pub(super) package: Option<PathBuf>,
    /// The webhook that gets the alerts [default: a new, secret topic at ntfy.sh].
    #[arg(long, value_name = "URL", value_parser = parse_webhook)]
    alerts: Option<String>,
    /// The code of a test alert, as the person on call has read it. Repeat it for each machine that sends alerts.
    #[arg(long = "alert-code", value_name = "CODE")]
    pub(super) alert_codes: Vec<u32>,
    /// A network of headquarters, such as 192.0.2.0/24. Repeat it for each [default: /desk opens from everywhere].
    #[arg(long = "desk-network", value_name = "NETWORK", value_parser = parse_network)]
    desk_networks: Vec<String>,
    /// A machine without a node that runs the canary, backups and alerts.
    #[arg(long, value_name = "HOST", value_parser = parse_host)]
    monitor: Option<String>,
    /// Make the keys of a new node on this machine, if a node is lost and there is no spare.
    #[arg(long, value_name = "HOST", value_parser = parse_host, conflicts_with = "recover")]
    pub(super) new_node: Option<String>,
    /// With --new-node: the id of the lost node. Setup then writes the version that replaces it, for key holders to sign.
    #[arg(long, value_name = "ID", requires = "new_node")]
    pub(super) replaces: Option<String>,
    /// If most nodes are lost: make new nodes for the same host names, which go on from this unpacked backup.
    #[arg(long, value_name = "DIR")]
    pub(super) recover: Option<PathBuf>,
    /// After a recovery is signed: stop and disable this election's old nodes on all machines. Their data stays.
    #[arg(long, conflicts_with_all = ["recover", "new_node"])]
    pub(super) stop_old_nodes: bool,
}

impl HostingOptions {
    /// Refuses answers with which setup could not install the machines, if it is to install them.
    pub(in crate::cli::guided::setup) fn check(&self, deployment: &Deployment) -> CliResult<()> {
        let (Some(_), Some(why)) = (&self.ssh_user, deployment.address_fault()) else {
            return Ok(());
        };
        let advice =
            "give names such as n1.example.org; for an installation by hand, leave out --ssh-user";
        Err(bad_answer(why).advise(advice))
    }

    /// Replaces earlier answers by the options of this run.
    pub(super) fn apply(&self, hosting: &mut HostingSettings) -> CliResult<()> {
        if !self.desk_networks.is_empty() && self.desk_networks != hosting.desk_networks {
            if !hosting.installed.is_empty() {
                let what = "the nodes have their networks already; nothing was changed";
                return Err(CliError::usage(what).advise(
                    "change `desks.networks` in each node's node.toml, and restart the nodes",
                ));
            }
            hosting.desk_networks.clone_from(&self.desk_networks);
        }
        if let Some(alerts) = self.alerts.clone().filter(|it| *it != hosting.alerts) {
            hosting.alerts = alerts;
            hosting.alert_codes.clear();
        }
        if let Some(user) = &self.ssh_user {
            hosting.ssh_user.clone_from(user);
        }
        hosting.monitor = self.monitor.clone().or_else(|| hosting.monitor.take());
        hosting.alert_codes.extend(&self.alert_codes);
        Ok(())
    }
}

pub(super) fn parse_user(text: &str) -> Result<String, String> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    let is_name = !text.is_empty() && !text.starts_with('-') && text.chars().all(is_plain);
    is_name
        .then(|| text.to_owned())
        .ok_or_else(|| "write only the user's name, such as admin".to_owned())
}

fn parse_webhook(text: &str) -> Result<String, String> {
    match reqwest::Url::parse(text) {
        Ok(address) if matches!(address.scheme(), "http" | "https") => Ok(address.into()),
        Ok(_) | Err(_) => Err("write an address such as https://ntfy.sh/TOPIC".to_owned()),
    }
}
