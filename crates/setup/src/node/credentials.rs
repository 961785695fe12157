//! Finds a node's keys and certificates, and checks them against the election.

use std::path::{Path, PathBuf};

use admin::certificate::{self, Chain, ChainError, NodeName, peer_host, peer_uri};
use cluster_client::{Advise, CliError, CliResult, Exit, Narrator, OrFail, file_io};
use files::keyfile::{self, KeyFile, Passphrase};
use files::text::joined;
use receipt::{Election, Manifest, NodeId, NodeLine, Version};
use tlog::UnixSeconds;

use super::etc_folder::NewFile;
use crate::secrets;

const KEYGEN_HINT: &str = "`tally node keygen` writes it, on this machine";
const ISSUE_HINT: &str = "`tally cert issue` writes it";

/// The files that a node needs, and the commands that write them.
const FILES: [(&str, &str); 7] = [
    ("log.key", KEYGEN_HINT),
    ("cosigner.key", KEYGEN_HINT),
    ("api.crt", ISSUE_HINT),
    ("api.key", ISSUE_HINT),
    ("peer.crt", ISSUE_HINT),
    ("peer.key", ISSUE_HINT),
    ("ca.crt", "`tally cert init` writes it, once for all nodes"),
];

pub(crate) fn per_node_file_names() -> impl Iterator<Item = &'static str> {
    let names = FILES.into_iter().map(|(name, _)| name);
    names.filter(|name| *name != "ca.crt")
}

#[derive(Debug)]
pub(super) struct Credentials<'c> {
    id: &'c NodeId,
    election: &'c Election,
    files: Vec<NodeFile>,
}

#[derive(Debug)]
struct NodeFile {
    name: &'static str,
    path: PathBuf,
    text: String,
}

impl<'c> Credentials<'c> {
    /// Reads the files from the folders; the failure lists all that are missing.
    pub(super) fn find(
        narrator: impl Narrator,
        folders: &[PathBuf],
        id: &'c NodeId,
        election: &'c Election,
    ) -> CliResult<Self> {
        let mut problems = Vec::new();
        let mut files = Vec::new();
        for (name, hint) in FILES {
            let mut paths = folders.iter().map(|folder| folder.join(name));
            let Some(path) = paths.find(|path| path.exists()) else {
                problems.push(format!("`{name}` is missing: {hint}"));
                continue;
            };
            let text = if path.extension().is_some_and(|it| it == "key") {
                secrets::read_text(&path, |it| narrator.warn(it))?
            } else {
                file_io::read_text(&path)?
            };
            files.push(NodeFile { name, path, text });
        }
        if !problems.is_empty() {
            let searched = joined(folders.iter().map(|it| it.display()), ", ");
            let hint = format!("searched in {searched}: give other folders with --from DIR");
            return Err(refusal(id, &problems).why(hint));
        }
        Ok(Self {
            id,
            election,
            files,
        })
    }

    /// Decrypts the keys of the certificates, which a node reads only in plain form. Returns the passphrase, if one
    /// was needed.
    pub(super) fn decrypt(
        &mut self,
        ask_passphrase: impl FnOnce() -> CliResult<String>,
    ) -> CliResult<Option<String>> {
        if !self.files.iter().any(|it| keyfile::is_sealed_pem(&it.text)) {
            return Ok(None);
        }
        let typed_passphrase = ask_passphrase()?;
        for file in &mut self.files {
            if keyfile::is_sealed_pem(&file.text) {
                file.text = secrets::open_pem(&file.path, &file.text, &typed_passphrase)?;
            }
        }
        Ok(Some(typed_passphrase))
    }

    /// Checks the files against the manifest, the host and each other; the failure lists all problems.
    pub(super) fn check(&self, host: &str, now: UnixSeconds) -> CliResult<()> {
        let problems = [self.key_problems()?, self.certificate_problems(host, now)].concat();
        if problems.is_empty() {
            return Ok(());
        }
        Err(refusal(self.id, &problems))
    }

    pub(super) fn into_files(self) -> Vec<NewFile> {
        let files = self.files.into_iter();
        files.map(|it| (it.name, it.text.into_bytes())).collect()
    }

    /// The passphrase of the keys, if they are encrypted. It must open both.
    pub(super) fn passphrase(
        &self,
        ask_passphrase: impl FnOnce() -> CliResult<String>,
        typed_passphrase: Option<String>,
    ) -> CliResult<Option<String>> {
        let keys = [self.key("log.key")?, self.key("cosigner.key")?];
        let sealed_keys: Vec<_> = keys.into_iter().filter(KeyFile::is_sealed).collect();
        if sealed_keys.is_empty() {
            return Ok(None);
        }
        let text = typed_passphrase.map_or_else(ask_passphrase, Ok)?;
        for key in sealed_keys {
            let opened = Passphrase::parse(&text).and_then(|it| key.open(Some(&it)));
            opened
                .or_fail(Exit::Usage, "the passphrase does not open the node's keys")
                .advise(
                    "log.key and cosigner.key have the same passphrase, from `tally node keygen`",
                )?;
        }
        Ok(Some(text))
    }

