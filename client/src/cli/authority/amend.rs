//! `tally election amend`: corrects names, the title or the telephone number, adds a candidate, or moves a precinct.
//! It also records the party's rulings, which are leaves of their own kind.

mod ruling;

use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::Path;

use caucus::{
    ContestId, ContestRules, DistrictId, Edit, EditSubject, ElectionRules, Group, GroupId, Roster,
    SheetRules, Telephone, UnitId,
};
use clap::{ArgGroup, Args};
use files::text;
use receipt::leaf::Amend;
use receipt::{Election, Leaf};

use crate::cli::shared::contests::headings;
use crate::cli::shared::{
    ActArgs, CliError, CliResult, Exit, Joined, OrFail, ReasonFlag, RulingReaderFlag,
    SigningSession, args, names,
};

/// The options that make an amendment.
const EDIT_OPTIONS: [&str; 8] = [
    "rename_candidate",
    "rename_contest",
    "rename_precinct",
    "move_precinct",
    "rename_county",
    "add_candidate",
    "title",
    "telephone",
];

/// Correct a name, the title, the telephone number or a district, add a candidate, or record a ruling.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("edits").required(true).multiple(true)))]
#[command(after_help = "\
As many keys of the authority sign as for the manifest. The cluster must be running. Cards,
fingerprint and signed successors stay valid, and the results page lists every change.

Names can be corrected at any time. OLD is an id or the current name. No candidate can get a name
that another has or had. A candidate can be added only while no precinct has a report; the canary
and voided reports do not count. `tally roster` adds precincts and withdraws candidates.
If the election has several contests, --contest says in which one a candidate is added or renamed.

After the close, --ruling records how the party has settled a tie or an open delegate. A ruling cannot
be replaced. It has no effect while corrected figures raise another question.

Examples:
  tally election amend --rename-candidate 'Ana Pena=Ana Peña' --reason misspelt --key A1.key --key A2.key
  tally election amend --add-candidate 'Bo Best' --reason 'filed late' --key A1.key --sign-only add.note
  tally sign add.note --key A2.key
  tally election amend --ruling 'Bo Best' --part 'district 3' --reason 'coin toss' --key A1.key --key A2.key")]
pub(crate) struct AmendElection {
    /// Correct a candidate's name. Repeat it for each.
    #[arg(long, value_name = "OLD=NEW", value_parser = parse_renaming, group = "edits")]
    rename_candidate: Vec<Renaming>,
    /// Correct a contest's name. Repeat it for each.
    #[arg(long, value_name = "OLD=NEW", value_parser = parse_renaming, group = "edits")]
    rename_contest: Vec<Renaming>,
    /// Correct a precinct's name. Repeat it for each.
    #[arg(long, value_name = "OLD=NEW", value_parser = parse_renaming, group = "edits")]
    rename_precinct: Vec<Renaming>,
    /// Move a precinct that has no report to another district. Repeat it for each.
    #[arg(long, value_name = "PRECINCT=DISTRICT", value_parser = parse_renaming, group = "edits")]
    move_precinct: Vec<Renaming>,
    /// Correct a county's name. Repeat it for each.
    #[arg(long, value_name = "OLD=NEW", value_parser = parse_renaming, group = "edits")]
    rename_county: Vec<Renaming>,
    /// Add a candidate. The id is made from the name, unless you give ID=NAME. Repeat it for each.
    #[arg(long, value_name = "NAME", group = "edits")]
    add_candidate: Vec<String>,
    /// Give a tied seat or open delegates to this candidate: one, or NUMBER. Repeat it for each.
    #[arg(long, value_name = "NAME[=NUMBER]", value_parser = ruling::parse_share, group = "edits", conflicts_with_all = EDIT_OPTIONS)]
    ruling: Vec<(String, u64)>,
    /// What the ruling is about, if several questions are open: `district 3`, `at large`, `party leaders` or `seats`.
    #[arg(long, value_name = "PART", conflicts_with_all = EDIT_OPTIONS)]
    part: Option<String>,
    /// The contest of the candidates or of the ruling, by its id or name.
    #[arg(long, value_name = "ID")]
    contest: Option<String>,
    /// The election's new title.
    #[arg(long, value_name = "TEXT", group = "edits")]
    title: Option<String>,
    /// The new telephone number of headquarters.
    #[arg(long, value_name = "NUMBER", value_parser = args::parse_telephone, group = "edits")]
    telephone: Option<Telephone>,
    #[command(flatten)]
    why: ReasonFlag,
    #[command(flatten)]
    reader: RulingReaderFlag,
}

