//! The kinds of columns in a list, and the names that such columns have.

use files::text;
use spreadsheet::HeaderMatch;

/// What is added to the fit of a header that has other words next to a known name.
const EXTRA_WORDS_PENALTY: usize = 200;

/// What some states call a precinct, and a county. These names count only where the usual ones do not identify the
/// precincts, because other states use the same words for other things.
const FALLBACK_PRECINCT_HEADINGS: &str = "election district, election district name, election dist, ed, ad ed, ed ad, voting district, \
    voting district name, vtd, vtd name, polling district, reporting unit, reporting unit name, division, ward division, \
    organizing unit, organizing unit name, organizational unit, party unit, caucus unit, voting unit, bpou, \
    beat, box, voting box, vote center, caucus, caucus name, caucus location";
const FALLBACK_COUNTY_HEADINGS: &str = "co, cty, cnty, co name, cty name, cnty name, co code, cty code, cnty code, co no, co num, \
    countyfp, county code, county id, fips, census area, independent city, island, boro";

/// What a column of the list contains about a precinct.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[display(rename_all = "kebab-case")]
pub enum ColumnKind {
    Name,
    Id,
    County,
    /// How many people may vote there.
    Voters,
    /// How many delegates it elects.
    Delegates,
    /// How many delegates its county's convention has.
    Convention,
    /// How many delegates its county sends to the state convention.
    StateDelegates,
    District,
    /// The person who leads its caucus: the whole name, or the first one.
    Chair,
    Surname,
    Phone,
    /// When its caucus should have ended.
    Ends,
    Contests,
}

