//! The flags of the commands that show the health page or its lines.

use std::net::SocketAddr;
use std::path::PathBuf;

use admin::health::{Monitor, Targets, WebSite};
use clap::Args;

use crate::cli::shared::{CliResult, Exit, NetworkFlags, OrFail, Output, file_io, listener};

/// What to watch beside the nodes. Parts that are left out are shown as not checked.
#[derive(Debug, Args)]
#[command(next_help_heading = "The health page")]
pub(crate) struct WatchFlags {
    /// The first address on the cards. The chairs' page is loaded from every machine behind it.
    #[arg(long, env = "TALLY_PAGES", value_name = "URL")]
    pages: Option<WebSite>,
    /// The second address on the cards.
    #[arg(long, env = "TALLY_SECOND_PAGES", value_name = "URL")]
    second_pages: Option<WebSite>,
    /// The address at which the public reads the results.
    #[arg(
        id = "readers",
        long = "readers",
        env = "TALLY_READERS",
        value_name = "URL"
    )]
    results_site: Option<WebSite>,
    /// The folder of the backups.
    #[arg(long, env = "TALLY_BACKUPS", value_name = "DIR")]
    backups: Option<PathBuf>,
    /// Serve the health page at this address. It has no password.
    #[arg(long, env = "TALLY_LISTEN", value_name = "IP:PORT")]
    pub(super) listen: Option<SocketAddr>,
}

impl WatchFlags {
    /// Prepares to watch, and serves the page if --listen asks for it.
    pub(super) async fn start_monitor(
        &self,
        output: Output,
        network: &NetworkFlags,
    ) -> CliResult<Monitor> {
        let monitor = Monitor::new(Targets {
            ca_pem: file_io::read(network.ca_file()?)?,
            nodes: network.nodes.clone(),
            card_sites: [self.pages.clone(), self.second_pages.clone()],
            results_site: self.results_site.clone(),
            backups: self.backups.clone(),
        });
        let monitor = monitor.or_fail(Exit::Usage, "cannot set up the connections")?;
        if let Some(address) = self.listen {
            listener::serve(address, monitor.latest_health().routes()).await?;
            output.say(&format!("the health page is at http://{address}/"));
        }
        Ok(monitor)
    }

    pub(super) fn card_sites(&self) -> Vec<WebSite> {
        let card_sites = self.pages.iter().chain(&self.second_pages);
        card_sites.cloned().collect()
    }

    /// The given flags as lines for a service's file of settings.
    pub(super) fn env_lines(&self) -> String {
        let text = |site: &Option<WebSite>| site.as_ref().map(WebSite::to_string);
        let backups = self.backups.as_ref().map(|it| it.display().to_string());
        let variables = [
            ("PAGES", text(&self.pages)),
            ("SECOND_PAGES", text(&self.second_pages)),
            ("READERS", text(&self.results_site)),
            ("BACKUPS", backups),
            ("LISTEN", self.listen.map(|it| it.to_string())),
        ];
        let lines = variables.into_iter();
        lines
            .filter_map(|(name, value)| Some(format!("TALLY_{name}={}\n", value?)))
            .collect()
    }
}
