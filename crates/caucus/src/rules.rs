//! The rule file: what an election counts, and everything about its arithmetic that it may choose. `docs/formats.md` has
//! the grammar.
//!
//! The two rounds, the minimum of one delegate for a viable group and the order of R4 to R7 are code, not data.

mod award;
mod contests;
mod delegate_rule;
mod edit;
mod method;
mod parse;

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::column::Cell;
use crate::count::{Delegates, People};
use crate::form::Form;
use crate::id::{DistrictId, GroupId, PoolId};
use crate::line_kind::LineKind;
use crate::local_time::LocalTime;
use crate::telephone::Telephone;
pub use award::{
    AwardRules, Half, Pool, Reads, Rounding, SatelliteStep, Share, Variant, ViabilityRule,
    ViabilityStep,
};
use contests::{ContestCoverage, ContestSettings};
pub use contests::{ContestHeading, MAX_ALL_GROUPS, MAX_CONTESTS, MAX_SHEETS};
pub use delegate_rule::{DelegateRounding, DelegateRule};
pub use method::{Base, Method, RequiredShare};
pub(crate) use parse::parse_district;

/// The most groups a contest may have. A sheet writes three lines for each within the 512 lines
/// and 8,192 bytes of one note.
pub const MAX_GROUPS: usize = 64;

const HEADING: &str = "precinct-tally/rules/v1";

/// The levels that a rule file can name.
const FIRST_NAMED_LEVEL: u32 = 4;
const NEWEST_LEVEL: u32 = 5;

/// The rules of an election, read from its rule file. With several contests also those of one sheet
/// ([`Rules::of_unit`]) or of one contest ([`Rules::parts`]).
///
/// INVARIANT: groups ascend strictly by id; there is at least one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rules {
    title: String,
    telephone: Option<Telephone>,
    first_results: Option<LocalTime>,
    has_embargo: bool,
    has_safeguards: bool,
    /// 0 without the line.
    level: u32,
    form: Form,
    award: Option<AwardRules>,
    settings: ContestSettings,
    groups: Vec<Group>,
    national: Option<National>,
    coverage: ContestCoverage,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Group {
    pub id: GroupId,
    pub name: String,
}

/// National delegates (R11).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct National {
    /// Delegates by district, ascending by district.
    pub districts: Vec<(DistrictId, Delegates)>,
    pub at_large: Delegates,
    /// Pledged party leaders and elected officials.
    pub leaders: Delegates,
    /// The share of state delegate equivalents a group needs to be given any.
    pub share: Share,
}

impl Rules {
    pub fn title(&self) -> &str {
        &self.title
    }

    /// The number at which chairs reach headquarters.
    pub const fn telephone(&self) -> Option<&Telephone> {
        self.telephone.as_ref()
    }

    pub const fn first_results(&self) -> Option<&LocalTime> {
        self.first_results.as_ref()
    }

    /// The same rules with another time for the first results, or with none.
    #[must_use]
    pub fn with_first_results(mut self, time: impl Into<Option<LocalTime>>) -> Self {
        self.first_results = time.into();
        self.with_parts_rebuilt()
    }

    /// Whether the public reads only what publishers have published.
    pub const fn has_embargo(&self) -> bool {
        self.has_embargo
    }

    /// When the embargo is expected to end, if the election has one and names a time. Only publishers end it.
    pub fn planned_release(&self) -> Option<&LocalTime> {
        self.first_results().filter(|_| self.has_embargo)
    }

    #[must_use]
    pub fn with_embargo(mut self) -> Self {
        self.has_embargo = true;
        self.with_parts_rebuilt()
    }

    #[must_use]
    pub fn without_embargo(mut self) -> Self {
        self.has_embargo = false;
        self.with_parts_rebuilt()
    }

    /// Whether the ledger applies the stricter rules that keep one key from changing a result or lifting a hold.
    pub const fn has_safeguards(&self) -> bool {
        self.has_safeguards
    }

    #[must_use]
    pub fn with_safeguards(mut self) -> Self {
        self.has_safeguards = true;
        self.with_parts_rebuilt()
    }