#[derive(Debug, Clone)]
struct Renaming {
    old: String,
    new: String,
}

impl ActArgs for AmendElection {
    const READS_FIGURES: bool = false;

    fn read_key(&self) -> Option<&Path> {
        let file = self.reader.read_key.as_deref();
        file.filter(|_| !self.ruling.is_empty())
    }

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        if !self.ruling.is_empty() {
            return ruling::make_leaf(self, session).await;
        }
        let mut edits = self.edits(session.rules(), session.roster())?;
        for Renaming { old, new } in &self.rename_precinct {
            let id = find_precinct(session, old).await?;
            edits.push(new_edit(EditSubject::Unit(id), new)?);
        }
        for Renaming { old, new } in &self.move_precinct {
            let district = find_district(session.roster(), new)?;
            let id = find_precinct(session, old).await?;
            edits.push(Edit::to_district(id, &district));
        }
        edits.sort_by_key(|edit| edit.subject().sort_key());
        check_fits_leaf(&edits)?;
        check_applicable(&edits, &session.election)?;
        Ok(Leaf::Amend(Amend {
            header: session.new_header(),
            edits,
            reason: self.why.reason,
        }))
    }
}

impl AmendElection {
    /// The edits for which the bundle has all ids.
    fn edits(&self, rules: &ElectionRules, roster: &Roster) -> CliResult<Vec<Edit>> {
        let mut edits = Vec::new();
        let contest = self.contest.as_deref().map(|it| find_contest(rules, it));
        let contest = contest.transpose()?;
        for Renaming { old, new } in &self.rename_candidate {
            let id = find_candidate(rules, contest, old)?;
            let name = without_contest(rules, &id, new);
            edits.push(new_edit(EditSubject::Group(id), name)?);
        }
        for Renaming { old, new } in &self.rename_contest {
            let id = find_contest(rules, old)?.row_id();
            edits.push(new_edit(EditSubject::Group(id), new)?);
        }
        for Renaming { old, new } in &self.rename_county {
            let choices = roster.counties().map(|it| (&it.id, &it.name));
            let id = find_id("county", old, choices, IDS_ADVICE)?;
            if roster.counties().any(|it| it.id != id && it.name == *new) {
                let what = format!("another county has the name `{new}`");
                return Err(CliError::usage(what));
            }
            for section in roster.sections_of(&id) {
                edits.push(new_edit(EditSubject::County(section.id.clone()), new)?);
            }
        }
        edits.extend(self.additions(rules, contest)?);
        if let Some(title) = &self.title {
            edits.push(new_edit(EditSubject::Title, title)?);
        }
        if let Some(number) = &self.telephone {
            edits.extend(Edit::new(EditSubject::Telephone, number.as_str()));
        }
        Ok(edits)
    }

    fn additions(&self, rules: &ElectionRules, contest: Option<ContestId>) -> CliResult<Vec<Edit>> {
        let contest_rules = contest.and_then(|id| rules.contest_rules(id));
        let contest_rules: &SheetRules = contest_rules.map_or(rules, |it| it);
        let mut groups = contest_rules.groups().to_vec();
        let mut edits = Vec::new();
        for input in &self.add_candidate {
            if contest_rules.has_contests() {
                let what = format!("the contest of `{input}` was not given");
                let advice = format!("give --contest with one of {}", contest_ids(rules));
                return Err(CliError::usage(what).advise(advice));
            }
            let mut group = new_group(input, &groups)?;
            if let Some(contest) = contest {
                let local_id = contest_rules.group_in_contest(&group.id);
                group.id = import::election::truncated_id(contest, &local_id.unwrap_or(group.id));
            }
            let qualified_id = contest_rules.group_in_report(&group.id);
            edits.push(new_edit(EditSubject::NewGroup(qualified_id), &group.name)?);
            groups.push(group);
        }
        Ok(edits)
    }
}

