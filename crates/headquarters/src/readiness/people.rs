//! Whether the people are prepared: chairs by county, and headquarters' cards by role. These are counts without names.

use std::collections::{BTreeMap, BTreeSet};

use ledger::{Fault, Tables};
use serde::{Deserialize, Serialize};
use tlog::VerifierKey;

use super::{Check, Topic};
use crate::hotline::Staffing;
use crate::queries::Headquarters;
use crate::state::person::{Person, PersonNumber, Role};

/// How many of a hundred chairs in each county must have practised.
const MIN_PRACTISED_PERCENT: u64 = 80;

/// The chairs and the people at headquarters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Headcount {
    /// The chairs of each county, the least prepared county first.
    pub counties: Vec<CountyChairs>,
    pub roles: Vec<RoleCards>,
}

/// The chairs of a county, or of a pool of satellites.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CountyChairs {
    /// The county's id.
    pub county: String,
    /// Its name.
    pub name: String,
    /// The number of its precincts.
    pub chairs: u64,
    /// How many chairs have opened their cards.
    pub opened: u64,
    /// How many have practised.
    pub practised: u64,
    /// How many more must practise.
    pub lacking: u64,
}

/// The people of one role at headquarters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RoleCards {
    /// The role.
    pub role: Role,
    /// How many people have a card that can sign. Publishers also count with a key file.
    pub people: u64,
    /// How many more have a card without an admitted key.
    pub unadmitted: u64,
    /// The fewest for an election of this size.
    pub needed: u64,
}

impl<T: Tables> Headquarters<'_, T> {
    pub fn headcount(&self) -> Result<Headcount, Fault> {
        let counties = self.chairs_by_county()?;
        let precincts: u64 = counties.iter().map(|county| county.chairs).sum();
        let mut holders = self.people()?;
        holders.retain(|person| person.has_card() && !person.dismissed);
        let staffing = Staffing::for_precincts(usize::try_from(precincts).unwrap_or(usize::MAX));
        let needed = [
            (Role::Operator, staffing.operators),
            (Role::Reviewer, staffing.reviewers),
            (Role::Supervisor, staffing.supervisors),
            (Role::Publisher, staffing.publishers),
        ];
        let roles = needed.map(|(role, needed)| self.role_cards(&holders, role, needed.into()));
        let roles = roles.into_iter().collect::<Result<_, _>>()?;
        Ok(Headcount { counties, roles })
    }

    /// The chairs of each county. The county in which the most have yet to practise comes first.
    pub fn chairs_by_county(&self) -> Result<Vec<CountyChairs>, Fault> {
        let mut by_id: BTreeMap<String, CountyChairs> = BTreeMap::new();
        for chair in self.chairs()? {
            let county = by_id.entry(chair.county_id.clone()).or_default();
            county.name = chair.county;
            county.county = chair.county_id;
            county.chairs += 1;
            county.opened += u64::from(chair.opened.is_some());
            county.practised += u64::from(chair.practised.is_some());
            let needed = county.chairs.saturating_mul(MIN_PRACTISED_PERCENT);
            county.lacking = needed.div_ceil(100).saturating_sub(county.practised);
        }
        let mut counties: Vec<CountyChairs> = by_id.into_values().collect();
        counties.sort_by_key(|county| std::cmp::Reverse(county.lacking));
        Ok(counties)
    }

    fn role_cards(&self, holders: &[Person], role: Role, needed: u64) -> Result<RoleCards, Fault> {
        let in_force = self.rows.ledger().keys_of_role(role.signs_as())?;
        let mut cards = RoleCards {
            role,
            people: 0,
            unadmitted: 0,
            needed,
        };
        for person in holders.iter().filter(|person| person.role == role) {
            let can_sign = |key| in_force.contains(key) && !person.lost_keys.contains(key);
            if person.keys.iter().any(can_sign) {
                cards.people += 1;
            } else {
                cards.unadmitted += 1;
            }
        }
        if role == Role::Publisher {
            cards.people += holders_of_key_files(&in_force);
        }
        Ok(cards)
    }
}

/// The number of people among the owners of these keys who have no number at headquarters.
fn holders_of_key_files(keys: &[String]) -> u64 {
    let keys = keys
        .iter()
        .flat_map(|key| VerifierKey::parse_unchecked(key));
    let file_keys = keys.filter(|key| PersonNumber::of_key(key.name()).is_none());
    let names: BTreeSet<_> = file_keys.map(|it| it.name().as_str().to_owned()).collect();
    u64::try_from(names.len()).unwrap_or_default()
}

impl Headcount {
    pub(super) fn checks(&self) -> [Check; 2] {
        [self.check_chairs(), self.check_staff()]
    }

    fn check_chairs(&self) -> Check {
        let sum = |count: fn(&CountyChairs) -> u64| self.counties.iter().map(count).sum::<u64>();
        let practised_count = sum(|it| it.practised);
        let chairs = sum(|it| it.chairs);
        let evidence = format!("{practised_count} of {chairs} chairs have practised");
        match self.counties.iter().filter(|it| it.lacking > 0).count() {
            0 => Check::proven(
                Topic::Chairs,
                format!("{evidence}, at least {MIN_PRACTISED_PERCENT}% in every county"),
                "that their phones have a signal in the caucus rooms",
            ),
            counties_behind => Check::missing(
                Topic::Chairs,
                format!(
                    "{evidence}, fewer than {MIN_PRACTISED_PERCENT}% in {counties_behind} of {} counties",
                    self.counties.len()
                ),
                "ask them to open their cards and practise once; Chairs at /desk lists them, with the numbers from \
                 `tally headquarters chairs LIST --key REGISTRAR.key`",
            ),
        }
    }

    fn check_staff(&self) -> Check {
        const REGISTRAR_FLAGS: &str = "--key REGISTRAR-1.key --key REGISTRAR-2.key";
        let evidence: Vec<String> = self.roles.iter().map(RoleCards::describe).collect();
        let evidence = evidence.join(", ");
        let understaffed_roles = || self.roles.iter().filter(|it| it.people < it.needed);
        if understaffed_roles().next().is_none() {
            return Check::proven(
                Topic::Staff,
                evidence,
                "that the cards are handed out, or that the people will come",
            );
        }
        let remedy = if understaffed_roles().any(|it| it.unadmitted > 0) {
            format!(
                "admit their keys with `tally headquarters admit {REGISTRAR_FLAGS}`, or replace revoked cards"
            )
        } else {
            format!(
                "list more people by name and role, and run `tally headquarters cards LIST --out CARDS.pdf {REGISTRAR_FLAGS}`"
            )
        };
        Check::missing(Topic::Staff, evidence, remedy)
    }
}

impl RoleCards {
    fn describe(&self) -> String {
        let role = match self.role {
            Role::Operator => "operator",
            Role::Reviewer => "reviewer",
            Role::Supervisor => "supervisor",
            Role::Publisher => "publisher",
            Role::Mailbox => "mail program",
        };
        let plural = if self.people == 1 { "" } else { "s" };
        let key_caveat = if self.role == Role::Publisher {
            " if no one has both a card and a key file"
        } else {
            ""
        };
        let unadmitted_text = match self.unadmitted {
            0 => String::new(),
            cards => format!("; {cards} more cannot sign"),
        };
        format!(
            "{} {role}{plural}{key_caveat} ({} needed{unadmitted_text})",
            self.people, self.needed
        )
    }
}