    fn file(&self, name: &str) -> Option<&NodeFile> {
        self.files.iter().find(|file| file.name == name)
    }

    fn text(&self, name: &str) -> &str {
        self.file(name).map_or("", |file| &file.text)
    }

    fn key(&self, name: &str) -> CliResult<KeyFile> {
        KeyFile::parse(self.text(name)).map_err(|error| {
            let path = self.file(name).map(|file| file.path.as_path());
            secrets::key_file_error(path.unwrap_or_else(|| Path::new(name)), &error)
        })
    }

    /// The node's lines in all manifest versions, the newest first.
    fn manifest_lines(&self) -> impl Iterator<Item = &NodeLine> {
        let manifests = self.election.versions().iter().rev().map(Version::manifest);
        let lines = manifests.flat_map(Manifest::nodes_and_spares);
        lines.filter(|line| line.id == *self.id)
    }

    /// Both keys must be in the node's line of a manifest version.
    fn key_problems(&self) -> CliResult<Vec<String>> {
        let id = self.id;
        let Some(newest) = self.manifest_lines().next() else {
            let remedy =
                "add the line that `tally node keygen` printed, and sign the manifest again";
            return Ok(vec![format!("the manifest has no node `{id}`: {remedy}")]);
        };
        let log = self.key("log.key")?;
        let cosigner = self.key("cosigner.key")?;
        let wrong_files = |line: &NodeLine| {
            let log = (line.log_key != *log.verifier()).then_some("log.key");
            let cosigner = (line.cosigner != *cosigner.verifier()).then_some("cosigner.key");
            log.into_iter().chain(cosigner)
        };
        if self.manifest_lines().any(|it| wrong_files(it).count() == 0) {
            return Ok(Vec::new());
        }
        let remedy = "use the file from the same run of `tally node keygen` as that line";
        let problem =
            |name| format!("`{name}` is not the key on the manifest's line of {id}: {remedy}");
        Ok(wrong_files(newest).map(problem).collect())
    }

    fn certificate_problems(&self, host: &str, now: UnixSeconds) -> Vec<String> {
        let id = self.id.as_str();
        let mut problems = Vec::new();
        let ca = self.text("ca.crt").as_bytes();
        let api = self.chain("api");
        if let Err(error) = api.and_then(|it| it.accepted_by_tools_or_browsers(ca, host, now)) {
            problems.push(format!(
                "`api.crt` cannot be used: {error}: make one with `tally cert issue --host {host}`, or use one from a public authority"
            ));
        }
        let peer = self.chain("peer");
        let remedy = format!(
            "make it again with `tally cert issue --id {id}` and the authority of `ca.crt`"
        );
        if let Err(error) = peer.and_then(|it| it.accepted_by(ca, &peer_host(id), now)) {
            problems.push(format!("`peer.crt` cannot be used: {error}: {remedy}"));
        } else if let Some(line) = self.manifest_lines().next() {
            let uri = peer_uri(&NodeName {
                election: self.election.id(),
                id,
                ordinal: line.ordinal,
            });
            let cert = certificate::describe(self.text("peer.crt"));
            if !cert.is_ok_and(|cert| cert.names.contains(&format!("URI {uri}"))) {
                problems.push(format!("`peer.crt` is not for {uri}: {remedy}"));
            }
        }
        problems
    }

    fn chain(&self, kind: &str) -> Result<Chain, ChainError> {
        let [certificate, key] =
            ["crt", "key"].map(|extension| self.text(&format!("{kind}.{extension}")));
        Chain::with_key(certificate.as_bytes(), key.as_bytes())
    }

    /// Warns about certificates that expire before the election closes. Public certificates are short-lived and can be
    /// renewed, so this is not an error.
    pub(super) fn warn_of_expiry(&self, narrator: impl Narrator) {
        let closes = self.election.latest_version().manifest().closes_at;
        for name in ["api.crt", "peer.crt"] {
            let expiry = certificate::pem_expiry(self.text(name));
            if expiry.is_ok_and(|expiry| expiry < closes) {
                narrator.warn(&format!(
                    "`{name}` expires before the election closes: renew it in time (`tally cert show`)"
                ));
            }
        }
    }
}

/// Each problem comes with its remedy.
fn refusal(id: &NodeId, problems: &[String]) -> CliError {
    CliError::usage(format!("cannot set up {id}; nothing was written")).why_each(problems)
}
