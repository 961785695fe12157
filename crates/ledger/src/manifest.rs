//! Manifests. The first one creates the election; later versions change its nodes, people and vouchers.
//!
//! Only the differences between a later version and the one before it take effect. Changes that other leaves made in
//! the meantime persist: a revoked key stays revoked even if a manifest still lists it. Every version names the rules
//! and the roster of version 1. Only `amend` and `roster` notes change them.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use caucus::{ElectionRules, Refusal, Roll, Roster, Scale, UnitId};
use receipt::leaf::{Activate, KeyPurpose, KeyReference};
use receipt::{Manifest, PersonKey, Policy, VersionStart};
use tlog::{Algorithm, Hash, VerifierKey, b64};

use crate::codec::RawBytes;
use crate::examined::KnownKeys;
use crate::intake::AuthenticAct;
use crate::key_index::KeyGroup;
use crate::old_rules::reader_role_refusal;
use crate::outcome::Outcome;
use crate::rows::{self, Area, ManifestRow, VoucherRow};
use crate::tables::{ApplyError, Fault, Table, Tables, corrupt};
use crate::transaction::Transaction;
use crate::{keys, publish_gates, trials};

/// Puts a manifest version in force. `sent_files` are the files that came with it.
pub(crate) fn put_in_force<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    manifest: &Manifest,
    sent_files: &[Vec<u8>],
) -> Result<Outcome, ApplyError> {
    let previous = rows::manifest_in_force(txn)?;
    if let Some(previous) = &previous {
        check_succession(txn, previous, manifest, &act.text_hash)?;
    }
    let files = Files::gather(txn, manifest, sent_files)?;
    let new_lists = parse_lists(&act.known_keys, manifest, &files)?;

    let leaf = txn.append_act(act)?;
    let old_lists = match &previous {
        None => {
            create_election(txn, act, manifest, &files);
            Lists::default()
        }
        Some(previous) => stored_lists(txn, previous)?,
    };
    check_unique(&new_lists.keys)?;
    change_keys(txn, &old_lists.keys, &new_lists.keys)?;
    change_vouchers(txn, &old_lists.vouchers, &new_lists.vouchers)?;
    keys::check_enough_registrars(txn, None)?;
    for (hash, bytes) in files.by_hash {
        txn.put(rows::FILES, &hash, RawBytes(bytes));
    }
    // Intake cannot check version 1, which brings the rules.
    if let Some(refusal) = reader_role_refusal(txn, &act.leaf)? {
        return Err(refusal.into());
    }
    trials::update_opening(txn, previous.as_ref(), manifest)?;
    if manifest.recovered_prefix.is_some() {
        publish_gates::end_publications(txn, &receipt::leaf::Scope::All, leaf.index)?;
    }
    txn.set(rows::MANIFEST_VERSION, manifest.version);
    let row = ManifestRow {
        index: leaf.index,
        text_hash: act.text_hash,
    };
    txn.put(rows::MANIFESTS, &manifest.version, row);
    txn.finish_act(act, leaf)
}

/// Allows a later version that was signed before the night to be appended.
pub(crate) fn activate<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    activate: &Activate,
) -> Result<Outcome, ApplyError> {
    let leaf = txn.append_act(act)?;
    txn.put(rows::ACTIVATIONS, &activate.manifest, leaf.index);
    txn.finish_act(act, leaf)
}

fn bad_manifest(what: impl Into<String>) -> ApplyError {
    Refusal::BadManifest { what: what.into() }.into()
}