fn find_contest(rules: &ElectionRules, input: &str) -> CliResult<ContestId> {
    if !rules.has_contests() {
        return Err(CliError::usage("this election has one list of candidates")
            .advise("leave out --contest and --rename-contest; --title changes the title"));
    }
    let choices = headings(rules).map(|it| (&it.id, &it.name));
    find_id("contest", input, choices, IDS_ADVICE)
        .map_err(|failure| failure.advise(format!("choose one of {}", contest_ids(rules))))
}

fn contest_ids(rules: &ElectionRules) -> String {
    headings(rules).map(|it| it.id.as_str()).joined(", ")
}

/// Finds a candidate by id or name, each with or without the contest in front.
pub(crate) fn find_candidate(
    rules: &ElectionRules,
    contest: Option<ContestId>,
    input: &str,
) -> CliResult<GroupId> {
    let is_selected = |contest_rules: &&ContestRules| {
        contest.is_none() || contest_rules.contest_heading().map(|it| it.id) == contest
    };
    let mut choices = Vec::new();
    let mut full_names = Vec::new();
    for contest_rules in rules.contests_in_order().filter(is_selected) {
        for group in contest_rules.groups() {
            let qualified_id = contest_rules.group_in_report(&group.id);
            let full_name = &rules.group(&qualified_id).unwrap_or(group).name;
            // `find` sees one name of each candidate: the one that the person may have meant.
            let name = if group.id.as_str() == input && rules.has_contests() {
                input
            } else if text::words(full_name) == text::words(input) {
                full_name
            } else {
                &group.name
            };
            choices.push((qualified_id, name.to_owned()));
            full_names.push(format!("`{full_name}`"));
        }
    }
    let choices = choices.iter().map(|(id, name)| (id, name));
    let advice = format!("choose one of {}", full_names.join(", "));
    find_id("candidate", input, choices, &advice)
}

/// `Ash` for `Governor: Ash`, which is how `tally election show` lists a candidate.
fn without_contest<'n>(rules: &ElectionRules, id: &GroupId, name: &'n str) -> &'n str {
    rules
        .contests_in_order()
        .find(|it| it.group_in_contest(id).is_some())
        .and_then(|it| it.contest_heading())
        .and_then(|contest| name.trim().strip_prefix(&contest.name)?.strip_prefix(':'))
        .unwrap_or(name)
}

/// An edit with a name as a person has typed it.
fn new_edit(subject: EditSubject, input: &str) -> CliResult<Edit> {
    let name = text::normalize_name(input);
    let failure = CliError::usage(format!("{subject} cannot be `{name}`"));
    let fault = if matches!(subject, EditSubject::Unit(_) | EditSubject::Title) {
        names::card_name_fault(&name)
    } else {
        names::find_fault(&name)
    };
    match fault {
        Some(fault) => Err(failure.why(fault)),
        None => Edit::new(subject, &name)
            .ok_or_else(|| failure.advise("write 1 to 120 visible characters")),
    }
}

const IDS_ADVICE: &str = "`tally election show --units` lists the ids";

/// Finds an id by itself, or by its name in any case and with or without accents.
fn find_id<'k, I: Clone + Display + 'k>(
    what: &str,
    input: &str,
    choices: impl Iterator<Item = (&'k I, &'k String)>,
    advice_if_unknown: &str,
) -> CliResult<I> {
    let words = text::words(input);
    let mut matches = Vec::new();
    for (id, name) in choices {
        if id.to_string() == input {
            return Ok(id.clone());
        }
        if text::words(name) == words {
            matches.push(id.clone());
        }
    }
    match matches.as_slice() {
        [single_id] => Ok(single_id.clone()),
        [] => {
            Err(CliError::usage(format!("there is no {what} `{input}`")).advise(advice_if_unknown))
        }
        several => {
            let advice = format!("give one of these ids: {}", several.iter().joined(", "));
            Err(CliError::usage(format!("more than one {what} is called `{input}`")).advise(advice))
        }
    }
}

