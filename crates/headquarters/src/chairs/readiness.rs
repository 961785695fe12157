//! Every precinct with its chair: who is ready before the night, and who is late during it.

use std::collections::BTreeMap;

use ledger::{Fault, Tables};

use crate::chairs::phone_list::{CallOfChair, ChairView};
use crate::queries::Headquarters;
use crate::state::item::Item;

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
                let by = self.rows.name_of(call.present_holder(&present))?;
                view.call = Some(CallOfChair { by });
            }
            views.push(view);
        }
        Ok(views)
    }
}
