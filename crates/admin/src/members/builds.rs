//! Which builds of the node may take part: they are frozen before the night, extended for an upgrade, and
//! frozen again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster_client::answer::NodeRefusal;
use cluster_client::chair;
use futures::future::join_all;
use receipt::{AllowedBuilds, BuildFreeze, BuildName};
use tlog::SignedNote;

use super::view::View;
use super::{AdminControls, Error, poll_until};

/// The builds that were sent to the nodes, and the nodes' answers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FreezeResult {
    /// The builds that may take part from now on.
    pub builds: AllowedBuilds,
    /// The nodes that have stored them; they inform the others.
    pub accepted_by: Vec<String>,
    pub refused: Vec<(String, NodeRefusal)>,
    pub not_checked: Vec<String>,
}

impl AdminControls<'_> {
    /// The voters that do not answer. They may run another build, and a freeze would keep them from starting again.
    pub async fn silent_voters(&self) -> Result<Vec<String>, Error> {
        Ok(silent_voters(&self.wait_for_leader().await?))
    }

    /// Allows only the build that the nodes run now. Fails if they run several, because then an upgrade
    /// is under way.
    pub async fn freeze(&self) -> Result<FreezeResult, Error> {
        let view = self.wait_for_leader().await?;
        let builds = running_builds(&view)?;
        if builds.len() > 1 {
            let names: Vec<&str> = builds.iter().map(BuildName::as_str).collect();
            return Err(Error::SeveralBuilds(names.join(", ")));
        }
        self.set_allowed(&view, AllowedBuilds::Only(builds)).await
    }

    /// Allows nodes of this build too, in addition to those that are allowed now.
    pub async fn allow_build(&self, build: BuildName) -> Result<FreezeResult, Error> {
        let view = self.wait_for_leader().await?;
        let mut builds = running_builds(&view)?;
        let allowed_names = view.statuses().flat_map(|it| &it.allowed_builds);
        builds.extend(allowed_names.filter_map(|name| BuildName::parse(name)));
        builds.insert(build);
        self.set_allowed(&view, AllowedBuilds::Only(builds)).await
    }

    pub async fn unfreeze(&self) -> Result<FreezeResult, Error> {
        let view = self.wait_for_leader().await?;
        self.set_allowed(&view, AllowedBuilds::Any).await
    }

    /// Informs every node that answers. One is enough, because the nodes inform each other.
    async fn set_allowed(&self, view: &View, builds: AllowedBuilds) -> Result<FreezeResult, Error> {
        let send = async || match self.send_to_all(view, builds.clone()).await {
            // A freeze must be later than the last one, by whole seconds. Wait and sign again.
            Err(Error::Refused(refusal)) if refusal.code == "overtaken" => Err(refusal),
            result => Ok(result),
        };
        let outcome = poll_until(Duration::from_secs(2), send).await;
        outcome.map_err(Error::Refused)?
    }

    async fn send_to_all(&self, view: &View, builds: AllowedBuilds) -> Result<FreezeResult, Error> {
        let header = chair::header_now(self.election);
        let freeze = BuildFreeze { header, builds };
        let text = freeze.text();
        let note = SignedNote::assemble(&text, vec![self.key.sign(&text)])?;
        let answers = join_all(view.responding().map(|node| self.send_note(node, &note))).await;
        let mut result = FreezeResult {
            builds: freeze.builds,
            accepted_by: Vec::new(),
            refused: Vec::new(),
            not_checked: silent_voters(view),
        };
        for (node, answer) in view.responding().zip(answers) {
            let name = node.status.node.clone();
            match answer {
                Ok(_) => result.accepted_by.push(name),
                Err(Error::Refused(why)) => result.refused.push((name, why)),
                Err(_) => result.not_checked.push(name),
            }
        }
        match result.refused.first() {
            Some((_, why)) if result.accepted_by.is_empty() => Err(Error::Refused(why.clone())),
            None if result.accepted_by.is_empty() => Err(Error::EmptyAnswer),
            Some(_) | None => Ok(result),
        }
    }
}

fn silent_voters(view: &View) -> Vec<String> {
    let responds = |ordinal| view.statuses().any(|it| it.ordinal == ordinal);
    // The lists of all nodes count, so that no single node can leave a voter out.
    let members = view.statuses().flat_map(|it| &it.members);
    let silent = members.filter(|member| member.voter && !responds(member.ordinal));
    let names: BTreeMap<u64, &String> = silent.map(|it| (it.ordinal, &it.name)).collect();
    names.into_values().cloned().collect()
}

fn running_builds(view: &View) -> Result<BTreeSet<BuildName>, Error> {
    let builds = view.statuses().map(|status| {
        let version = &status.version;
        BuildName::parse(version).ok_or_else(|| Error::InvalidBuildName(version.clone()))
    });
    builds.collect()
}
