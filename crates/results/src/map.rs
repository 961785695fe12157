//! Chooses the map of the results page: the US state that has all of an election's counties.
//!
//! The roster names no state, so the counties are recognised by their names or their FIPS codes. Names and codes come
//! from the U.S. Census Bureau and are in the public domain.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use caucus::{County, CountyId, Roster};
use files::text;

/// Words after a county's name that do not tell it from others.
const COUNTY_SUFFIXES: &str =
    "county co parish borough cityandborough censusarea municipality municipio";

static STATES: LazyLock<Vec<State>> = LazyLock::new(|| {
    let list: Vec<(String, Vec<(String, String)>)> =
        serde_json::from_str(include_str!("gen/counties.json")).unwrap_or_default();
    let by_name = |(code, name): (String, String)| (name_key(&name), code);
    let states = list.into_iter().map(|(name, counties)| State {
        name,
        codes: counties.into_iter().map(by_name).collect(),
    });
    states.collect()
});

struct State {
    name: String,
    /// The counties' FIPS codes, by the [`name_key`] of their names.
    codes: BTreeMap<String, String>,
}

/// The FIPS code of each county of an election, by which the page finds its outline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountyMap {
    state: &'static str,
    fips_codes: BTreeMap<CountyId, &'static str>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NoMap {
    /// There is nothing to compare on a map.
    #[error("a map needs at least two counties")]
    OneCounty,
    /// At most half of the counties are in any one state.
    #[error("the counties are not those of one US state")]
    NoState,
    /// Most counties are in this state, but these are not.
    #[error("{state} has no county called {}", names.join(" or "))]
    UnknownCounties {
        state: &'static str,
        names: Vec<String>,
    },
    /// The names of these states.
    #[error("{} each have counties of these names", .0.join(" and "))]
    AmbiguousState(Vec<&'static str>),
}

impl CountyMap {
    pub fn of(roster: &Roster) -> Result<Self, NoMap> {
        let areas: BTreeSet<&str> = roster.real_units().map(|it| roster.area_of(it)).collect();
        let mut counties: Vec<&County> = roster.counties().collect();
        counties.retain(|it| areas.contains(it.id.as_str()));
        if counties.len() <= 1 {
            return Err(NoMap::OneCounty);
        }
        let keys: Vec<CountyKey> = counties.iter().map(|it| CountyKey::new(it)).collect();
        let match_count = |state: &State| keys.iter().filter_map(|it| state.fips_code(it)).count();
        let best_count = STATES.iter().map(match_count).max().unwrap_or(0);
        let mut best_states: Vec<&'static State> = STATES.iter().collect();
        best_states.retain(|it| match_count(it) == best_count);
        let state = match best_states[..] {
            [state] if best_count > counties.len() / 2 => state,
            _ if best_count == counties.len() => {
                let state_names = best_states.iter().map(|it| it.name.as_str());
                return Err(NoMap::AmbiguousState(state_names.collect()));
            }
            _ => return Err(NoMap::NoState),
        };
        let mut fips_codes = BTreeMap::new();
        let mut names = Vec::new();
        for (county, county_key) in counties.iter().zip(&keys) {
            match state.fips_code(county_key) {
                None => names.push(county.name.clone()),
                Some(code) => fips_codes.extend([(county.id.clone(), code)]),
            }
        }
        let state = state.name.as_str();
        if names.is_empty() {
            Ok(Self { state, fips_codes })
        } else {
            Err(NoMap::UnknownCounties { state, names })
        }
    }

    pub const fn state(&self) -> &'static str {
        self.state
    }

    /// The FIPS code: five digits by which the page finds a county's outline.
    pub fn fips_code(&self, county: &CountyId) -> Option<&'static str> {
        self.fips_codes.get(county).copied()
    }
}

/// What identifies a county of the roster.
enum CountyKey {
    Fips(String),
    /// The keys that its name may have in the Census Bureau's list, the likeliest first.
    Names(Vec<String>),
}

impl CountyKey {
    fn new(county: &County) -> Self {
        let name = &county.name;
        // Spreadsheets drop the leading zero.
        let is_fips = |word: &&str| (4..=5).contains(&word.len()) && text::is_digits(word);
        let mut words = std::iter::once(county.id.as_str()).chain(name.split_whitespace());
        if let Some(code) = words.find(is_fips) {
            return Self::Fips(format!("{code:0>5}"));
        }
        let name_key = name_key(name);
        let suffixes = COUNTY_SUFFIXES.split(' ');
        let bare_names = suffixes.filter_map(|suffix| name_key.strip_suffix(suffix));
        let city = name_key.strip_prefix("cityof").unwrap_or(&name_key);
        let city_key = format!("{city}city");
        let keys = std::iter::once(name_key.as_str()).chain(bare_names);
        Self::Names(keys.map(str::to_owned).chain([city_key]).collect())
    }
}

impl State {
    fn fips_code(&self, county_key: &CountyKey) -> Option<&str> {
        let code = match county_key {
            CountyKey::Fips(code) => self.codes.values().find(|it| *it == code),
            CountyKey::Names(keys) => keys.iter().find_map(|key| self.codes.get(key)),
        };
        code.map(String::as_str)
    }
}

/// A name without what lists write differently: case, accents, spaces, punctuation, `Saint` and `and`.
fn name_key(name: &str) -> String {
    let words = text::words(name);
    let words = words.iter().map(|word| match word.as_str() {
        "saint" => "st",
        "sainte" => "ste",
        "and" => "",
        other => other,
    });
    words.collect()
}