/// Checks that a version may follow the one in force.
fn check_succession<T: Tables>(
    txn: &Transaction<'_, T>,
    previous: &Manifest,
    manifest: &Manifest,
    text_hash: &Hash,
) -> Result<(), ApplyError> {
    if previous.version.checked_add(1) != Some(manifest.version) {
        let what = format!("version {} is in force", previous.version);
        return Err(bad_manifest(what));
    }
    let current = rows::MANIFESTS.get(txn, &previous.version)?;
    if manifest.previous_hash != current.map(|row| row.text_hash) {
        return Err(bad_manifest("`previous` is not the version in force"));
    }
    if manifest.rules_hash != previous.rules_hash || manifest.roster != previous.roster {
        return Err(bad_manifest("rules and roster stay those of version 1"));
    }
    if manifest.kind != previous.kind {
        let what = "a rehearsal cannot become a live election, or the reverse";
        return Err(bad_manifest(what));
    }
    let tree = rows::FRONTIER.get(txn)?.unwrap_or_default();
    match &manifest.recovered_prefix {
        Some(prefix) if prefix.size != tree.size() || prefix.root != tree.root() => {
            let what = "the recovered log is not the one before this leaf";
            return Err(bad_manifest(what));
        }
        Some(prefix) if prefix.origin != previous.origin => {
            return Err(bad_manifest("the recovered origin is not the one in force"));
        }
        None if manifest.origin != previous.origin => {
            return Err(bad_manifest("only a recovered log has a new origin"));
        }
        Some(_) | None => {}
    }
    for (_, row) in rows::MANIFESTS.all(txn)? {
        let earlier = rows::manifest_at_leaf(txn, row.index)?;
        if let Some((old, _)) = manifest.find_reuse(&earlier) {
            return Err(bad_manifest(format!(
                "ordinal {}, id `{}` or its keys were another node's in version {}",
                old.ordinal, old.id, earlier.version
            )));
        }
    }
    if manifest.takes_effect == VersionStart::OnceActivated
        && !rows::ACTIVATIONS.has(txn, text_hash)?
    {
        return Err(Refusal::NotActivated.into());
    }
    Ok(())
}

/// The files that a manifest binds, each found and parsed once.
#[derive(Debug)]
struct Files {
    by_hash: BTreeMap<Hash, Vec<u8>>,
    roster: Roster,
    roll: Roll,
}

impl Files {
    /// Finds each file among those sent and those stored, and reads it.
    fn gather<T: Tables>(
        txn: &Transaction<'_, T>,
        manifest: &Manifest,
        sent_files: &[Vec<u8>],
    ) -> Result<Self, ApplyError> {
        let sent_files: BTreeMap<Hash, &Vec<u8>> = sent_files
            .iter()
            .map(|file| (tlog::sha256(file), file))
            .collect();
        let mut by_hash = BTreeMap::new();
        for hash in manifest.named_files() {
            let file = match sent_files.get(&hash) {
                Some(file) => (*file).clone(),
                None => rows::file(txn, &hash)?.ok_or(Refusal::MissingFile)?,
            };
            by_hash.insert(hash, file);
        }
        let text = |hash: &Hash| {
            let bytes = by_hash.get(hash).map_or_default(Vec::as_slice);
            core::str::from_utf8(bytes).unwrap_or_default()
        };
        let rules = ElectionRules::parse(text(&manifest.rules_hash))
            .map_err(|error| bad_manifest(format!("the rules: {error}")))?;
        let roster = Roster::parse(text(&manifest.roster.hash))
            .map_err(|error| bad_manifest(format!("the roster: {error}")))?;
        let roll = Roll::parse(text(&manifest.roll.hash))
            .map_err(|error| bad_manifest(format!("the roll: {error}")))?;
        let receipt_policy = Policy::of_receipt_level(manifest);
        if !policy_matches(text(&manifest.receipt_policy_hash), &receipt_policy) {
            let what = "the receipt policy is not a majority of its nodes";
            return Err(bad_manifest(what));
        }
        if !Policy::is_final_policy_file(manifest, text(&manifest.final_policy_hash)) {
            let what = "the final policy is not the strong quorum and an outside witness";
            return Err(bad_manifest(what));
        }
        roster
            .check(&rules)
            .map_err(|what| bad_manifest(format!("the roster: {what}")))?;
        check_count("roster", manifest.roster.count, roster.unit_count())?;
        check_count("roll", manifest.roll.count, roll.line_count())?;
        Ok(Self {
            by_hash,
            roster,
            roll,
        })
    }
}

