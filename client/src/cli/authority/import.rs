//! `tally election import`: makes roster, rules and staff list from a party's list of precincts. The crate `import`
//! parses the list; this module handles files and questions.

mod ballot;
mod change_sheet;
mod delegates;
mod line_kinds;
mod partial_count;
mod precincts;
mod questions;
mod result;
mod winning_rule;

use std::path::{Path, PathBuf};

use caucus::{ElectionRules, Roster, Telephone};
use clap::Args;
use import::candidates::{self, CandidateList};
use import::contest_file::{self, ContestFile};
use import::election::{self, DelegateSettings, NightTemplate, RuleName, WinningRule};
use jiff::tz::TimeZone;
use setup::size;

use self::ballot::BallotArgs;
use self::delegates::DelegateOptions;
use self::line_kinds::LineOptions;
use self::partial_count::PartialOptions;
use self::precincts::PrecinctOptions;
pub(crate) use self::result::ImportResult;
use self::winning_rule::WinningOptions;
use super::embargo::{FirstResultsFlag, OpeningTime};
use super::safeguards::{ProtectionOptions, Protections};
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail as _, Output, args, file_io, warn};

/// The election has no name and no vouchers yet, so its size is checked with the defaults of `tally election new`.
const DEFAULT_NAME: &str = "caucus-desk";
const DEFAULT_VOUCHERS: u8 = 3;

/// Make the roster, rules and staff list from a party's list of precincts.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a workbook (.xlsx, .xls, .ods) or a CSV file, with a row for each precinct. Its columns may
have any names and order: the command guesses their meaning, shows the guess, and asks. --column
corrects it. Use one of these words for WHAT:

  name             the precinct's name
  id               its code, if it has one; without it ids are made from the names
  county           its county; without it there is one county
  voters           how many people may vote there, if that is known
  delegates        how many delegates it elects, where delegates are elected
  state-delegates  how many delegates its county sends to the state convention
  convention       how many delegates its county's convention has [default: those that its precincts elect]
  district         its congressional district
  contests         with --contests, the ids or names of its contests [default: all]

Use `--column voters=` if no column has it, `--column name=Ward+Precinct` for several, and
`--column 'name=column B'` for one without a name. Rows of totals, headings and notes are skipped and
listed. If names repeat, the command prints the options that read the list.

For several contests give --contests with a table that has a row for each candidate, in the order
of the paper. Its columns are `contest` (an id or a name), `name` (optional) and `candidate`. A
blank cell repeats the contest above it. For a question write `Yes/No` as the candidate. In place
of `contests`, LIST may have a column with a contest's name, and `x` or `yes` where it is asked,
or a column such as `House District`. The table's further columns are `district`, `county`,
`seats`, `vote for`, `needs` with `majority`, `two thirds` or `60% of ballots`, and `blank ballots`
with `yes` or `no`. The five options about national delegates are columns of the same names. If
only some voters of a precinct have a contest, write `part` in its column or `(part)` after its name.

The election gets an embargo, the safeguards, a test line and, where ballots are cast, lines for blank
ballots and write-ins. The options that begin with --no- leave them out. --yes answers every question
as Enter does. If the answer could change an outcome and the list does not give it, there is no default.

Examples:
  tally election import precincts.xlsx
  tally election import precincts.csv --contests contests.csv
  tally election import corrected.xlsx --keep-ids caucus --out corrected
  tally election import precincts.csv --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park' --yes
  tally election import precincts.csv --night iowa-2020 --candidates candidates.txt --column 'id=Precinct No.'")]
pub(crate) struct ImportPrecincts {
    /// The list of precincts.
    list: PathBuf,
    /// The folder to write to; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR", default_value = "caucus")]
    out: PathBuf,
    #[command(flatten)]
    options: ImportOptions,
}

