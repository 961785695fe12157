//! `tally node service`: writes the settings of the canary and the backups below `/etc/tally`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use serde::Serialize;
use setup::node::{EtcFolder, ServiceSettings};

use crate::cli::administrator::watch_flags::WatchFlags;
use crate::cli::shared::{CliError, CliResult, NetworkAndBundleFlags, Output, trust};

/// Set up the canary or the backups on this machine, with their settings below /etc/tally.
#[derive(Debug, Args)]
#[command(after_help = "\
Run it as root, if possible on a machine without a node. It copies the certificate of --ca and the
given key, and does not change existing files.

Examples:
  tally node service canary --key canary.key --pages report.example --second-pages report2.example
  tally node service backup
  systemctl enable --now tally-canary tally-backup")]
pub(crate) struct InstallService {
    /// The service to set up.
    #[arg(value_enum, value_name = "SERVICE")]
    kind: Kind,
    /// The secret key of the canary unit's chair.
    #[arg(long, value_name = "FILE", required_if_eq("kind", "canary"))]
    key: Option<PathBuf>,
    /// A reader's unencrypted key. Backups need it under an embargo.
    #[arg(long, value_name = "FILE", conflicts_with = "key")]
    read_key: Option<PathBuf>,
    /// Another root folder, such as that of a disk image.
    #[arg(long, value_name = "DIR", default_value = "/")]
    root: PathBuf,
    #[command(flatten)]
    watch_flags: WatchFlags,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    /// Reports an empty sheet once a minute, as a chair would, and serves the health page.
    Canary,
    /// Saves the log every quarter of an hour.
    Backup,
}

#[derive(Serialize)]
struct InstalledService<'a> {
    file: &'a str,
}

impl InstallService {
    pub(super) fn run(self, output: Output) -> CliResult {
        let name = match self.kind {
            Kind::Canary => "canary",
            Kind::Backup => "backup",
        };
        let etc = EtcFolder::open(&self.root)?;
        let env_file = format!("{name}.env");
        etc.require_absent(&env_file)?;
        let ca = self.remote.network.ca_file()?;
        let fingerprint =
            trust::expected_fingerprint(&self.remote.bundle_flags)?.ok_or_else(|| {
                CliError::usage("no fingerprint was given")
                    .advise("give --fingerprint CODE, as it was published, or --bundle DIR")
            })?;
        let has_embargo = || {
            trust::open_bundle(&self.remote.bundle_flags)
                .is_ok_and(|it| it.election.latest_version().rules().has_embargo())
        };
        let service = ServiceSettings {
            nodes: &self.remote.network.nodes,
            ca,
            fingerprint,
            canary_key: self.key.as_deref(),
            canary_env_lines: self.watch_flags.env_lines(),
            read_key: self.read_key.as_deref(),
            needs_read_key: self.kind == Kind::Backup && has_embargo(),
        };
        service.install(output, &etc, &env_file)?;
        let file = etc.path(&env_file).display().to_string();
        let json = InstalledService { file: &file };
        output.print_result("tally.service/v1", &json, || {
            format!("{file} is ready. Start it: systemctl enable --now tally-{name}")
        })
    }
}
