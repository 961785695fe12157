//! The precincts' chairs: their phone numbers and their progress.
//!
//! ```text
//! precinct-tally/chairs/v1 LF
//! JSON of ChairList LF
//! ```
//! A registrar's list names the people whom headquarters can call. A chair's page reports that her card was opened,
//! that she has practised, and which message she has read last. Each precinct has one row for all of this.

use std::collections::BTreeMap;

use caucus::UnitId;
use ledger::{Fault, RuleLevel, Tables};
use serde::{Deserialize, Serialize};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::people::staff::{Actor, check_short_text};
use crate::queries::Headquarters;
use crate::signed_requests::Signable;
use crate::state::item::{Caller, Item, ItemContent};
use crate::state::person::Role;
use crate::state::rows::{RowKind, Rows};

/// The phone numbers and progress of chairs, by precinct.
pub(crate) const CHAIRS: RowKind<Chair> = RowKind::new("work/chair/");

/// Most people that a list may name for one precinct.
const MAX_PEOPLE: usize = 10;

/// How long after the end of her caucus a chair who has not reported counts as late.
const LATE_AFTER_MS: u64 = 45 * 60 * 1000;

/// A part of the chairs' phone list. Precincts that are not in it keep what was listed before.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChairList {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// When it was signed, in Unix milliseconds. A list never replaces a later one.
    pub time: u64,
    /// The precincts.
    pub chairs: Vec<ListedChair>,
}

/// A precinct in a chairs' phone list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListedChair {
    /// The precinct.
    pub unit: String,
    /// The people, in the order in which to call them. Empty if the precinct has no chair.
    pub people: Vec<ChairContact>,
    /// When its caucus should have ended, in Unix milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends: Option<u64>,
}

/// A person who can be called about a precinct. The name and the number must not appear in logs.
#[derive(derive_more::Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[debug("ChairContact")]
pub struct ChairContact {
    /// The name.
    pub name: String,
    /// The number.
    pub phone: String,
}

impl Signable for ChairList {
    const FIRST_LINE: &'static str = "precinct-tally/chairs/v1";
}

/// The phone numbers and progress of a precinct's chair.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Chair {
    pub(crate) people: Vec<ChairContact>,
    /// When her caucus should have ended, in Unix milliseconds.
    pub(crate) ends: Option<u64>,
    /// The time of the list that names her; 0 if none does.
    #[serde(rename = "listed")]
    list_time: u64,
    /// When her card was opened first, in Unix milliseconds.
    pub(crate) opened: Option<u64>,
    /// When her page last reported that it was open, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_opened: Option<u64>,
    /// When her page first reported that she had practised, in Unix milliseconds.
    pub(crate) practised: Option<u64>,
    /// The number of the last message that she has read.
    pub(crate) read: u64,
}

/// A precinct's chair, as displayed to people at headquarters.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Chair"))]
pub struct ChairView {
    /// The precinct's id.
    pub unit: String,
    /// Its name. Empty if the chair is displayed with an item, which identifies the precinct itself.
    pub name: String,
    /// The id of its county in the roster.
    pub county_id: String,
    /// The county's name.
    pub county: String,
    /// The people to call, in this order.
    pub people: Vec<ChairContact>,
    /// When her caucus should have ended, in Unix milliseconds.
    pub ends: Option<u64>,
    /// When her card was opened first, in Unix milliseconds.
    pub opened: Option<u64>,
    /// When her card was opened last, in Unix milliseconds. Pages report that at most once an hour.
    #[serde(default)]
    pub last_opened: Option<u64>,
    /// When her page reported that she had practised, in Unix milliseconds.
    pub practised: Option<u64>,
    /// Whether a report of the precinct is on record.
    pub reported: bool,
    /// Whether she should have reported by now.
    pub late: bool,
    /// Her open call, if there is one.
    pub call: Option<CallOfChair>,
}

/// A call that waits or has been taken.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CallOfChair {
    /// The person who has taken it. None while it waits.
    pub by: Option<String>,
}

impl<T: Tables> Actor<'_, '_, T> {
    /// Adds calls to these chairs to the queue. A chair who already waits for a call keeps that one.
    pub(crate) fn call_chairs(&mut self, units: &[String]) -> Result<DeskReply, CommandError> {
        if !self.person.role.may_call_chairs() {
            return Err(Refusal::NotYours.into());
        }
        let mut calls = BTreeMap::new();
        let open_items = match units {
            [unit] => self.rows.open_items_mentioning(unit)?,
            _ => self.rows.open_items()?,
        };
        for call in open_items.into_iter().filter(Item::is_chair_call) {
            calls.entry(call.unit).or_insert(call.id);
        }
        let mut call = None;
        for unit in units {
            let id = self.rows.known_unit(unit)?;
            let unit = Some(id.to_string());
            call = calls.get(&unit).copied();
            if call.is_some() {
                continue;
            }
            let mut item = self.rows.new_call(id.to_string())?;
            if self.rows.has_rule_level(RuleLevel::NEEDLESS_CALLS_END)?
                && self.rows.ledger().head(&id)?.is_none()
            {
                // It only asks for her report, so the report ends it.
                item.is_only_questions = true;
                item.questioned_report = Some(0);
                self.rows.put_item(&item);
            }
            calls.insert(unit, item.id);
            call = Some(item.id);
        }
        Ok(DeskReply::Done { item: call })
    }
}

