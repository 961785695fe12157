//! Decides which keys belong to one person. At headquarters each browser makes a key for the person who signs in there,
//! and the key's name identifies the person:
//!
//! ```text
//! <election>/person/<number>     by this release
//! <election>/desk/<number>       by releases before rule level 1
//! ```
//! Two keys with the older name counted as different people when they entered a sheet, and the leaves that they signed
//! keep that meaning. From rule level 1 on a person cannot get a second key with the older name, and two such keys
//! count as one signer of a note.
//!
//! A key holder has one file for each of her roles. Their keys are named `<election>/hq/<holder>-<role>`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use caucus::Refusal;
use receipt::leaf::{Enrol, KeyReference, Leaf, Role};
use tlog::KeyName;

use crate::rows;
use crate::rule_level::RuleLevel;
use crate::tables::{ApplyError, Fault, Tables};

/// A person at headquarters, as named in a key's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Person<'k> {
    election: &'k str,
    number: &'k str,
}

/// Which release named a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NameScheme {
    Legacy,
    Person,
}

fn parse_person(name: &KeyName) -> Option<(Person<'_>, NameScheme)> {
    let mut parts = name.as_str().splitn(3, '/');
    let election = parts.next()?;
    let kind = parts.next()?;
    let number = parts.next()?;
    let scheme = match kind {
        "desk" => NameScheme::Legacy,
        "person" => NameScheme::Person,
        _ => return None,
    };
    let is_number = !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then_some((Person { election, number }, scheme))
}

/// The number on the card of headquarters that has this key. `None` for every other key.
pub fn card_number(key: &KeyReference) -> Option<&str> {
    parse_person(&key.name).map(|(person, _)| person.number)
}

/// Whether two keys are one key holder's, for any of her roles.
pub(crate) fn is_same_holder(one: &KeyReference, other: &KeyReference) -> bool {
    fn holder(key: &KeyReference) -> Option<&str> {
        let (holder, role) = key.name.as_str().rsplit_once('-')?;
        Role::parse(role).map(|_| holder)
    }
    holder(one).is_some() && holder(one) == holder(other)
}

/// Whether two keys count as one signer when records of a sheet are compared. This depends on their names alone, not on
/// the rule level.
pub(crate) fn is_same_person(one: &KeyReference, other: &KeyReference) -> bool {
    if one == other {
        return true;
    }
    match (parse_person(&one.name), parse_person(&other.name)) {
        (Some((one, scheme)), Some((other, other_scheme))) => {
            one == other && (scheme, other_scheme) != (NameScheme::Legacy, NameScheme::Legacy)
        }
        (None, _) | (_, None) => false,
    }
}

/// How many people have signed `leaf` with these keys. Each key must appear only once.
///
/// Nothing shows whose key file it is, so a key file and a desk's key may be one person's. With safeguards they count
/// together only for a hold: the emergency stop must always work.
pub(crate) fn count_people<'k, T: Tables>(
    tables: &T,
    leaf: &Leaf,
    keys: impl ExactSizeIterator<Item = &'k KeyReference>,
) -> Result<usize, Fault> {
    let count = keys.len();
    let has_safeguards = count > 1 && rows::has_safeguards(tables)?;
    if !has_safeguards && !RuleLevel::ONE_PERSON_ONE_SIGNER.is_active(tables)? {
        return Ok(count);
    }
    let browser_keys: Vec<_> = keys.filter_map(|key| parse_person(&key.name)).collect();
    let key_files = count.saturating_sub(browser_keys.len());
    let people: BTreeSet<_> = browser_keys.into_iter().map(|(person, _)| person).collect();
    Ok(if has_safeguards && !matches!(leaf, Leaf::Hold(_)) {
        key_files.max(people.len())
    } else {
        key_files.saturating_add(people.len())
    })
}

/// Refuses a second key of the older name for one person, because the two would count as two people.
pub(crate) fn check_enrolment<T: Tables>(tables: &T, enrol: &Enrol) -> Result<(), ApplyError> {
    let name = enrol.key.name();
    let Some((person, NameScheme::Legacy)) = parse_person(name) else {
        return Ok(());
    };
    let key = KeyReference::from(&enrol.key);
    let mut same_name = rows::keys_named(tables, name.as_str())?.into_iter();
    if RuleLevel::ONE_PERSON_ONE_SIGNER.is_active(tables)?
        && same_name.any(|(old_key, _)| old_key != key)
    {
        let name = alloc::format!("{}/person/{}", person.election, person.number);
        return Err(Refusal::SecondKey { name }.into());
    }
    Ok(())
}
