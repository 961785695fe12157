//! Reading the rule file, line by line in the order of its grammar.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

mod contests;
mod delegate_rule;
mod form;
mod method;

use super::contest::ContestSettings;
use super::outline::{ContestOutline, Outline, SheetOutline};
use super::sheet::Preamble;
use super::{
    AwardInputs, AwardRules, AwardVariant, Base, DelegateRule, ElectionRules, Group, HEADING,
    HalfRounding, MAX_GROUPS, Pool, RequiredShare, Rounding, SatelliteStep, Share, ViabilityRule,
    ViabilityStep,
};
use crate::form::Form;
use crate::id::{DistrictId, GroupId, PoolId};
use crate::line_reader::{LineError, Lines, field, parse_name};
use crate::local_time::LocalTime;
use crate::quantity::{Delegates, MAX_DELEGATES, People, parse_number};
use crate::special_groups::{LineKind, LineKinds};
use crate::telephone::Telephone;

/// The most lines of one kind: as many as there may be groups, and far more than any contest has
/// thresholds, pools or districts.
const MAX_LINES: usize = MAX_GROUPS;

impl ElectionRules {
    /// Reads a rule file. The error names the first line that is wrong.
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        lines.expect_line(HEADING)?;
        let preamble = read_preamble(&mut lines)?;
        let (form, award, first_pool_line) = read_form_and_award(&mut lines)?;
        let settings = ContestSettings {
            method: method::read_top_level(&mut lines, &form, award.is_some())?,
            delegate_rule: delegate_rule::read(&mut lines)?,
            line_kinds: read_line_kinds(&mut lines)?,
            ..ContestSettings::default()
        };
        if (settings.delegate_rule.is_some() || !settings.line_kinds.is_empty())
            && lines.peek_after("contest").is_some()
        {
            let what = "write the `delegates` and `line` lines below their `contest` line";
            return Err(lines.error(what));
        }
        let (contests, sheets) = read_contests(&mut lines, &form, award.as_ref(), settings)?;
        let national = match award {
            Some(_) => read_national(&mut lines)?,
            None => None,
        };
        lines.expect_end("the end of the file")?;
        if let (Some(national), Some(award)) = (&national, &award) {
            check_districts(first_pool_line, &award.pools, national)?;
        }
        let rules = Outline {
            preamble,
            form,
            award,
            national,
            contests,
            sheets,
        }
        .build();
        check_counts(&rules, text).map(|()| rules)
    }
}

fn read_preamble(lines: &mut Lines<'_>) -> Result<Preamble, LineError> {
    let title = required(lines, "title", "a title", parse_name)?;
    let telephone_hint = "a telephone number";
    let telephone = optional(lines, "telephone", telephone_hint, Telephone::parse)?;
    let time_hint = "a time such as 2020-02-03T20:30-06:00";
    let first_results = optional(lines, "first-results", time_hint, LocalTime::parse)?;
    let has_embargo = read_flag(lines, "embargo")?;
    let has_safeguards = read_flag(lines, "safeguards")?;
    let level = optional(lines, "level", "4 or 5, below `safeguards`", |text| {
        let mut levels = super::FIRST_NAMED_LEVEL..=super::NEWEST_LEVEL;
        levels.find(|level| has_safeguards && level.to_string() == text)
    })?;
    Ok(Preamble {
        title,
        telephone,
        first_results,
        has_embargo,
        has_safeguards,
        level: level.unwrap_or(0),
    })
}

/// Checks each count's `line` and `delegates` lines against its groups.
fn check_counts(rules: &ElectionRules, text: &str) -> Result<(), LineError> {
    let line_numbers = |start| {
        (1..)
            .zip(text.lines())
            .filter_map(move |(line, it)| it.starts_with(start).then_some(line))
    };
    let parts = || rules.contests_in_order();
    let kinds = parts().flat_map(|part| part.settings.line_kinds.keys().map(move |id| (part, id)));
    let mut kind_lines = line_numbers("line ").zip(kinds);
    if let Some((line, _)) = kind_lines
        .find(|(_, (part, id))| part.group(id).is_none() || !id.can_lead() || part.award.is_some())
    {
        let what = "`line`: name a `group` of this count, and not its write-ins or abstentions; an award has no such lines";
        return Err(LineError::new(line, what));
    }
    // Each count with delegates has one such line.
    let with_delegates = parts().filter(|it| it.delegate_rule_of_count().is_some());
    let mut delegate_lines = line_numbers("delegates at-large ").zip(with_delegates);
    let error = delegate_lines
        .find_map(|(line, part)| Some(LineError::new(line, delegate_rule::why_invalid(part)?)));
    error.map_or(Ok(()), Err)
}