impl Role {
    /// Whether people with this role call chairs and may see their numbers.
    pub const fn may_call_chairs(self) -> bool {
        matches!(self, Self::Operator | Self::Reviewer | Self::Supervisor)
    }
}

impl<T: Tables> Rows<'_, T> {
    pub(crate) fn chair(&self, unit: &str) -> Result<Chair, Fault> {
        Ok(self.get(CHAIRS, unit)?.unwrap_or_default())
    }

    pub(crate) fn apply_chair_list(&mut self, note: &str) -> Result<DeskReply, CommandError> {
        let list: ChairList = self.verify_registrars(note, 1)?;
        self.check_list_time(list.time)?;
        for entry in list.chairs {
            let unit = self.known_unit(&entry.unit)?.to_string();
            let mut chair = self.chair(&unit)?;
            if chair.list_time > list.time {
                return Err(Refusal::malformed("a later list is loaded already").into());
            }
            if entry.people.len() > MAX_PEOPLE {
                let what = format!("the list names more than {MAX_PEOPLE} people for `{unit}`");
                return Err(Refusal::malformed(what).into());
            }
            chair.people.clear();
            for ChairContact { name, phone } in entry.people {
                let name = check_short_text(name)?;
                let phone = check_short_text(phone)?;
                chair.people.push(ChairContact { name, phone });
            }
            chair.ends = entry.ends;
            chair.list_time = list.time;
            self.put(CHAIRS, &unit, &chair);
        }
        Ok(DeskReply::DONE)
    }

    pub(crate) fn record_progress(
        &mut self,
        unit: &str,
        has_practised: bool,
        last_read_message: u64,
    ) -> Result<DeskReply, CommandError> {
        let old_chair = self.chair(unit)?;
        let mut chair = old_chair.clone();
        let now = self.now;
        chair.opened.get_or_insert(now);
        if self.has_rule_level(RuleLevel::TASKS_FOLLOW_LOG)? {
            chair.last_opened = Some(now);
        }
        if has_practised {
            chair.practised.get_or_insert(now);
        }
        chair.read = chair.read.max(last_read_message);
        if chair != old_chair {
            self.put(CHAIRS, unit, &chair);
        }
        Ok(DeskReply::DONE)
    }

    /// A chair as displayed at headquarters, without the names of her precinct and county. Reading the roster for them
    /// would take longer than everything else here.
    pub(crate) fn chair_view(&self, unit: &UnitId) -> Result<ChairView, Fault> {
        let chair = self.chair(unit.as_str())?;
        let has_reported = self.ledger().head(unit)?.is_some();
        let is_overdue = |ends: u64| self.now >= ends.saturating_add(LATE_AFTER_MS);
        Ok(ChairView {
            unit: unit.to_string(),
            people: chair.people,
            ends: chair.ends,
            opened: chair.opened,
            last_opened: chair.last_opened,
            practised: chair.practised,
            reported: has_reported,
            late: !has_reported && chair.ends.is_some_and(is_overdue),
            ..ChairView::default()
        })
    }

    /// A new call to a unit's chair. It needs no number, because the chairs' phone list has hers.
    pub(crate) fn new_call(&mut self, unit: String) -> Result<Item, Fault> {
        let content = ItemContent::call(String::new(), String::new(), Caller::Chair);
        self.new_item(content, Some(unit))
    }
}

impl<T: Tables> Headquarters<'_, T> {
    /// Every precinct with its chair, in the order of their ids.
    pub fn chairs(&self) -> Result<Vec<ChairView>, Fault> {
        let Some(roster) = self.rows.ledger().shared_roster()? else {
            return Ok(Vec::new());
        };
        let counties = roster.counties();
        let counties: BTreeMap<&str, &str> = counties
            .map(|county| (county.id.as_str(), county.name.as_str()))
            .collect();
        let rules = self.rows.ledger().shared_rules()?;
        let present = self.rows.present_people()?;
        let items = self.rows.open_items()?.into_iter();
        let mut calls: BTreeMap<String, Item> = items
            .filter(Item::is_chair_call)
            .filter_map(|call| Some((call.unit.clone()?, call)))
            .collect();
        let mut views = Vec::new();
        for unit in roster.real_units() {
            let mut view = self.rows.chair_view(&unit.id)?;
            let area_id = roster.area_of(unit);
            view.name.clone_from(&unit.name);
            area_id.clone_into(&mut view.county_id);
            let pools = rules.iter().flat_map(|rules| rules.pools());
            let mut pools = pools.filter(|pool| pool.id.as_str() == area_id);
            let county = counties.get(area_id).copied();
            let county = county.or_else(|| Some(pools.next()?.name.as_str()));
            county.unwrap_or(area_id).clone_into(&mut view.county);
            if let Some(call) = calls.remove(unit.id.as_str()) {
                let holder_name = self.rows.name_of(call.present_holder(&present))?;
                view.call = Some(CallOfChair { by: holder_name });
            }
            views.push(view);
        }
        Ok(views)
    }
}