    #[must_use]
    pub fn without_safeguards(mut self) -> Self {
        self.has_safeguards = false;
        self.level = 0;
        self.with_parts_rebuilt()
    }

    /// The rule level that the file names, or 0.
    pub const fn level(&self) -> u32 {
        self.level
    }

    /// The same rules with the safeguards of a new election, at the newest level.
    #[must_use]
    pub fn with_newest_safeguards(mut self) -> Self {
        self.level = NEWEST_LEVEL;
        self.with_safeguards()
    }

    /// The same rules with another number of headquarters.
    #[must_use]
    pub fn with_telephone(mut self, telephone: Telephone) -> Self {
        self.telephone = Some(telephone);
        self.with_parts_rebuilt()
    }

    /// How this count is won. With contests, ask each part.
    pub const fn method(&self) -> Method {
        self.settings.method
    }

    /// The same rules, in which these counts are [partial](Method::is_partial) and no others.
    #[must_use]
    pub fn with_partial(self, is_partial: impl Fn(&Self) -> bool) -> Self {
        self.with_settings(|part, settings| {
            settings.method = settings.method.with_partial(is_partial(part));
        })
    }

    /// How this count divides national delegates. With contests, ask each part. An award has [`Self::national`].
    pub const fn delegate_rule(&self) -> Option<&DelegateRule> {
        self.settings.delegate_rule.as_ref()
    }

    /// The same rules, in which each count divides these delegates. The error says why one of them cannot.
    pub fn with_delegate_rules(
        self,
        rule_of: impl Fn(&Self) -> Option<DelegateRule>,
    ) -> Result<Self, String> {
        let rules = self.with_settings(|part, settings| settings.delegate_rule = rule_of(part));
        Self::parse(&rules.to_string()).map_err(|error| error.what)
    }

    /// What a line of this count means. With contests, ask each part.
    pub fn line_kind(&self, id: &GroupId) -> LineKind {
        let by_id = id.is_write_ins().then_some(LineKind::SeveralPeople);
        let kind = by_id.or_else(|| self.settings.line_kinds.get(id).copied());
        kind.unwrap_or(LineKind::Candidate)
    }

    /// The same rules, in which the lines of each count mean this. Write-ins, abstentions and an award's groups stay.
    #[must_use]
    pub fn with_line_kinds(self, kind_of: impl Fn(&Group) -> LineKind) -> Self {
        self.with_settings(|part, settings| {
            let groups = part
                .groups
                .iter()
                .filter(|it| it.id.can_lead() && part.award.is_none());
            settings.line_kinds = groups.map(|it| (it.id.clone(), kind_of(it))).collect();
            settings
                .line_kinds
                .retain(|_, kind| *kind != LineKind::Candidate);
        })
    }

    fn with_settings(self, change: impl Fn(&Self, &mut ContestSettings)) -> Self {
        if !self.has_contests() {
            let mut settings = self.settings.clone();
            change(&self, &mut settings);
            return Self { settings, ..self };
        }
        let mut outline = self.outline();
        for (part, (heading, _)) in self.parts().zip(&outline.contests) {
            change(part, outline.settings.entry(heading.id).or_default());
        }
        self.with_outline(outline)
    }

    /// The groups, ascending by id. With contests their ids and names begin with those of their contest.
    pub fn groups(&self) -> &[Group] {
        &self.groups
    }

    pub fn group(&self, id: &GroupId) -> Option<&Group> {
        let index = self.groups.binary_search_by(|group| group.id.cmp(id));
        self.groups.get(index.ok()?)
    }

    pub const fn form(&self) -> &Form {
        &self.form
    }

    pub fn has(&self, cell: &Cell) -> bool {
        let columns = match &cell.group {
            None => self.form.precinct_columns.as_slice(),
            Some(group) if self.group(group).is_some() => &self.form.columns,
            Some(contest) => self.columns_in_row(contest),
        };
        columns.iter().any(|column| column.id == cell.column)
    }

    /// Every cell of a sheet, in the order of the paper: the room, then contest by contest and column by column.
    pub fn cells(&self) -> impl Iterator<Item = Cell> {
        let precinct_cells = self
            .form
            .precinct_columns
            .iter()
            .map(|column| Cell::total(column.id));
        precinct_cells.chain(self.cells_of_parts())
    }