/// Reads the lines that mark a group as no candidate.
fn read_line_kinds(lines: &mut Lines<'_>) -> Result<LineKinds, LineError> {
    let parse_line = |rest: &str| {
        let mut words = rest.splitn(2, ' ');
        let id = field(words.next(), "a group's id", GroupId::parse)?;
        let parse_kind = |word| LineKind::parse(word).filter(|it| *it != LineKind::Candidate);
        Ok((id, field(words.next(), "`several` or `never`", parse_kind)?))
    };
    let kinds = repeated(lines, "line", parse_line, |(id, _)| id.clone())?;
    Ok(kinds.into_iter().collect())
}

/// Reads the form with its award, and returns the line of the first pool.
fn read_form_and_award(
    lines: &mut Lines<'_>,
) -> Result<(Form, Option<AwardRules>, u32), LineError> {
    if form::is_next(lines) {
        let form = form::read(lines)?;
        let has_award = lines.peek_after("award").is_some();
        let award = has_award
            .then(|| form::read_award(lines, &form))
            .transpose()?;
        return Ok((form, award, 0));
    }
    let mut award = read_thresholds(lines, AwardVariant::Iowa2020, AwardInputs::iowa_2020())?;
    award.satellites = read_satellites(lines)?;
    let first_pool_line = lines.number();
    award.pools = read_pools(lines)?;
    Ok((Form::iowa_2020(), Some(award), first_pool_line))
}

/// Reads the contests and sheets, or the groups of the only contest, which has these settings.
fn read_contests(
    lines: &mut Lines<'_>,
    form: &Form,
    award: Option<&AwardRules>,
    settings: ContestSettings,
) -> Result<(Vec<ContestOutline>, Vec<SheetOutline>), LineError> {
    if lines.peek_after("contest").is_some() {
        if award.is_some() {
            return Err(lines.error("rules that award delegates cannot have `contest` lines"));
        }
        return contests::read(lines, form);
    }
    if !form.contest_columns.is_empty() {
        return Err(lines.error("expected `contest …`, because the form has `each` lines"));
    }
    let first_line = lines.number();
    let groups = read_group_lines(lines)?;
    if form.is_in_rule_file() {
        form::check_size(form, first_line, &groups)?;
    }
    let only_contest = ContestOutline {
        heading: None,
        settings,
        groups,
    };
    Ok((alloc::vec![only_contest], Vec::new()))
}

/// Reads a line that is only this word, if it comes next.
fn read_flag(lines: &mut Lines<'_>, word: &str) -> Result<bool, LineError> {
    match lines.peek() {
        Some(line) if line == word => {
            lines.advance();
            Ok(true)
        }
        Some(line) if line.starts_with(word.trim_end_matches('s')) => {
            Err(lines.error(format!("write `{word}` alone on its line")))
        }
        Some(_) | None => Ok(false),
    }
}

/// Reads the lines that every award has. It gets no satellites and no pools.
fn read_thresholds(
    lines: &mut Lines<'_>,
    variant: AwardVariant,
    inputs: AwardInputs,
) -> Result<AwardRules, LineError> {
    Ok(AwardRules {
        variant,
        inputs,
        viability: read_viability(lines)?,
        rounding: required(lines, "rounding", "`up` or `down`", Rounding::parse)?,
        half: required(lines, "half", "`up` or `down`", HalfRounding::parse)?,
        satellites: Vec::new(),
        pools: Vec::new(),
    })
}