/// Finds a precinct. Only the nodes know those that registrars have added.
async fn find_precinct(session: &SigningSession, input: &str) -> CliResult<UnitId> {
    let choices = session.roster().units().map(|it| (&it.id, &it.name));
    let lookup = find_id("precinct", input, choices, IDS_ADVICE);
    match UnitId::parse(input) {
        Ok(id) if lookup.is_err() && session.current_unit(&id).await.is_some() => Ok(id),
        Ok(_) | Err(_) => lookup,
    }
}

fn find_district(roster: &Roster, input: &str) -> CliResult<DistrictId> {
    let districts = roster.sections().filter_map(|it| it.district.as_ref());
    let districts = Vec::from_iter(districts.collect::<BTreeSet<_>>());
    let word = input.split_whitespace().next_back().unwrap_or_default();
    let ids: Vec<&str> = districts.iter().map(|it| it.as_str()).collect();
    let found = DistrictId::find(word, &districts).cloned();
    found.ok_or_else(|| CliError::unknown_name("district", &input, ids.iter()))
}

/// A candidate with the given id, or with the one that an import would make.
fn new_group(input: &str, groups: &[Group]) -> CliResult<Group> {
    let (id, name) = match input.split_once('=') {
        Some((id, name)) => (GroupId::parse(id.trim()).ok(), name),
        None => (import::election::new_candidate_id(input, groups), input),
    };
    let name = name.to_owned();
    id.map(|id| Group { id, name }).ok_or_else(|| {
        CliError::usage(format!("no id can be made for `{input}`")).advise(
            "give ID=NAME, with an id of at most 32 letters from a to z, digits and hyphens",
        )
    })
}

fn check_fits_leaf(edits: &[Edit]) -> CliResult<()> {
    if edits.len() > Amend::MAX_EDITS {
        let what = format!("an amendment has at most {} changes", Amend::MAX_EDITS);
        return Err(CliError::usage(what).advise("make the others with a second command"));
    }
    let subjects = edits.iter().map(|edit| edit.subject().sort_key());
    let mut pairs = subjects.clone().zip(subjects.skip(1));
    if let Some((duplicate, _)) = pairs.find(|(subject, next)| subject == next) {
        let what = format!("{duplicate} is given twice");
        return Err(CliError::usage(what).advise("give it once"));
    }
    Ok(())
}

/// Refuses edits that the bundle shows to be impossible. Unlike the nodes, it ignores accents when it compares names.
fn check_applicable(edits: &[Edit], election: &Election) -> CliResult<()> {
    let refusal = |why: String| {
        CliError::usage("this change is not possible")
            .why(why)
            .advise("`tally election show` lists the candidates and all earlier changes")
    };
    let latest = election.latest_version();
    let mut rules = latest.rules().clone();
    let mut roster = latest.roster().clone();
    let mut past_edits = election.edits().to_vec();
    for edit in edits {
        if let Some(owner) = edit.group_with_same_name(&rules, &past_edits, text::words) {
            let name = edit.text();
            let kind = rules.group(owner).map_or("contest", |_| "candidate");
            let why = format!("`{name}` is or was the name of {kind} `{owner}`");
            return Err(refusal(why));
        }
        if !matches!(edit.subject().sort_key(), EditSubject::Unit(id) if roster.unit(&id).is_none())
        {
            let applied = edit.apply(&mut rules, &mut roster, &past_edits);
            past_edits.push(applied.map_err(refusal)?);
        }
    }
    setup::size::check_size(&rules).or_fail(Exit::Usage, "a report has no room for more candidates")
}

fn parse_renaming(text: &str) -> Result<Renaming, &'static str> {
    let advice = "give the id or the current name, `=`, and the new name";
    let (old, new) = text.split_once('=').ok_or(advice)?;
    Ok(Renaming {
        old: old.trim().to_owned(),
        new: new.to_owned(),
    })
}