// How a list of precincts becomes an election. A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(crate) struct ImportOptions {
    /// What the precincts report. The command asks if it is missing.
    #[arg(long, value_name = "KIND", value_parser = questions::template_parser())]
    night: Option<NightTemplate>,
    /// A candidate; repeat it for each. The command asks if there is none.
    #[arg(long = "candidate", value_name = "NAME")]
    candidates: Vec<String>,
    /// A file with the candidates: a name on each line, or a table with a column `candidate`.
    #[arg(
        long = "candidates",
        value_name = "FILE",
        conflicts_with = "candidates"
    )]
    candidates_file: Option<PathBuf>,
    /// A table of several contests, with the columns `contest`, `name` and `candidate`.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["candidates", "candidates_file"])]
    contests: Option<PathBuf>,
    /// The public telephone number of headquarters, which the pages show. The command asks if it is missing.
    #[arg(long, value_name = "NUMBER", value_parser = args::parse_telephone)]
    telephone: Option<Telephone>,
    #[command(flatten)]
    first_results: FirstResultsFlag,
    #[command(flatten)]
    pub(crate) protections: ProtectionOptions,
    #[command(flatten)]
    ballot: BallotArgs,
    #[command(flatten)]
    winning: WinningOptions,
    #[command(flatten)]
    delegates: DelegateOptions,
    #[command(flatten)]
    lines: LineOptions,
    #[command(flatten)]
    partial: PartialOptions,
    #[command(flatten)]
    precincts: PrecinctOptions,
    /// Take the default of every question, and accept the guessed columns.
    #[arg(long)]
    pub(crate) yes: bool,
}

impl ImportPrecincts {
    pub(crate) fn run(self, output: Output) -> CliResult {
        file_io::expect_empty(&self.out)?;
        let options = &self.options;
        let mut imported = options.read(&self.list, output)?;
        let opening = OpeningTime::new(None, TimeZone::system());
        imported.rules = options.apply_protections(imported.rules, None, &opening)?;
        opening.say_planned_release(output, &imported.rules);
        imported.write(&self.out)?;
        imported.print_result(output, &self.list, options.contests.as_deref(), &self.out)
    }
}

impl ImportOptions {
    pub(crate) fn dialogue(&self, output: Output) -> Dialogue {
        Dialogue::new(output, self.yes)
    }

    /// These options, with invented answers where they give none.
    pub(crate) fn with_sample_answers(&self) -> Self {
        let mut options = self.clone();
        options.yes = true;
        options.night.get_or_insert(NightTemplate::Vote);
        if !self.has_candidate_flags() && self.contests.is_none() {
            let names = ["Ana Ruiz", "Jo Park", "Sam Okafor"];
            options.candidates = names.map(str::to_owned).into();
        }
        if self.telephone.is_none() {
            options.telephone = Telephone::parse("515-555-0100");
        }
        options
    }

    fn has_candidate_flags(&self) -> bool {
        !self.candidates.is_empty() || self.candidates_file.is_some()
    }

    /// Refuses rules that lose a part of the earlier rule for delegates, unless an option has said so.
    pub(crate) fn check_keeps_delegates(
        &self,
        old_rules: &ElectionRules,
        rules: &ElectionRules,
    ) -> CliResult<()> {
        let old_contest = old_rules.only_contest();
        let old = old_contest.and_then(|it| it.delegate_rule_of_count());
        let Some((old, rules)) = old.zip(rules.only_contest()) else {
            return Ok(());
        };
        let flags = self.delegates.flag_values();
        let is_lost = rules.delegate_rule_of_count().map_or_else(
            || flags.allocation.is_none(),
            |new| {
                new.threshold.or(old.threshold) != new.threshold && flags.threshold.is_none()
                    || new.takes_all_share.or(old.takes_all_share) != new.takes_all_share
                        && flags.takes_all_threshold.is_none()
                    || new.rounding != old.rounding
                        && flags.rounding.is_none()
                        && flags.takes_all_threshold.is_none()
                    || flags.rule_name.is_none()
                        && (old.lowers_threshold && !new.lowers_threshold
                            || old.passes_on_withdrawn && !new.passes_on_withdrawn)
            },
        );
        if !is_lost || flags.rule_name == Some(RuleName::Democratic) {
            return Ok(());
        }
        Err(CliError::usage("the election would lose its delegates, or a part of their rule; nothing was changed")
            .why(format!("it has {}", old.in_words()))
            .advise("give the whole rule again; to drop a part, write `none`, as in --delegate-threshold none or --delegate-rule none"))
    }

    /// Whether no option but `--yes` was given.
    pub(crate) fn has_no_flags(&self) -> bool {
        !self.changes_sheet_or_precincts()
            && self.first_results == FirstResultsFlag::default()
            && self.protections == ProtectionOptions::default()
    }

