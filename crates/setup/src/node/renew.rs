//! Installs new certificates in a node's folder.

use std::path::{Path, PathBuf};

use admin::certificate::{Chain, ChainError, peer_host};
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::{CliError, CliResult, Narrator, OrFail, file_io};
use files::keyfile;
use receipt::NodeId;

use super::EtcFolder;
use crate::secrets;

/// The names of certificate and key as programs write them, and the table of node.toml with their paths.
const FILE_PAIRS: [(&str, &str, &str); 3] = [
    ("fullchain.pem", "privkey.pem", "api"),
    ("api.crt", "api.key", "api"),
    ("peer.crt", "peer.key", "peers"),
];

/// Installs all pairs in the folder `from`, or none if one is refused. Returns the paths of the new files.
/// `ask_passphrase` gets the file with the node's own passphrase, if it has one.
pub fn renew_certificates(
    narrator: impl Narrator,
    etc: &EtcFolder,
    id: &NodeId,
    from: &Path,
    ask_passphrase: impl Fn(Option<PathBuf>) -> CliResult<String>,
) -> CliResult<Vec<String>> {
    let folder = etc.path(id.as_str());
    let file = folder.join("node.toml");
    let settings = file_io::read_text(&file)?.parse().or_unreadable(&file)?;
    let node = InstalledNode { folder, settings };
    let mut accepted = Vec::new();
    for (certificate, key, table) in FILE_PAIRS {
        let certificate = from.join(certificate);
        let key = from.join(key);
        if !certificate.exists() || !key.exists() {
            continue;
        }
        let mut key_text = secrets::read_text(&key, |it| narrator.warn(it))?;
        if keyfile::is_sealed_pem(&key_text) {
            let installed_passphrase =
                Some(node.folder.join("passphrase")).filter(|it| it.exists());
            key_text = secrets::open_pem(&key, &key_text, &ask_passphrase(installed_passphrase)?)?;
        }
        let texts = [file_io::read_text(&certificate)?, key_text];
        node.check(id, table, &texts).map_err(|error| {
            let remedy = if table == "peers" {
                "issue it with the authority of this node's ca.crt: `tally cert issue`"
            } else {
                "its names must include the host of this node's `advertise`"
            };
            let what = format!("`{}` cannot be used", certificate.display());
            CliError::usage(what)
                .caused_by(&error)
                .advise(format!("{remedy}; nothing was changed"))
        })?;
        for (field, text) in ["certificate", "key"].into_iter().zip(texts) {
            accepted.push((node.folder.join(node.field(table, field)?), text));
        }
    }
    if accepted.is_empty() {
        let what = format!("there is no certificate with a key in `{}`", from.display());
        return Err(CliError::usage(what).advise(
            "give the folder with fullchain.pem and privkey.pem, or with api.crt and api.key",
        ));
    }
    etc.replace(&accepted)?;
    let paths = accepted.iter().map(|(path, _)| path.display().to_string());
    Ok(paths.collect())
}

struct InstalledNode {
    folder: PathBuf,
    settings: toml::Table,
}

impl InstalledNode {
    fn field(&self, table: &str, name: &str) -> CliResult<&str> {
        let value = self.settings.get(table).and_then(|table| table.get(name));
        value.and_then(toml::Value::as_str).ok_or_else(|| {
            let file = self.folder.join("node.toml");
            let what = format!("`{}` has no `{table}.{name}`", file.display());
            CliError::usage(what)
        })
    }

    /// Checks that clients or the other nodes would accept the new certificate.
    fn check(
        &self,
        id: &NodeId,
        table: &str,
        [certificate, key]: &[String; 2],
    ) -> Result<(), ChainError> {
        let chain = Chain::with_key(certificate.as_bytes(), key.as_bytes())?;
        let now = SystemClock::start().unix();
        let ca = self.field("peers", "ca").unwrap_or("ca.crt");
        let ca = std::fs::read(self.folder.join(ca)).unwrap_or_default();
        if table == "peers" {
            return chain.accepted_by(&ca, &peer_host(id.as_str()), now);
        }
        let address = self.field("api", "advertise").unwrap_or_default();
        let (host, _) = address.rsplit_once(':').unwrap_or((address, ""));
        chain.accepted_by_tools_or_browsers(&ca, host.trim_matches(['[', ']']), now)
    }
}