    /// How delegates are awarded. `None` in a count.
    pub const fn award(&self) -> Option<&AwardRules> {
        self.award.as_ref()
    }

    /// The satellite pools, ascending by id.
    pub fn pools(&self) -> &[Pool] {
        self.award.as_ref().map_or(&[], |award| &award.pools)
    }

    pub fn pool(&self, id: &PoolId) -> Option<&Pool> {
        self.pools().iter().find(|pool| pool.id == *id)
    }

    /// National delegates, if the contest allocates any.
    pub const fn national(&self) -> Option<&National> {
        self.national.as_ref()
    }

    pub fn rounding(&self) -> Rounding {
        self.award().map_or(Rounding::Up, |award| award.rounding)
    }

    /// How x.5 delegates are rounded.
    pub fn half(&self) -> Half {
        self.award.as_ref().map_or(Half::Up, |award| award.half)
    }

    /// What makes a group viable if `delegates` are elected. With no delegates the first step applies.
    pub fn viability(&self, delegates: Delegates) -> ViabilityRule {
        let steps = self.award.iter().flat_map(|award| &award.viability);
        let last = steps.clone().rfind(|step| step.from <= delegates);
        let step = last.or_else(|| steps.clone().next());
        step.map_or(ViabilityRule::WholeRoom, |step| step.rule)
    }

    /// Delegates of a satellite with this attendance (R9). 0 if no voter came.
    pub fn satellite_delegates(&self, attendees: People) -> Delegates {
        let mut steps = self.award.iter().flat_map(|award| &award.satellites);
        let step = steps.rfind(|step| step.from <= attendees);
        step.map_or(Delegates::ZERO, |step| step.delegates)
    }
}