    /// Whether an option was given that cannot be applied to a rule file.
    pub(crate) fn changes_sheet_or_precincts(&self) -> bool {
        let only_rule_options = Self {
            yes: self.yes,
            first_results: self.first_results.clone(),
            protections: self.protections,
            ..Self::default()
        };
        *self != only_rule_options
    }

    /// Reads the list and asks for what the options leave open. [`Self::apply_protections`] completes the rules. Writes no file.
    pub(crate) fn read(&self, file: &Path, output: Output) -> CliResult<ImportResult> {
        let mut options = self.clone();
        let has_one_contest =
            self.has_candidate_flags() || self.winning.flag_values() != WinningRule::default();
        let may_have_contests =
            !has_one_contest && self.contests.as_deref().is_none_or(|it| it == file);
        let mut contest_tab = None;
        if may_have_contests
            && let Some([precincts, contests]) = contest_file::find_list_tabs(file)
            && (self.contests.is_some()
                || self.dialogue(output).confirm(&format!(
                    "The sheet `{contests}` looks like a table of contests. Use it?"
                ))?)
        {
            let precincts = options.precincts.sheet.get_or_insert(precincts);
            output.say(&format!("the precincts are read from the sheet `{precincts}`, and the contests from `{contests}`"));
            options.contests = Some(file.to_owned());
            contest_tab = Some(contests);
        }
        options.read_with_tab(file, contest_tab.as_deref(), output)
    }

    /// `tab` is the workbook's tab with the contests.
    fn read_with_tab(
        &self,
        file: &Path,
        tab: Option<&str>,
        output: Output,
    ) -> CliResult<ImportResult> {
        let dialogue = self.dialogue(output);
        let template = self.choose_template(dialogue)?;
        self.ballot.check_fits_template(template)?;
        let contests = self.contests.as_deref();
        let contests = contests.map(|it| ContestFile::read(it, tab, warn));
        let contests = contests.transpose()?;
        let contests = contests.as_ref();
        let (parsed_list, roster, (mut contest_list, sheets)) =
            self.read_precincts(file, template, contests, output)?;
        let mut roster = self.checked_roster(roster, template)?;
        let (rules, mut settings) = match contests {
            Some(_) => {
                contest_file::warn_of_unassigned_districts(&contest_list, &sheets, warn);
                winning_rule::ask_thresholds(&mut contest_list, dialogue)?;
                let ballot = self.ballot.ask_ballot(template, dialogue)?;
                let names = contest_list.iter().flat_map(|it| &it.candidates);
                let kinds = self.lines.choose(template, names, None, dialogue)?;
                let lines = (&ballot, &kinds);
                let rules =
                    candidates::rules_of_contests(template, &contest_list, &sheets, lines, warn)?;
                (rules, self.delegates_of(&contest_list)?)
            }
            None => self.single_contest_rules(template, dialogue)?,
        };
        let rules = self
            .partial
            .apply_or_ask(rules, template, &settings, dialogue)?;
        self.delegates
            .read_parts_file(&rules, &roster, &mut settings)?;
        delegates::ask(&rules, &roster, &mut settings, dialogue, output)?;
        let rules = delegates::apply(rules, &roster, &settings, None)?;
        delegates::check_district_cells(&rules, &parsed_list)?;
        let rules = self.with_telephone(rules, dialogue)?;
        if rules.has_contests() {
            roster = election::with_canary_sheet(&roster, &rules)
                .map_err(|why| CliError::usage("cannot add the canary").why(why))?;
        }
        questions::show_ballot(output, &rules, &roster);
        let imported = ImportResult {
            template,
            parsed_list,
            roster,
            rules,
        };
        imported.say_county_map_status(output);
        Ok(imported)
    }

    /// The roster with the test line, if it gets one. Refuses one that is too long.
    fn checked_roster(&self, mut roster: Roster, template: NightTemplate) -> CliResult<Roster> {
        if self.ballot.has_canary() {
            let failure = CliError::usage("cannot add the canary").advise("give --no-canary");
            roster = election::with_canary(&roster, template).map_err(|why| failure.why(why))?;
        }
        size::check_roster_size(&roster, DEFAULT_NAME, DEFAULT_VOUCHERS)
            .or_fail(Exit::Usage, "the list is too long for one election")?;
        Ok(roster)
    }