/// Whether a policy file equals the policy that the manifest implies, apart from comments.
fn policy_matches(file: &str, derived_policy: &Policy) -> bool {
    Policy::parse(file).is_ok_and(|policy| policy.to_string() == derived_policy.to_string())
}

fn check_count(file: &str, stated_count: u64, found: usize) -> Result<(), ApplyError> {
    if u64::try_from(found) != Ok(stated_count) {
        let what = format!("the {file} has {found} entries, not {stated_count}");
        return Err(bad_manifest(what));
    }
    Ok(())
}

/// What a version lists in its manifest and its roll.
#[derive(Debug, Default)]
struct Lists {
    /// The people of the manifest, then the chairs of the roll.
    keys: Vec<ListedKey>,
    vouchers: BTreeSet<(UnitId, Hash)>,
}

/// A key and the place that a manifest or its roll gives it.
type ListedKey = (VerifierKey, KeyPurpose);

fn people_of(manifest: &Manifest) -> Vec<ListedKey> {
    let people = manifest.keys.iter();
    let people = people.map(|PersonKey { role, key }| (key.clone(), KeyPurpose::Role(*role)));
    people.collect()
}

/// The lists of a new version. Every key of its roll is examined here, once, before it can sign anything.
fn parse_lists(
    known_keys: &KnownKeys,
    manifest: &Manifest,
    files: &Files,
) -> Result<Lists, ApplyError> {
    let check_unit = |unit: &UnitId| {
        if files.roster.unit(unit).is_none() {
            let what = format!("the roll names `{unit}`, which the roster does not");
            return Err(bad_manifest(what));
        }
        Ok(())
    };
    let vkeys: Vec<&str> = files.roll.keys().map(|(_, _, vkey)| vkey).collect();
    let mut keys = people_of(manifest);
    for ((unit, slot, _), key) in files.roll.keys().zip(known_keys.get_or_parse_all(&vkeys)) {
        check_unit(unit)?;
        let name = format!("{}/{unit}/{slot}", manifest.header.election);
        let key =
            key.map_err(|error| bad_manifest(format!("the key of `{unit}` {slot}: {error}")))?;
        if key.algorithm() != Algorithm::Ed25519 || key.name().as_str() != name {
            return Err(bad_manifest(format!(
                "the key of `{unit}` {slot} is not a signing key named `{name}`"
            )));
        }
        keys.push((key, keys::slot_purpose(unit, slot)));
    }
    let mut vouchers = BTreeSet::new();
    for (unit, hash) in files.roll.vouchers() {
        check_unit(unit)?;
        let hash = b64::decode_hash(hash)
            .ok_or_else(|| bad_manifest(format!("a voucher of `{unit}` is not a hash")))?;
        vouchers.insert((unit.clone(), hash));
    }
    Ok(Lists { keys, vouchers })
}

/// Creates the election and its units from version 1.
fn create_election<T: Tables>(
    txn: &mut Transaction<'_, T>,
    act: &AuthenticAct,
    manifest: &Manifest,
    files: &Files,
) {
    txn.set(rows::ELECTION, manifest.header.election.clone());
    txn.set(rows::GENESIS, act.text_hash);
    txn.set(rows::RULES_HASH, manifest.rules_hash);
    // Roster acts of the night change units and their delegates, never a county's numbers.
    txn.set(rows::WORTH_SCALE, Scale::of(files.roster.sections()));
    for county in files.roster.sections() {
        txn.put(rows::COUNTIES, &county.id, county.clone());
    }
    let mut units = BTreeMap::new();
    for unit in files.roster.units() {
        txn.put(rows::UNITS, &unit.id, unit.clone());
        let count = units.entry(Area::from_kind(&unit.kind)).or_insert(0_u64);
        *count = count.saturating_add(1);
    }
    for (area, count) in units {
        txn.put(rows::AREA_UNIT_COUNTS, &area, count);
    }
}

