//! Writes the settings of the canary and the backups.

use std::path::Path;

use cluster_client::connection::NodeAddress;
use cluster_client::{CliError, CliResult, Narrator, file_io};
use files::whole::has_bytes;
use receipt::Fingerprint;

use super::EtcFolder;
use crate::secrets;

#[derive(Debug)]
pub struct ServiceSettings<'a> {
    pub nodes: &'a [NodeAddress],
    pub ca: &'a Path,
    pub fingerprint: Fingerprint,
    pub canary_key: Option<&'a Path>,
    /// The variables that say what a canary watches.
    pub canary_env_lines: String,
    pub read_key: Option<&'a Path>,
    /// True for backups, if a saved bundle shows an embargo.
    pub needs_read_key: bool,
}

impl ServiceSettings<'_> {
    /// Writes the variables into `env_file`, and copies the files that they name.
    pub fn install(
        &self,
        narrator: impl Narrator,
        etc: &EtcFolder,
        env_file: &str,
    ) -> CliResult<()> {
        let warn = |text: &str| narrator.warn(text);
        self.check_read_key(warn)?;
        let mut files = Vec::new();
        let mut ca = self.ca;
        // A file below /etc is used directly.
        if !ca.starts_with("/etc") {
            let bytes = file_io::read(ca)?;
            if !has_bytes(&etc.path("ca.crt"), &bytes) {
                files.push(("ca.crt", bytes));
            }
            ca = Path::new("/etc/tally/ca.crt");
        }
        let nodes: Vec<String> = self.nodes.iter().map(ToString::to_string).collect();
        let mut text = format!(
            "TALLY_NODES={}\nTALLY_CA={}\nTALLY_FINGERPRINT={}\n",
            nodes.join(","),
            ca.display(),
            self.fingerprint
        );
        if let Some(key) = self.canary_key {
            secrets::read(key, warn)?;
            files.push(("canary.key", secrets::read_text(key, warn)?.into_bytes()));
            text.push_str("TALLY_KEY=/etc/tally/canary.key\n");
            text.push_str(&self.canary_env_lines);
        }
        if let Some(key) = self.read_key {
            files.push(("backup.key", secrets::read_text(key, warn)?.into_bytes()));
            text.push_str("TALLY_READ_KEY=/etc/tally/backup.key\n");
        }
        files.push((env_file, text.into_bytes()));
        etc.add(&files)
    }

    /// Fails if backups could not read the log, as far as the key and a saved bundle show it.
    fn check_read_key(&self, warn: impl Fn(&str)) -> CliResult<()> {
        let problem = match self.read_key {
            Some(key) if secrets::read(key, &warn)?.is_sealed() => {
                "the service cannot open an encrypted key"
            }
            None if self.needs_read_key => "this election has an embargo, so backups need a key",
            Some(_) | None => return Ok(()),
        };
        Err(CliError::usage(problem).advise("give a reader's unencrypted key with --read-key FILE"))
    }
}