    /// Whether the options or the table of contests say that delegates go by district. A table of parts may.
    fn needs_districts(&self, contests: Option<&ContestFile<'_>>) -> bool {
        let flags = self.delegates.flag_values();
        let in_table = contests.iter().flat_map(|it| &it.contests);
        let settings = in_table.map(|it| &it.delegate_settings).chain([&flags]);
        let mut allocations = settings.filter_map(|it| it.allocation.as_ref());
        allocations.any(|it| it.to_lowercase().contains("district"))
            || self.delegates.parts_file().is_some()
    }

    fn choose_template(&self, dialogue: Dialogue) -> CliResult<NightTemplate> {
        match (self.night, &self.contests) {
            (Some(template), Some(_)) if template.elects_delegates() => {
                let kind = template.as_str();
                let what = format!(
                    "a night of the kind `{kind}` elects delegates, and cannot have several contests"
                );
                Err(CliError::usage(what).advise(
                    "give --night vote to count votes, or hold the caucus as an election of its own with --candidates",
                ))
            }
            (Some(template), _) => Ok(template),
            (None, Some(_)) => questions::ask_template_of_contests(dialogue),
            (None, None) => questions::ask_template(dialogue),
        }
    }

    fn single_contest_rules(
        &self,
        template: NightTemplate,
        dialogue: Dialogue,
    ) -> CliResult<(ElectionRules, Vec<DelegateSettings>)> {
        let list = self.read_candidates(dialogue)?;
        let names = list.names;
        // A caucus has its own rule, and its list may have any column `delegates`.
        let listed_delegates = (!template.elects_delegates()).then_some(list.delegates);
        let flags = self.delegates.flag_values();
        let delegates = flags.or(listed_delegates.unwrap_or_default());
        let ballot = self.ballot.ask_ballot(template, dialogue)?;
        let kinds = self.lines.choose(template, names.iter(), None, dialogue)?;
        let is_question = election::is_question(&names) && !template.elects_delegates();
        // The text of a question may speak of seats, and a caucus has none.
        let title = ballot.title.as_deref();
        let title = title.filter(|_| !is_question && !template.elects_delegates());
        let doubt = list.seats_doubt.as_deref();
        let mut winning_rule = self.winning.merge(title, list.winning_rule, doubt)?;
        if is_question {
            let name = ballot.title.as_deref().unwrap_or("Yes or no");
            let by_name = WinningRule::of_name(name);
            winning_rule.threshold = winning_rule.threshold.or(by_name.threshold);
            winning_rule::ask_threshold(&mut winning_rule, name, dialogue)?;
        }
        let lines = (&ballot, &kinds);
        let rules = candidates::rules_of_one_contest(template, &names, lines, winning_rule, warn)?;
        Ok((rules, vec![delegates]))
    }

    fn read_candidates(&self, dialogue: Dialogue) -> CliResult<CandidateList> {
        let mut list = match &self.candidates_file {
            Some(file) => candidates::read(file, &file_io::read(file)?, warn)?,
            None if self.candidates.is_empty() => {
                CandidateList::from_names(questions::ask_candidates(dialogue)?)
            }
            None => CandidateList::from_names(self.candidates.clone()),
        };
        list.names = candidates::clean_names(&list.names)?;
        Ok(list)
    }

    fn with_telephone(&self, rules: ElectionRules, dialogue: Dialogue) -> CliResult<ElectionRules> {
        let telephone = match &self.telephone {
            None => questions::ask_telephone(dialogue)?,
            telephone => telephone.clone(),
        };
        Ok(match telephone {
            Some(telephone) => rules.with_telephone(telephone),
            None => rules,
        })
    }

    /// The rules with their protections and the time for the first results. Where no option decides, the choices in
    /// the rules of the `last_run` stay, or else those of `--keep-ids`.
    pub(crate) fn apply_protections(
        &self,
        rules: ElectionRules,
        last_run: Option<&ElectionRules>,
        opening: &OpeningTime,
    ) -> CliResult<ElectionRules> {
        let keep_ids_rules = self.precincts.rules_of_kept_ids();
        let earlier = last_run.or(keep_ids_rules.as_ref());
        let time = earlier.and_then(ElectionRules::first_results_time);
        let time = time.or_else(|| rules.first_results_time()).cloned();
        let protections = earlier.map_or(Protections::ALL, Protections::of);
        let rules = self.protections.override_choices(protections).apply(rules);
        self.first_results
            .apply(rules.with_first_results(time), opening)
    }
}
