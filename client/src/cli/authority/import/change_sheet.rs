//! Applies the options about the sheet to the rules of a rehearsal. Its precincts and their sheets stay.

use caucus::{ElectionRules, Roster, SheetRules};
use import::candidates::{CandidateList, rules_of_contests, rules_of_one_contest};
use import::contest_file::ContestFile;
use import::election::{
    BallotOptions, Contest, ContestsBySheet, DelegateSettings, NightTemplate, WinningRule,
};

use super::{ImportOptions, PrecinctOptions, delegates, questions, winning_rule};
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult, Output, warn};

impl ImportOptions {
    /// Whether an option was given that changes the roster or the kind of night.
    pub(crate) fn changes_precincts(&self) -> bool {
        self.night.is_some()
            || self.precincts != PrecinctOptions::default()
            || self.ballot.has_canary_flag()
    }

    /// The earlier rules with the sheet that the options ask for. [`Self::apply_protections`] completes them.
    pub(crate) fn change_sheet(
        &self,
        old_rules: &ElectionRules,
        roster: &Roster,
        output: Output,
    ) -> CliResult<ElectionRules> {
        let (template, ballot) = NightTemplate::detect(old_rules).ok_or_else(|| {
            CliError::usage("options cannot change this sheet, because the import did not make it")
                .advise("leave them out, and edit rules.txt in the new folder before it is signed")
        })?;
        self.ballot.check_fits_template(template)?;
        let ballot = self.ballot.apply_to(ballot);
        let dialogue = self.dialogue(output);
        let keeps_contests = old_rules.has_contests() && !self.has_candidate_flags();
        let (rules, mut settings) = if self.contests.is_some() || keeps_contests {
            self.rules_for_contests(template, old_rules, &ballot, dialogue)?
        } else {
            self.rules_for_single_contest(template, old_rules, &ballot, dialogue)?
        };
        if old_rules.sheets().next().is_some() && !rules.has_contests() {
            return Err(list_required("the precincts have different sheets"));
        }
        let rules = self.partial.apply_or_inherit(rules, old_rules)?;
        self.delegates
            .read_parts_file(&rules, roster, &mut settings)?;
        let mut rules = delegates::apply(rules, roster, &settings, Some(old_rules))?;
        if let Some(telephone) = self.telephone.as_ref().or_else(|| old_rules.telephone()) {
            rules = rules.with_telephone(telephone.clone());
        }
        questions::show_ballot(output, &rules, roster);
        Ok(rules.with_first_results(old_rules.first_results_time().cloned()))
    }

    fn rules_for_single_contest(
        &self,
        template: NightTemplate,
        old_rules: &ElectionRules,
        ballot: &BallotOptions,
        dialogue: Dialogue,
    ) -> CliResult<(ElectionRules, Vec<DelegateSettings>)> {
        let list = if self.has_candidate_flags() {
            self.read_candidates(dialogue)?
        } else {
            let mut names = Contest::candidates_of(old_rules);
            names.extend(write_ins_name(old_rules, ballot));
            CandidateList::from_names(names)
        };
        let names = list.names;
        let old_method = old_rules.only_contest().map_or_default(|it| it.method());
        let old = WinningRule::of_method(old_method);
        let seats_doubt = list.seats_doubt.as_deref();
        let new = self.winning.merge(None, list.winning_rule, seats_doubt)?;
        let keeps_seats = new.seats.or(new.marks).is_none();
        let winning_rule = WinningRule {
            threshold: new.threshold.or(old.threshold),
            ..if keeps_seats { old } else { new }
        };
        let kinds = self
            .lines
            .choose(template, names.iter(), Some(old_rules), dialogue)?;
        let rules = rules_of_one_contest(template, &names, (ballot, &kinds), winning_rule, warn)?;
        Ok((rules, vec![self.delegates.flag_values().or(list.delegates)]))
    }

    fn rules_for_contests(
        &self,
        template: NightTemplate,
        old_rules: &ElectionRules,
        ballot: &BallotOptions,
        dialogue: Dialogue,
    ) -> CliResult<(ElectionRules, Vec<DelegateSettings>)> {
        if self.winning.flag_values() != WinningRule::default() {
            let what = "--seats, --marks and --needs are for an election with one contest";
            let advice = "write them into the table of contests, and give it with --contests";
            return Err(CliError::usage(what).advise(advice));
        }
        let (mut contests, mut sheets) = Contest::all_of(old_rules);
        for (contest, part) in contests.iter_mut().zip(old_rules.contests_in_order()) {
            contest.candidates.extend(write_ins_name(part, ballot));
        }
        if let Some(file) = &self.contests {
            let mut new_contests = ContestFile::read(file, None, warn)?.contests;
            for contest in &mut new_contests {
                let old_contest = contests.iter().find(|it| it.id == contest.id);
                if old_contest.is_none() && (!sheets.is_empty() || contest.is_limited_to_counties())
                {
                    let why = format!("it is not known which precincts have `{}`", contest.name);
                    return Err(list_required(&why));
                }
                contest.split_sheets = old_contest.map_or_default(|it| it.split_sheets.clone());
                let had_blank_line = old_contest.and_then(|it| it.has_blank_line);
                contest.has_blank_line = contest.has_blank_line.or(had_blank_line);
                let threshold = &mut contest.winning_rule.threshold;
                *threshold = threshold.or_else(|| old_contest?.winning_rule.threshold);
            }
            contests = new_contests;
            retain_contests(&mut sheets, &contests);
        }
        winning_rule::ask_thresholds(&mut contests, dialogue)?;
        let names = contests.iter().flat_map(|it| &it.candidates);
        let kinds = self
            .lines
            .choose(template, names, Some(old_rules), dialogue)?;
        let rules = rules_of_contests(template, &contests, &sheets, (ballot, &kinds), warn)?;
        Ok((rules, self.delegates_of(&contests)?))
    }

    /// What the table says about each contest's delegates. An option could not say which contest it means.
    pub(super) fn delegates_of(&self, contests: &[Contest]) -> CliResult<Vec<DelegateSettings>> {
        if self.delegates.flag_values() != DelegateSettings::default() {
            let what = "the options about delegates are for an election with one contest";
            let advice = "write them into the table of contests, as columns of the same names";
            return Err(CliError::usage(what).advise(advice));
        }
        let settings = contests.iter().map(|it| it.delegate_settings.clone());
        Ok(settings.collect())
    }
}

/// The name of a count's write-ins, such as `Scattering`, if the ballot keeps them.
fn write_ins_name(rules: &SheetRules, ballot: &BallotOptions) -> Option<String> {
    let line = rules.groups().iter().find(|it| it.id.is_write_ins())?;
    (ballot.has_write_ins && import::election::is_write_ins(&line.name)).then(|| line.name.clone())
}

fn retain_contests(sheets: &mut ContestsBySheet, contests: &[Contest]) {
    for contest_ids in sheets.values_mut() {
        let ids = contests.iter().map(|it| it.id);
        *contest_ids = ids.filter(|id| contest_ids.contains(id)).collect();
    }
}

fn list_required(why: &str) -> CliError {
    CliError::usage("this change needs the list of precincts")
        .why(why)
        .advise("give the list in place of the folder, and --keep-ids with the folder")
}
