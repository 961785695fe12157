//! What was decided about an election besides its roster and rules. It is kept in `setup.toml`.

use std::collections::BTreeSet;
use std::str::FromStr;

use files::text;
use receipt::leaf::Role;
use serde::{Deserialize, Serialize};
use setup::deployment::{Deployment, MACHINES, host_of};
use setup::node::bracket_ipv6;

use crate::cli::guided::folder::Folder;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::names;
use crate::cli::shared::paper_size::PaperSize;

pub(in crate::cli::guided) const ANSWERS_FILE: &str = "setup.toml";

/// The roles that a manifest must fill.
const ROLES: [Role; 6] = [
    Role::Authority,
    Role::Admin,
    Role::Registrar,
    Role::Publisher,
    Role::Reviewer,
    Role::Operator,
];

/// So many people sign the manifest, and most other acts.
pub(super) const MIN_SIGNERS: usize = 2;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Answers {
    pub(super) election: String,
    pub(super) origin: String,
    pub(super) time_zone: String,
    /// With its distance from UTC, like `closes`.
    pub(super) opens: String,
    pub(super) closes: String,
    /// The first URL on the cards.
    pub(super) pages: String,
    pub(super) second_pages: Option<String>,
    /// The address for the press and the public. Without one they get a machine that is on no card.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) readers: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_drill: bool,
    /// The number for reports, which stands only on cards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) report_telephone: Option<String>,
    pub(super) paper: PaperSize,
    pub(super) machines: Vec<String>,
    pub(super) spare: Option<String>,
    pub(super) holders: Vec<Holder>,
}

impl Answers {
    pub(super) fn card_addresses(&self) -> CardAddresses {
        let card_urls: Vec<_> = self.page_addresses().collect();
        let unused_url = || unused_machine_url(&self.machines, &card_urls);
        CardAddresses {
            first_url: self.pages.clone(),
            second_url: self.second_pages.clone(),
            readers_address: self.readers.clone().or_else(unused_url),
            report_telephone: self.report_telephone.clone(),
        }
    }

    /// Whether the other answers differ at most in the machines' and the public's names, which are on no card.
    pub(super) fn has_same_manifest(&self, other: &Self) -> bool {
        let without_hosts = |it: &Self| Self {
            machines: vec![String::new(); it.machines.len()],
            spare: it.spare.as_ref().map(|_| String::new()),
            readers: None,
            ..it.clone()
        };
        without_hosts(self) == without_hosts(other)
    }

    pub(super) fn deployment(&self, folder: &Folder) -> Deployment {
        Deployment {
            folder: folder.clone(),
            election: self.election.clone(),
            origin: self.origin.clone(),
            time_zone: self.time_zone.clone(),
            is_drill: self.is_drill,
            page_addresses: self.page_addresses().cloned().collect(),
            readers_address: self.readers.clone(),
            hosts: self.machines.clone(),
            spare_host: self.spare.clone(),
        }
    }

    pub(super) fn page_addresses(&self) -> impl Iterator<Item = &String> {
        [&self.pages].into_iter().chain(&self.second_pages)
    }
}

/// The own address of a machine that none of `used_addresses` names, with their port. Every machine has a
/// certificate for its own name.
pub(super) fn unused_machine_url(
    machines: &[String],
    used_addresses: &[&String],
) -> Option<String> {
    let mut address = reqwest::Url::parse(used_addresses.first()?).ok()?;
    // A party's own names usually point to the first machines.
    let rotated = machines.iter().cycle().skip(used_addresses.len());
    let mut hosts = rotated.take(machines.len());
    let host = hosts.find(|host| !used_addresses.iter().any(|it| is_address_of(it, host)))?;
    address.set_host(Some(&bracket_ipv6(host))).ok()?;
    Some(address.origin().ascii_serialization())
}

pub(super) fn is_address_of(address: &str, machine: &str) -> bool {
    host_of(address).is_some_and(|host| host.eq_ignore_ascii_case(machine))
}

