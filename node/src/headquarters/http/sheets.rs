//! The sheets of all precincts, for people at headquarters.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Path, State};
use caucus::Standing;
use headquarters::{Headquarters, PersonNumber, Refusal, SheetNotes};
use ledger::{Fault, Tables, View};
use receipt::leaf::Channel;
use serde::Serialize;

use super::desk_user::DeskUser;
use crate::figures::unit::UnitRow;
use crate::front::response::{self, Reply};
use crate::headquarters::work;
use crate::{Core, ReadPriority};

/// One sheet in the list.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct SheetRow {
    #[serde(flatten)]
    unit: UnitRow,
    /// Since when it has this standing, in Unix seconds; `None` before the first report.
    since: Option<u64>,
    /// How operators received the report; `None` if the chair entered it.
    #[cfg_attr(test, schemars(extend("enum" = ["paper", "phone", "photo", "room", null])))]
    channel: Option<&'static str>,
    /// The state of its paper, as in the canvass.
    #[cfg_attr(test, schemars(extend("enum" = ledger::PaperState::ALL.map(ledger::PaperState::as_str))))]
    paper: &'static str,
    /// The people at headquarters who have signed a note about it.
    people: Vec<String>,
    comments: usize,
}

/// `GET /v1/headquarters/sheets`
pub(crate) async fn list(State(core): State<Arc<Core>>, DeskUser(person): DeskUser) -> Reply {
    person.ok_or(Refusal::NotYours)?;
    let history = core.api.timeline.read(&core).await?;
    let lookup = core.read_tables(ReadPriority::High, move |core, tables| {
        let hq = Headquarters::new(tables, core.now().get());
        let Some(roster) = View::new(tables).shared_roster()? else {
            return Ok(Vec::new());
        };
        let comments = hq.comment_counts()?;
        let people = people_names(&hq)?;
        let papers = core.api.paper_states(&View::new(tables))?.clone();
        let precincts = roster.real_units();
        let rows = precincts.map(|unit| {
            let sheet = history.sheets.get(&unit.id);
            let signers = sheet.iter().flat_map(|sheet| &sheet.signers);
            let names = signers.filter_map(|key| people.get(&PersonNumber::of_key(key)?));
            let mut people: Vec<String> = names.cloned().collect();
            people.sort_unstable();
            people.dedup();
            let standing = sheet.and_then(|sheet| sheet.standing);
            let standing = standing.unwrap_or(Standing::NotReported);
            SheetRow {
                unit: UnitRow::new(&roster, unit, standing),
                since: sheet.map(|it| it.standing_since).filter(|it| *it > 0),
                channel: sheet.and_then(|sheet| sheet.channel).map(Channel::as_str),
                paper: papers.state_of(&unit.id).as_str(),
                people,
                comments: comments.get(unit.id.as_str()).copied().unwrap_or_default(),
            }
        });
        Ok(rows.collect())
    });
    Ok(response::json(&lookup.await?))
}

fn people_names<T: Tables>(
    hq: &Headquarters<'_, T>,
) -> Result<BTreeMap<PersonNumber, String>, Fault> {
    let people = hq.people()?.into_iter();
    Ok(people.map(|person| (person.number, person.name)).collect())
}

/// `GET /v1/headquarters/sheets/{unit}`
pub(crate) async fn sheet(
    State(core): State<Arc<Core>>,
    Path(unit): Path<String>,
    DeskUser(person): DeskUser,
) -> Reply {
    person.ok_or(Refusal::NotYours)?;
    let lookup = work::read(&core, move |hq| {
        Ok(SheetNotes {
            comments: hq.comments(&unit)?,
            items: hq.open_items_of(&unit)?,
            people: people_names(hq)?,
        })
    });
    Ok(response::json(&lookup.await?))
}

/// `GET /v1/headquarters/units/{unit}`: for signed-in people.
pub(crate) async fn history(
    State(core): State<Arc<Core>>,
    Path(unit): Path<String>,
    DeskUser(person): DeskUser,
) -> Reply {
    person.ok_or(Refusal::SignedOut)?;
    let history = work::read(&core, move |hq| hq.items_of_unit(&unit));
    Ok(response::json(&history.await?))
}