/// The canonical text: [`Rules::parse`] of it gives the same rules.
impl fmt::Display for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{HEADING}")?;
        writeln!(f, "title {}", self.title)?;
        if let Some(telephone) = &self.telephone {
            writeln!(f, "telephone {telephone}")?;
        }
        if let Some(time) = &self.first_results {
            writeln!(f, "first-results {time}")?;
        }
        if self.has_embargo {
            writeln!(f, "embargo")?;
        }
        if self.has_safeguards {
            writeln!(f, "safeguards")?;
        }
        if self.level > 0 {
            writeln!(f, "level {}", self.level)?;
        }
        if self.form.is_explicit() {
            write!(f, "{}", self.form)?;
        }
        if let Some(award) = &self.award {
            if self.form.is_explicit() {
                writeln!(f, "award {}", award.variant)?;
                writeln!(f, "uses attendees {}", award.inputs.attendees)?;
                writeln!(f, "uses first {}", award.inputs.first)?;
                writeln!(f, "uses final {}", award.inputs.last)?;
            }
            write!(f, "{award}")?;
        }
        self.write_groups(f)?;
        let Some(national) = &self.national else {
            return Ok(());
        };
        for (district, delegates) in &national.districts {
            writeln!(f, "national district {district} {delegates}")?;
        }
        writeln!(f, "national at-large {}", national.at_large)?;
        writeln!(f, "national leaders {}", national.leaders)?;
        writeln!(f, "national share {}", national.share)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::iowa::IOWA_2020;
    use alloc::string::ToString;

    fn changed(from: &str, to: &str) -> String {
        assert!(IOWA_2020.contains(from), "{from:?}");
        IOWA_2020.replacen(from, to, 1)
    }

    #[test]
    fn one_set_of_rules_has_one_text() {
        assert_eq!(Rules::parse(IOWA_2020).unwrap().to_string(), IOWA_2020);
        let bare = IOWA_2020.split("national").next().unwrap();
        let rules = Rules::parse(bare).unwrap();
        assert!(rules.national().is_none());
        assert_eq!(rules.to_string(), bare);
    }

    #[test]
    fn a_changed_rule_is_a_changed_file() {
        let rules = Rules::parse(&changed("viability 4 15/100", "viability 4 1/10")).unwrap();
        let share = Share::new(1, 10).unwrap();
        let delegates = Delegates::new(9).unwrap();
        assert_eq!(rules.viability(delegates), ViabilityRule::Share(share));
    }

    #[test]
    fn a_satellite_elects_4_to_9_by_attendance() {
        let rules = Rules::iowa_2020();
        for (attendees, delegates) in [
            (0, 0),
            (1, 4),
            (20, 4),
            (21, 5),
            (40, 5),
            (41, 6),
            (60, 6),
            (61, 7),
            (80, 7),
            (81, 8),
            (100, 8),
            (101, 9),
            (5000, 9),
        ] {
            let attendees = People::new(attendees).unwrap();
            assert_eq!(
                rules.satellite_delegates(attendees).get(),
                delegates,
                "{attendees}"
            );
        }
    }

    #[test]
    fn a_file_of_more_lines_of_a_kind_than_64_is_refused_at_the_first_of_them() {
        let many = |kind: &str, count: u32| {
            let line = |n: u32| match kind {
                "group" => alloc::format!("group a{n:03} Group {n}\n"),
                "pool" => alloc::format!("pool A{n:03} 1 - Pool {n}\n"),
                "satellite" => alloc::format!("satellite {} 9\n", 101 + n),
                _ => alloc::format!("viability {} 1/10\n", 4 + n),
            };
            let lines: String = (1..=count).map(line).collect();
            let before = match kind {
                "group" => "group bennet",
                "pool" | "satellite" => "pool CD1",
                _ => "rounding up",
            };
            changed(before, &alloc::format!("{lines}{before}"))
        };
        for (kind, there, first) in [
            ("viability", 4, 3),
            ("satellite", 6, 9),
            ("pool", 5, 15),
            ("group", 12, 20),
        ] {
            assert_eq!(Rules::parse(&many(kind, 64 - there)).err(), None, "{kind}");
            let error = Rules::parse(&many(kind, 65 - there)).unwrap_err();
            let what = alloc::format!("at most 64 `{kind}` lines");
            assert_eq!((error.line, error.what), (first + 64, what));
        }
    }

    #[test]
    fn the_first_results_may_be_expected_at_a_time() {
        let text = changed("2020\n", "2020\nfirst-results 2020-02-03T20:30-06:00\n");
        let time = LocalTime::parse("2020-02-03T20:30-06:00").unwrap();
        let with = Rules::parse(&text).unwrap();
        assert_eq!(with, Rules::iowa_2020().with_first_results(time));
        assert_eq!(with.to_string(), text);
    }

    #[test]
    fn parse_reads_safeguards_above_the_form() {
        let text = changed("2020\n", "2020\nsafeguards\n");
        let with = Rules::parse(&text).unwrap();
        assert_eq!(with, Rules::iowa_2020().with_safeguards());
        assert_eq!(alloc::format!("{with}"), text);
        assert!(!with.without_safeguards().has_safeguards());
        let error = Rules::parse(&changed("2020\n", "2020\nsafeguards yes\n")).unwrap_err();
        assert!(alloc::format!("{error}").contains("write `safeguards` alone"));
    }

    #[test]
    fn parse_reads_embargo_with_and_without_a_time() {
        let expected = "2020\nfirst-results 2020-02-03T20:30-06:00\n";
        let without = Rules::parse(&changed("2020\n", expected)).unwrap();
        assert_eq!(without.planned_release(), None);
        let text = changed("2020\n", &alloc::format!("{expected}embargo\n"));
        let with = Rules::parse(&text).unwrap();
        assert_eq!(with.planned_release(), without.first_results());
        assert_eq!(with.to_string(), text);
        assert_eq!(without.with_embargo(), with);

        let untimed = Rules::parse(&changed("2020\n", "2020\nembargo\n")).unwrap();
        assert_eq!(untimed, Rules::iowa_2020().with_embargo());
        let error = Rules::parse(&changed("2020\n", "2020\nembargo yes\n")).unwrap_err();
        assert!(error.what.contains("`embargo` alone"), "{error}");
    }

    #[test]
    fn headquarters_may_have_a_telephone_number() {
        let without = Rules::iowa_2020();
        assert_eq!(without.telephone(), None);
        assert_eq!(
            without.to_string(),
            IOWA_2020,
            "files without it stay as they are"
        );
        let text = changed("2020\n", "2020\ntelephone 515-555-0100\n");
        let number = Telephone::parse("515-555-0100").unwrap();
        let with = Rules::parse(&text).unwrap();
        assert_eq!(with, without.with_telephone(number));
        assert_eq!(with.to_string(), text);
    }

    #[test]
    fn a_wrong_rule_file_is_refused_with_its_field() {
        for (from, to, error) in [
            (
                "viability 2 1/4",
                "viability 2 5/4",
                "line 4: `viability`: `5/4` is not `whole-room` or a share",
            ),
            (
                "2020\n",
                "2020\ntelephone 515-CAUCUS\n",
                "line 3: `telephone`: `515-CAUCUS` is not a telephone number",
            ),
            (
                "half up",
                "half even",
                "line 8: `half`: `even` is not `up` or `down`",
            ),
            (
                "pool CD1 6 1",
                "pool CD1 6 5",
                "line 15: `pool`: there is no `national district 5` line for its district",
            ),
            (
                "national leaders 5",
                "national leaders",
                "line 37: expected `national leaders …`",
            ),
        ] {
            let text = changed(from, to);
            assert_eq!(Rules::parse(&text).unwrap_err().to_string(), error);
        }
    }

    #[test]
    fn a_wrong_rule_file_is_refused_at_its_line() {
        for (text, line) in [
            (changed("rules/v1", "rules/v2"), 1),
            (changed("title ", "title  "), 2),
            (changed("viability 1 whole-room\n", ""), 3),
            (changed("viability 2 1/4", "viability 2 5/4"), 4),
            (changed("viability 2 1/4", "viability 2 0/4"), 4),
            (changed("viability 3 1/6", "viability 2 1/6"), 5),
            (changed("viability 3 1/6", "viability 03 1/6"), 5),
            (changed("viability 3 1/6", "viability 3 1/6 up"), 5),
            (changed("viability 4 15/100", "viability 10001 15/100"), 6),
            // The whole room elects one delegate.
            (changed("viability 2 1/4\n", ""), 3),
            (changed("viability 2 1/4", "viability 2 whole-room"), 4),
            (changed("rounding up\n", ""), 7),
            (changed("rounding up", "rounding nearest"), 7),
            (changed("half up", "half even"), 8),
            (changed("satellite 1 4", "satellite 1 0"), 9),
            (changed("satellite 21 5", "satellite 21 20000"), 10),
            (changed("satellite 1 4", "satellite 2 4"), 9),
            (changed("satellite 41 6", "satellite 41 4"), 11),
            (changed("satellite 41 6", "satellite 21 6"), 11),
            (changed("pool CD1 6 1", "pool CD1 -6 1"), 15),
            (changed("pool CD1 6 1", "pool CD1 6 5"), 15),
            (changed("pool CD3 18 3", "pool CD3 18 0"), 17),
            (changed("pool CD2", "pool CD1"), 16),
            (changed("group biden Joe Biden\n", ""), 0),
            (changed("group biden", "group bennet"), 21),
            (changed("group biden Joe Biden", "group biden"), 21),
            (
                changed("group biden Joe Biden", "group biden Amy Klobuchar"),
                25,
            ),
            (changed("group bennet", "group ben/net"), 20),
            (changed("national district 2", "national district 1"), 33),
            (changed("national district 4 5\n", ""), 18),
            (changed("national at-large 9\n", ""), 36),
            (changed("national at-large 9", "national at-large nine"), 36),
            (
                changed("national share 15/100", "national share 115/100"),
                38,
            ),
            (changed("national share 15/100\n", ""), 38),
            (IOWA_2020.split("group").next().unwrap().into(), 20),
            (alloc::format!("{IOWA_2020}more\n"), 39),
        ] {
            let parsed = Rules::parse(&text);
            if line == 0 {
                assert!(parsed.is_ok(), "a contest may leave a group out");
            } else {
                assert_eq!(parsed.unwrap_err().line, line, "{text}");
            }
        }
    }
}