/// Reads a line `word <value>` if it comes next.
fn optional<T>(
    lines: &mut Lines<'_>,
    keyword: &str,
    what: &str,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, LineError> {
    match lines.peek_after(keyword) {
        Some(_) => required(lines, keyword, what, parse).map(Some),
        None => Ok(None),
    }
}

/// Reads one line `word <value>`.
fn required<T>(
    lines: &mut Lines<'_>,
    keyword: &str,
    what: &str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<T, LineError> {
    let Some(rest) = lines.peek_after(keyword) else {
        return Err(lines.error(format!("expected `{keyword} …`")));
    };
    let value = field(Some(rest), what, parse)
        .map_err(|what| lines.error(format!("`{keyword}`: {what}")))?;
    lines.advance();
    Ok(value)
}

/// Reads all lines `word …` with `read`, at most [`MAX_LINES`]. They must ascend strictly by `key`.
fn repeated<T, K: Ord>(
    lines: &mut Lines<'_>,
    keyword: &str,
    read: impl Fn(&str) -> Result<T, String>,
    key: impl Fn(&T) -> K,
) -> Result<Vec<T>, LineError> {
    let mut items: Vec<T> = Vec::new();
    while let Some(rest) = lines.peek_after(keyword) {
        if items.len() == MAX_LINES {
            return Err(lines.error(format!("at most {MAX_LINES} `{keyword}` lines")));
        }
        let item = read(rest).map_err(|what| lines.error(format!("`{keyword}`: {what}")))?;
        if items.last().is_some_and(|last| key(last) >= key(&item)) {
            return Err(lines.error(format!("`{keyword}` lines must ascend, each once")));
        }
        items.push(item);
        lines.advance();
    }
    Ok(items)
}

fn read_viability(lines: &mut Lines<'_>) -> Result<Vec<ViabilityStep>, LineError> {
    let first_line = lines.number();
    let parse_step = |rest: &str| {
        let mut words = rest.splitn(2, ' ');
        let from = parse_delegate_count(words.next())?;
        let rule = field(words.next(), "`whole-room` or a share", |text| match text {
            "whole-room" => Some(ViabilityRule::WholeRoom),
            share => Share::parse(share).map(ViabilityRule::Share),
        })?;
        Ok(ViabilityStep {
            min_delegates: from,
            rule,
        })
    };
    let steps = repeated(lines, "viability", parse_step, |step| step.min_delegates)?;
    if steps.first().is_none_or(|it| it.min_delegates.get() != 1) {
        return Err(LineError::new(first_line, "expected `viability 1 …` first"));
    }
    // R8: the whole room elects one delegate, so `whole-room` must apply to one delegate only.
    let mut next_starts = steps.iter().skip(1).map(|step| step.min_delegates.get());
    for (line, step) in (first_line..).zip(&steps) {
        let until = next_starts.next();
        if step.rule == ViabilityRule::WholeRoom
            && (step.min_delegates.get() > 1 || until != Some(2))
        {
            let what = "`viability`: the whole room elects one delegate, so another line must hold from 2 on";
            return Err(LineError::new(line, what));
        }
    }
    Ok(steps)
}

fn read_satellites(lines: &mut Lines<'_>) -> Result<Vec<SatelliteStep>, LineError> {
    let first_line = lines.number();
    let parse_step = |rest: &str| {
        let mut words = rest.splitn(2, ' ');
        let from = field(words.next(), "a number of attendees", People::parse)?;
        let delegates = parse_delegate_count(words.next())?;
        Ok(SatelliteStep {
            min_attendees: from,
            delegates,
        })
    };
    let steps = repeated(lines, "satellite", parse_step, |step| step.min_attendees)?;
    if steps.first().is_none_or(|it| it.min_attendees.get() != 1) {
        return Err(LineError::new(first_line, "expected `satellite 1 …` first"));
    }
    let mut before = Delegates::ZERO;
    for (line, step) in (first_line..).zip(&steps) {
        if step.delegates < before {
            let what = "`satellite`: a larger site elects no fewer delegates than a smaller one";
            return Err(LineError::new(line, what));
        }
        before = step.delegates;
    }
    Ok(steps)
}

fn read_pools(lines: &mut Lines<'_>) -> Result<Vec<Pool>, LineError> {
    let parse_pool = |rest: &str| {
        let mut words = rest.splitn(4, ' ');
        let id = field(words.next(), "a pool's id", PoolId::parse)?;
        let what = "a number of state delegates";
        let worth = field(words.next(), what, Delegates::parse)?;
        let district = field(words.next(), "a district or `-`", parse_district)?;
        let name = field(words.next(), "a name", parse_name)?;
        Ok(Pool {
            id,
            worth,
            district,
            name,
        })
    };
    repeated(lines, "pool", parse_pool, |pool| pool.id.clone())
}

fn check_districts(
    first_line: u32,
    pools: &[Pool],
    national: &DelegateRule,
) -> Result<(), LineError> {
    for (line, pool) in (first_line..).zip(pools) {
        if let Some(district) = &pool.district
            && !national.districts.iter().any(|(id, _)| id == district)
        {
            let what =
                format!("`pool`: there is no `national district {district}` line for its district");
            return Err(LineError::new(line, what));
        }
    }
    Ok(())
}

fn read_group_lines(lines: &mut Lines<'_>) -> Result<Vec<Group>, LineError> {
    let first_line = lines.number();
    let parse_group = |rest: &str| {
        let mut words = rest.splitn(2, ' ');
        let id = field(words.next(), "a group's id", GroupId::parse)?;
        let name = field(words.next(), "a name", parse_name)?;
        Ok(Group { id, name })
    };
    let groups = repeated(lines, "group", parse_group, |group| group.id.clone())?;
    if groups.is_empty() {
        return Err(LineError::new(first_line, "expected 1 to 64 `group` lines"));
    }
    let mut names = BTreeSet::new();
    for (line, group) in (first_line..).zip(&groups) {
        if !names.insert(&group.name) {
            let what = format!("`group`: another one is called `{}` as well", group.name);
            return Err(LineError::new(line, what));
        }
    }
    Ok(groups)
}

fn read_districts(
    lines: &mut Lines<'_>,
    keyword: &str,
) -> Result<Vec<(DistrictId, Delegates)>, LineError> {
    let parse_row = |rest: &str| {
        let mut words = rest.splitn(2, ' ');
        let district = field(words.next(), "a district", DistrictId::parse)?;
        let delegates = field(words.next(), "a number of delegates", Delegates::parse)?;
        Ok((district, delegates))
    };
    repeated(lines, keyword, parse_row, |(district, _)| district.clone())
}

fn read_national(lines: &mut Lines<'_>) -> Result<Option<DelegateRule>, LineError> {
    let districts = read_districts(lines, "national district")?;
    if districts.is_empty() {
        return Ok(None);
    }
    let what = "a number of delegates";
    let at_least = |text: &str| RequiredShare::new(true, Share::parse(text)?, Base::Votes);
    Ok(Some(DelegateRule {
        districts,
        at_large: required(lines, "national at-large", what, Delegates::parse)?,
        party_leaders: required(lines, "national leaders", what, Delegates::parse)?,
        threshold: Some(required(lines, "national share", "a share", at_least)?),
        ..DelegateRule::default()
    }))
}

fn parse_delegate_count(text: Option<&str>) -> Result<Delegates, String> {
    field(text, "a number of delegates from 1 to 10000", |text| {
        Delegates::parse(text).filter(|count| (1..=MAX_DELEGATES).contains(&count.get()))
    })
}

/// A district, or `-` for none.
#[expect(
    clippy::option_option,
    reason = "the outer is whether it parsed, the inner is `-`"
)]
pub(crate) fn parse_district(text: &str) -> Option<Option<DistrictId>> {
    match text {
        "-" => Some(None),
        id => DistrictId::parse(id).ok().map(Some),
    }
}

impl Share {
    fn parse(text: &str) -> Option<Self> {
        let (numerator, denominator) = text.split_once('/')?;
        Self::new(parse_number(numerator)?, parse_number(denominator)?)
    }
}