impl ColumnKind {
    pub const OF_PRECINCTS: &'static [Self] = &[
        Self::Name,
        Self::Id,
        Self::County,
        Self::Voters,
        Self::Delegates,
        Self::Convention,
        Self::StateDelegates,
        Self::District,
    ];

    pub const OF_CHAIRS: &'static [Self] = &[
        Self::Name,
        Self::Id,
        Self::County,
        Self::Chair,
        Self::Surname,
        Self::Phone,
        Self::Ends,
    ];

    /// The names of such a column, the likeliest first. A header may have other words next to the names
    /// of the first list, but not next to those of the second.
    #[expect(clippy::too_many_lines, reason = "it is a table")]
    pub(super) const fn known_names(self) -> [&'static str; 2] {
        match self {
            Self::Name => [
                "precinct name, pct name, nombre del recinto, nombre recinto, precinct, precincts, recinto, casilla, \
                 polling place name, polling station, polling place, centro de votacion, local de votacion, \
                 lugar de votacion, colegio electoral, voting location, caucus site, ward, junta",
                "name, nombre, unit, site, location, place, building, mesa, seccion",
            ],
            Self::Id => [
                "precinct code, precinct id, precinct number, precinct no, precinct num, pct code, pct id, pct no, \
                 pct number, unit id, station code, station number, codigo del recinto, codigo recinto, codigo de \
                 mesa, numero de mesa, numero de recinto, clave",
                "id, code, number, no, nr, num, codigo, numero, nro, precinct, pct, mesa, seccion, table",
            ],
            Self::County => [
                "county name, county, parish, condado, municipio, municipality, provincia, province, departamento, \
                 borough, region",
                "town, city, ciudad, canton, estado, city town, town city, town or city, city or town, locality, \
                 locality name, jurisdiction, jurisdiction name",
            ],
            Self::Voters => [
                "registered voters, active voters, eligible voters, total registered, total voters, voters, \
                 registered, eligible, electors, electorate, registration, enrolled, enrollment, lista nominal, \
                 padron, electores, habilitados, inscritos, empadronados, votantes",
                "active, total, members, reg",
            ],
            Self::Delegates => [
                "precinct delegates, delegates to elect, number of delegates, delegates elected, county delegates, \
                 delegates, delegados",
                "del",
            ],
            Self::Convention => [
                "county convention delegates, delegates at county convention, convention delegates, delegados a la \
                 convencion",
                "convention",
            ],
            Self::StateDelegates => [
                "state convention delegates, delegates to state convention, state delegates, delegados estatales",
                "state",
            ],
            Self::District => [
                "congressional district, us house district, cong district, congressional, distrito congresional, \
                 distrito electoral, distrito",
                "cd, district, congress",
            ],
            Self::Chair => [
                "chair name, name of chair, precinct chair, temporary chair, caucus chair, site leader, precinct captain, \
                 chair, chairperson, first name, full name, contact name, nombre del presidente, nombre de la presidenta, \
                 presidente, presidenta, responsable, coordinador, coordinadora, contact, contacto",
                "name, nombre, person, volunteer, captain, leader, first, given name, forename",
            ],
            Self::Surname => [
                "last name, surname, apellidos, apellido",
                "last, family name",
            ],
            Self::Phone => [
                "cell phone, mobile phone, phone number, telephone number, phone, telephone, mobile number, cell number, \
                 telefono celular, telefono movil, telefono",
                "mobile, cell, tel, celular, movil, home, casa, number, numero",
            ],
            Self::Ends => [
                "caucus ends, end time, ends at, ends, hora de fin, hora final, termina",
                "end, until, fin, hasta",
            ],
            Self::Contests => ["contests, contest, contiendas, contienda", "races, offices"],
        }
    }

    /// Whether a header is what some states call such a column.
    pub(super) fn is_fallback_heading(self, header: &[String]) -> bool {
        let letters = header.concat();
        let mut suffixes = ["text", "desc", "description"].into_iter();
        let stem = suffixes.find_map(|it| letters.strip_suffix(it));
        let letters = stem.unwrap_or(&letters);
        let is_in = |names: &str| names.split(", ").any(|it| it.replace(' ', "") == letters);
        self == Self::Name && is_in(FALLBACK_PRECINCT_HEADINGS)
            || self == Self::County && is_in(FALLBACK_COUNTY_HEADINGS)
    }

    /// Whether its cells are private. Private cells are not shown where they could be logged.
    pub const fn is_private(self) -> bool {
        matches!(self, Self::Chair | Self::Surname | Self::Phone)
    }

    /// How much a header looks like the name of such a column.
    pub(super) fn header_match(self, header: &[String]) -> Option<HeaderMatch> {
        Some(match self.match_rank(header)? {
            ..EXTRA_WORDS_PENALTY => HeaderMatch::Exact,
            _ => HeaderMatch::Partial,
        })
    }

    /// How well a header fits: the smaller, the better. `None` if it does not.
    pub(super) fn match_rank(self, header: &[String]) -> Option<usize> {
        // One stray cell can give a sheet thousands of columns without a name.
        header.first()?;
        let [partial_names, exact_names] = self.known_names();
        let split_names =
            |names: &'static str| names.split(", ").map(|name| name.split_whitespace());
        // Databases write `PRECINCTNAME`.
        let letters = || header.iter().flat_map(|word| word.chars());
        let exact_rank = split_names(partial_names)
            .chain(split_names(exact_names))
            .position(|name| name.flat_map(str::chars).eq(letters()));
        exact_rank.or_else(|| {
            let is_in_header =
                |name: Vec<&str>| header.windows(name.len()).any(|part| part == name);
            let rank = split_names(partial_names).position(|name| is_in_header(name.collect()))?;
            Some(rank.saturating_add(EXTRA_WORDS_PENALTY))
        })
    }
}

/// The words of a column's name. A capital after a small letter begins a word, as in `PrecinctName`.
pub(super) fn header_words(name: &str) -> Vec<String> {
    let mut spaced_text = String::new();
    for character in name.chars() {
        if character.is_uppercase() && spaced_text.ends_with(char::is_lowercase) {
            spaced_text.push(' ');
        }
        spaced_text.push(character);
    }
    text::words(&spaced_text)
}