/// A person with one key for each of some roles: `Ana Ruiz` has all, `Ana Ruiz=authority,admin` has two.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(super) struct Holder {
    pub(super) name: String,
    /// Names the person's folder and keys.
    pub(super) id: String,
    pub(super) roles: Vec<Role>,
}

impl FromStr for Holder {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let role = |word: &str| {
            let valid_roles = ROLES.map(Role::as_str).join(", ");
            Role::parse(word.trim())
                .ok_or_else(|| format!("`{word}` is not one of {valid_roles}, observer"))
        };
        let (name, roles) = match text.split_once('=') {
            Some((name, roles)) => (name, roles.split(',').map(role).collect::<Result<_, _>>()?),
            None => (text, BTreeSet::from(ROLES)),
        };
        if let Some(fault) = names::find_fault(name.trim()) {
            return Err(fault);
        }
        let id = text::words(name).join("-");
        if !(1..=40).contains(&id.len()) || !id.is_ascii() || id == MACHINES {
            let advice = "write a person's name in at most 40 Latin letters; it names a folder";
            return Err(advice.to_owned());
        }
        Ok(Self {
            name: name.trim().to_owned(),
            id,
            roles: roles.into_iter().collect(),
        })
    }
}

impl TryFrom<String> for Holder {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Holder> for String {
    fn from(holder: Holder) -> Self {
        let roles: Vec<&str> = holder.roles.iter().map(|role| role.as_str()).collect();
        format!("{}={}", holder.name, roles.join(","))
    }
}

/// Checks that different people can sign every act, also if one has lost a passphrase, unless `two_suffice`.
pub(super) fn check_holders(holders: &[Holder], two_suffice: bool) -> Result<(), String> {
    if let Some(id) = first_duplicate(holders.iter().map(|holder| &holder.id)) {
        return Err(format!(
            "two key holders are called `{id}`; write names that differ"
        ));
    }
    for role in ROLES {
        let count = holders.iter().filter(|it| it.roles.contains(&role)).count();
        if count < MIN_SIGNERS || count == MIN_SIGNERS && !two_suffice {
            return Err(format!(
                "three people must have the role {role}, so that two can act if one is ill or forgets a passphrase; \
                 --two-holders accepts two people"
            ));
        }
    }
    Ok(())
}

pub(super) fn check_machines(hosts: &[String]) -> Result<(), String> {
    match (hosts.len(), first_duplicate(hosts.iter())) {
        (_, Some(host)) => Err(format!(
            "`{host}` is named twice; each node needs its own machine"
        )),
        (3 | 5, None) => Ok(()),
        (count, None) => Err(format!("a cluster has three or five machines, not {count}")),
    }
}

fn first_duplicate<'n>(mut names: impl Iterator<Item = &'n String>) -> Option<&'n String> {
    let mut unique_items = BTreeSet::new();
    names.find(|name| !unique_items.insert(name.to_lowercase()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(texts: &[&str]) -> Result<(), String> {
        let holders: Result<Vec<Holder>, _> = texts.iter().map(|text| text.parse()).collect();
        check_holders(&holders?, true)
    }

    #[test]
    fn holder_id_is_safe_as_a_folder_name() {
        assert_eq!(
            "../Ana Núñez; $x".parse::<Holder>().unwrap().id,
            "ana-nunez-x"
        );
    }

    #[test]
    fn check_holders_needs_two_different_people_for_each_role() {
        assert_eq!(check(&["Ana", "Ben", "Cleo=observer"]), Ok(()));
        for (texts, cause) in [
            (["Ana", "ANA"], "called `ana`"),
            (["Ana", "Ben=authority,admin"], "role registrar"),
            (["Ana", "Ben=chair"], "`chair` is not one of"),
        ] {
            assert!(check(&texts).unwrap_err().contains(cause), "{texts:?}");
        }
    }
}
