//! `tally node service`: writes the settings of the canary and the backups below `/etc/tally`.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use files::whole::has_bytes;
use serde_json::json;

use crate::cli::administrator::etc_folder::{EtcFolder, NewFile};
use crate::cli::administrator::watch_flags::WatchFlags;
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::{CliError, CliResult, Output, file_io, secrets, trust};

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
        let fingerprint = trust::expected_fingerprint(&self.remote.trust)?.ok_or_else(|| {
            CliError::usage("no fingerprint was given")
                .advise("give --fingerprint CODE, as it was published, or --bundle DIR")
        })?;
        self.check_read_key()?;
        let (ca, ca_copy) = locate_ca(&etc, ca)?;
        let mut files = Vec::from_iter(ca_copy);
        let nodes = self.remote.network.nodes.iter();
        let nodes: Vec<String> = nodes.map(ToString::to_string).collect();
        let mut text = format!(
            "TALLY_NODES={}\nTALLY_CA={ca}\nTALLY_FINGERPRINT={fingerprint}\n",
            nodes.join(",")
        );
        if let Some(key) = &self.key {
            secrets::read(key)?;
            files.push(("canary.key", secrets::read_text(key)?.as_bytes().to_vec()));
            text.push_str("TALLY_KEY=/etc/tally/canary.key\n");
            text.push_str(&self.watch_flags.env_lines());
        }
        if let Some(key) = &self.read_key {
            files.push(("backup.key", secrets::read_text(key)?.as_bytes().to_vec()));
            text.push_str("TALLY_READ_KEY=/etc/tally/backup.key\n");
        }
        files.push((&env_file, text.into_bytes()));
        etc.add(&files)?;
        let file = etc.path(&env_file).display().to_string();
        output.result("tally.service/v1", &json!({ "file": file }), || {
            format!("{file} is ready. Start it: systemctl enable --now tally-{name}")
        })
    }

    /// Fails if backups could not read the log, as far as the key and a saved bundle show it.
    fn check_read_key(&self) -> CliResult<()> {
        let has_embargo = || {
            trust::open_bundle(&self.remote.trust)
                .is_ok_and(|it| it.election.latest().rules().has_embargo())
        };
        let problem = match &self.read_key {
            Some(key) if secrets::read(key)?.is_sealed() => {
                "the service cannot open an encrypted key"
            }
            None if self.kind == Kind::Backup && has_embargo() => {
                "this election has an embargo, so backups need a key"
            }
            Some(_) | None => return Ok(()),
        };
        Err(CliError::usage(problem).advise("give a reader's unencrypted key with --read-key FILE"))
    }
}

/// The path of the authority's certificate for the service, and its copy if one is needed. A file below /etc is used
/// directly.
fn locate_ca(etc: &EtcFolder, ca: &Path) -> CliResult<(String, Option<NewFile>)> {
    const CA_FILE: &str = "ca.crt";
    if ca.starts_with("/etc") {
        return Ok((ca.display().to_string(), None));
    }
    let bytes = file_io::read(ca)?;
    let copy = (!has_bytes(&etc.path(CA_FILE), &bytes)).then_some((CA_FILE, bytes));
    Ok((format!("/etc/tally/{CA_FILE}"), copy))
}
