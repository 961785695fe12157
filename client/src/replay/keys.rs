//! The keys of a development election.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{ElectionId, Roster, UnitId};
use cluster_client::disk::files_with_extension;
use cluster_client::{CliResult, OrFail};
use receipt::Election;
use receipt::leaf::Role;
use rehearsal::{read_key, read_unit_keys};
use setup::{KeyedElection, UnitKeys};
use tlog::{Hash, SignerKey};

use super::Error;

/// Every secret key of an election, for use by one person at a desk.
#[derive(Debug)]
pub struct Keys {
    pub election: ElectionId,
    pub genesis: Hash,
    people: BTreeMap<Role, Vec<SignerKey>>,
    units: BTreeMap<UnitId, UnitKeys>,
}

impl From<KeyedElection> for Keys {
    fn from(keyed_election: KeyedElection) -> Keys {
        Keys {
            election: keyed_election.plan.election,
            genesis: keyed_election.genesis,
            people: keyed_election.people,
            units: keyed_election.units,
        }
    }
}

impl Keys {
    /// Reads the keys of a roster's units and of headquarters from the folder that
    /// `election new --development` wrote.
    pub fn read(folder: &Path, election: &Election, roster: &Roster) -> Result<Keys, Error> {
        let mut people = BTreeMap::new();
        for role in Role::of_rules(election.latest_version().rules()) {
            let role_folder = folder.join("keys").join(role.as_str());
            people.insert(role, read_keys(&role_folder).map_err(Error::Key)?);
        }
        let chairs = folder.join("chairs");
        let mut units = BTreeMap::new();
        for unit in roster.units() {
            let keys = read_unit_keys(&chairs, &unit.id).map_err(Error::Key)?;
            units.insert(unit.id.clone(), keys);
        }
        Ok(Keys {
            election: election.id().clone(),
            genesis: *election.genesis(),
            people,
            units,
        })
    }

    /// The first two keys of a role, for acts that two people sign.
    pub fn two_signers(&self, role: Role) -> Result<[&SignerKey; 2], Error> {
        match self.people.get(&role).map(Vec::as_slice) {
            Some([first, second, ..]) => Ok([first, second]),
            Some(_) | None => Err(Error::TooFewKeys(role)),
        }
    }

    pub fn first_signer(&self, role: Role) -> Result<&SignerKey, Error> {
        let keys = self.people.get(&role);
        keys.and_then(|keys| keys.first())
            .ok_or(Error::TooFewKeys(role))
    }

    pub fn unit_keys(&self, unit: &UnitId) -> Result<&UnitKeys, Error> {
        let keys = self.units.get(unit);
        keys.ok_or_else(|| Error::NoUnitKey(unit.clone()))
    }
}

/// The keys in a folder, in the order of their file names.
fn read_keys(folder: &Path) -> CliResult<Vec<SignerKey>> {
    let files = files_with_extension(folder, "key").or_unreadable(folder)?;
    files.iter().map(|file| read_key(file)).collect()
}
