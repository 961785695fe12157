//! Reads the seats of a delegate rule as people write them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::DelegateRule;
use crate::id::DistrictId;
use crate::quantity::Delegates;

const FILLER_WORDS: [&str; 7] = [
    "congressional",
    "delegate",
    "delegates",
    "for",
    "in",
    "national",
    "party",
];

impl DelegateRule {
    /// The same rule for other delegates: `40`, or parts such as `25 at large, 3 in each district`. `districts` are
    /// those of the precincts. The error has the cause and the remedy.
    pub fn with_parsed_seats(self, text: &str, districts: &[&DistrictId]) -> Result<Self, String> {
        let mut at_large = None;
        let mut party_leaders = None;
        let mut by_district = BTreeMap::new();
        for part in text.split([',', ';', '+']).map(str::trim) {
            let unknown = || {
                format!(
                    "`{part}` is not a number of delegates; write `40`, or parts with commas between them, such as `25 \
                     at large`, `2 party leaders`, `3 in each district` or `7 in district 1`"
                )
            };
            let lowercase = part.to_lowercase().replace("at-large", "at large");
            let words = lowercase.split_whitespace();
            let mut words = words.filter(|word| !FILLER_WORDS.contains(word));
            let seats = words.next().map(|word| word.trim_end_matches(".0"));
            let seats = seats.and_then(Delegates::parse).ok_or_else(unknown)?;
            let mut assign = |id: &DistrictId| by_district.insert(id.clone(), seats).is_some();
            let is_repeated = match words.collect::<Vec<_>>()[..] {
                [] | ["at", "large"] | ["statewide"] => at_large.replace(seats).is_some(),
                ["leader" | "leaders" | "pleo" | "pleos"] => party_leaders.replace(seats).is_some(),
                ["district"] => assign(&DistrictId::parse("state").map_err(|_| unknown())?),
                ["each" | "per", "district"] | ["district", _] if districts.is_empty() => {
                    return Err(format!(
                        "`{part}` needs districts, and the precincts have none; give their list a column `district`, or \
                         name its column with --column district=HEADER"
                    ));
                }
                ["each" | "per", "district"] => districts.iter().any(|id| assign(id)),
                ["district", name] => {
                    let id = DistrictId::find(name, districts);
                    assign(id.ok_or_else(|| {
                        format!("no precinct is in district `{name}`; correct `{part}` or the list")
                    })?)
                }
                _ => return Err(unknown()),
            };
            if is_repeated {
                return Err(format!(
                    "`{part}` repeats an earlier part; write each part once"
                ));
            }
        }
        Ok(Self {
            districts: by_district.into_iter().collect(),
            at_large: at_large.unwrap_or_default(),
            party_leaders: party_leaders.unwrap_or_default(),
            ..self
        })
    }
}
