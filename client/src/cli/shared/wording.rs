//! The names and the time zone with which a screen shows ids and moments.
//!
//! Texts inside JSON are a released format, so they keep ids, UTC and their first words.

use std::collections::BTreeMap;
use std::time::Duration;

use caucus::{Column, ElectionRules};
use files::dates::timestamp;
use jiff::tz::TimeZone;
use tlog::UnixSeconds;

use super::contests::qualified_ids;
use super::{Joined, NetworkFlags, time, zone_flag};

/// How long a command waits for the time zone. A node that does not respond must not delay it for longer.
const ZONE_TIMEOUT: Duration = Duration::from_secs(2);

/// How to write ids and moments. Without a name it writes the id, and without a zone UTC.
#[derive(Debug, Clone, Default)]
pub(crate) struct Wording {
    rows: BTreeMap<String, String>,
    columns: BTreeMap<String, String>,
    zone: Option<TimeZone>,
    is_json: bool,
}

impl Wording {
    pub(crate) fn for_json() -> Self {
        Self {
            is_json: true,
            ..Self::default()
        }
    }

    /// For a screen, with the names of the candidates, contests and columns of these rules.
    pub(crate) fn from_rules(rules: &ElectionRules) -> Self {
        let contests = super::contests::headings(rules);
        let rows = qualified_ids(rules).chain(contests.map(|contest| contest.id.row_id()));
        let rows = rows.filter_map(|id| Some((id.to_string(), rules.row_name(&id)?.to_owned())));
        let form = rules.form();
        let columns = [
            form.room_columns(),
            form.group_columns(),
            form.per_contest_columns(),
        ];
        let id_and_name = |column: &Column| (column.id.to_string(), column.name.clone());
        Self {
            rows: rows.collect(),
            columns: columns.into_iter().flatten().map(id_and_name).collect(),
            ..Self::default()
        }
    }

    /// Adds the ids and names of rows that a node has sent. They replace those of the rules, which may be older.
    #[must_use]
    pub(crate) fn with_row_names<'r>(
        mut self,
        rows: impl IntoIterator<Item = (&'r String, &'r String)>,
    ) -> Self {
        let named_rows = rows.into_iter().filter(|(_, name)| !name.is_empty());
        self.rows
            .extend(named_rows.map(|(id, name)| (id.clone(), name.clone())));
        self
    }

    /// Without an answer, times are in UTC. They stay true, because each names its zone.
    pub(crate) async fn with_zone_of(mut self, network: &NetworkFlags) -> Self {
        let request = async { network.desk_client().ok()?.time_zone().await.ok()? };
        let name = tokio::time::timeout(ZONE_TIMEOUT, Box::pin(request)).await;
        self.zone = name.ok().and_then(|it| zone_flag::parse_zone(&it?).ok());
        self
    }

    pub(crate) const fn is_json(&self) -> bool {
        self.is_json
    }

    pub(crate) const fn screen_or_json<'t>(&self, screen: &'t str, json: &'t str) -> &'t str {
        if self.is_json { json } else { screen }
    }

    pub(crate) fn row_name<'w>(&'w self, id: &'w str) -> &'w str {
        self.rows.get(id).map_or(id, String::as_str)
    }

    pub(crate) fn column_name<'w>(&'w self, id: &'w str) -> &'w str {
        self.columns.get(id).map_or(id, String::as_str)
    }

    /// The name of a cell that a node writes as `biden final` or `attendees`.
    pub(crate) fn cell_name(&self, cell: &str) -> String {
        match cell.split_once(' ') {
            Some((row, column)) => format!("{}, {}", self.row_name(row), self.column_name(column)),
            None => self.column_name(cell).to_owned(),
        }
    }

    /// Replaces the ids of candidates in a calculation by their names. Numbers and the shortest ids stay, because they
    /// may be ordinary words.
    pub(crate) fn replace_ids(&self, text: &str) -> String {
        let name = |word: &str| {
            let id = word.trim_end_matches([',', ':', ';', ')']);
            if id.len() > 2 && id.contains(char::is_alphabetic) {
                word.replacen(id, self.row_name(id), 1)
            } else {
                word.to_owned()
            }
        };
        text.split(' ').map(name).joined(" ")
    }

    pub(crate) fn time_text(&self, moment: UnixSeconds) -> String {
        if self.is_json {
            return timestamp(moment).to_string();
        }
        time::in_words(moment, self.zone.as_ref().unwrap_or(&TimeZone::UTC))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use caucus::ElectionRules;

    #[test]
    fn wording_names_cells_and_keeps_unknown_ids() {
        let wording = Wording::from_rules(&ElectionRules::iowa_2020());
        assert_eq!(
            wording.cell_name("biden final"),
            "Joe Biden, final alignment"
        );
        assert_eq!(wording.cell_name("attendees"), "people present");
        assert_eq!(wording.cell_name("later extra"), "later, extra");
        let text = wording.replace_ids("the award: biden 2, yang, bidens 1");
        assert_eq!(text, "the award: Joe Biden 2, Andrew Yang, bidens 1");
    }

    #[test]
    fn time_names_its_zone_on_screens_and_stays_utc_in_json() {
        let moment = UnixSeconds::new(1_832_979_600);
        let in_chicago = Wording {
            zone: TimeZone::get("America/Chicago").ok(),
            ..Wording::default()
        };
        let expected = "Monday, January 31, 2028, 7:00 PM (America/Chicago)";
        assert_eq!(in_chicago.time_text(moment), expected);
        assert!(
            Wording::default()
                .time_text(moment)
                .ends_with("1:00 AM (UTC)")
        );
        assert_eq!(
            Wording::for_json().time_text(moment),
            "2028-02-01T01:00:00Z"
        );
    }
}