fn check_unique(listed_keys: &[ListedKey]) -> Result<(), ApplyError> {
    let mut public_keys = BTreeSet::new();
    for (key, _) in listed_keys {
        if !public_keys.insert(*key.public_bytes()) {
            let what = format!("the key of `{}` is listed twice", key.name());
            return Err(bad_manifest(what));
        }
    }
    Ok(())
}

/// The lists of a version that is recorded.
fn stored_lists<T: Tables>(txn: &Transaction<'_, T>, manifest: &Manifest) -> Result<Lists, Fault> {
    let corrupt = |what| corrupt(Table::File, what);
    let bytes =
        rows::file(txn, &manifest.roll.hash)?.ok_or_else(|| corrupt("the roll is missing"))?;
    let text = core::str::from_utf8(&bytes).map_err(|_| corrupt("the roll is not text"))?;
    let roll = Roll::parse(text).map_err(|_| corrupt("the roll does not parse"))?;
    let mut keys = people_of(manifest);
    for (unit, slot, vkey) in roll.keys() {
        let key = VerifierKey::parse_unchecked(vkey);
        let key = key.map_err(|_| corrupt("a key of the roll does not parse"))?;
        keys.push((key, keys::slot_purpose(unit, slot)));
    }
    let vouchers = roll.vouchers();
    let vouchers = vouchers.filter_map(|(unit, it)| Some((unit.clone(), b64::decode_hash(it)?)));
    let vouchers = vouchers.collect();
    Ok(Lists { keys, vouchers })
}

/// Ends grants that are no longer listed and adds those that are newly listed. A grant in both versions keeps the state
/// that later leaves gave it.
fn change_keys<T: Tables>(
    txn: &mut Transaction<'_, T>,
    old: &[ListedKey],
    new: &[ListedKey],
) -> Result<(), ApplyError> {
    let old_set: BTreeSet<&ListedKey> = old.iter().collect();
    let new_set: BTreeSet<&ListedKey> = new.iter().collect();
    for (key, place) in old_set.difference(&new_set) {
        keys::end_grant(txn, &KeyReference::from(key), place)?;
    }
    let names = names_of_keys(txn)?;
    for (key, place) in new_set.difference(&old_set) {
        let name = KeyReference::from(key);
        let names_of_key = names.get(&KeyGroup::of_vkey(&key.to_string()));
        if let Some(other) = names_of_key.into_iter().flatten().find(|it| **it != name) {
            let name = &name.name;
            let other = &other.name;
            let what = format!("the key of `{name}` is known as that of `{other}`");
            return Err(bad_manifest(what));
        }
        keys::add_grant(txn, key, place.clone())?;
    }
    Ok(())
}

/// For each public key, the names under which it may sign or was revoked. Under another name it would count as a second
/// signer, or a revoked key could sign again.
fn names_of_keys<T: Tables>(tables: &T) -> Result<BTreeMap<KeyGroup, Vec<KeyReference>>, Fault> {
    let mut names: BTreeMap<KeyGroup, Vec<KeyReference>> = BTreeMap::new();
    for (name, row) in rows::KEYS.all(tables)? {
        if row.revoked.is_some() || row.is_in_force() {
            let public_key = KeyGroup::of_vkey(&row.vkey.text);
            names.entry(public_key).or_default().push(name);
        }
    }
    Ok(names)
}

/// Adds vouchers that are newly listed, and removes unused ones that are no longer listed.
fn change_vouchers<T: Tables>(
    txn: &mut Transaction<'_, T>,
    old: &BTreeSet<(UnitId, Hash)>,
    new: &BTreeSet<(UnitId, Hash)>,
) -> Result<(), Fault> {
    for voucher in old.difference(new) {
        if rows::VOUCHERS.get(txn, voucher)? == Some(VoucherRow::Unused) {
            txn.delete(rows::VOUCHERS, voucher);
        }
    }
    for voucher in new.difference(old) {
        // A voucher that was used, left out by a version and listed again stays used.
        if !rows::VOUCHERS.has(txn, voucher)? {
            txn.put(rows::VOUCHERS, voucher, VoucherRow::Unused);
        }
    }
    Ok(())
}
