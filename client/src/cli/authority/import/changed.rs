//! Applies the options about the sheet to the rules of a rehearsal. Its precincts and their sheets stay.

use caucus::{Roster, Rules};
use lists::candidates::{CandidateList, rules_of_contests, rules_of_count};
use lists::contest_file::ContestFile;
use lists::import::{Ballot, Contest, DelegateSettings, Night, Sheets, Winning};

use super::{ListOptions, PrecinctOptions, delegates, questions, safeguards, winning};
use crate::cli::shared::{Exit, Failure, Outcome, Output, warn};

impl ListOptions {
    /// Whether an option was given that changes the roster or the kind of night.
    pub(crate) fn changes_precincts(&self) -> bool {
        self.night.is_some()
            || self.precincts != PrecinctOptions::default()
            || self.ballot.names_canary()
    }

    /// The earlier rules with the sheet that the options ask for.
    pub(crate) fn change_sheet(
        &self,
        earlier: &Rules,
        roster: &Roster,
        output: Output,
    ) -> Outcome<Rules> {
        let (night, ballot) = Night::of(earlier).ok_or_else(|| {
            Failure::new(
                Exit::Usage,
                "options cannot change this sheet, because the import did not make it",
            )
            .now("leave them out, and edit rules.txt in the new folder before it is signed")
        })?;
        self.ballot.check(night)?;
        let ballot = self.ballot.changed(ballot);
        let has_one = !self.candidates.is_empty() || self.candidates_file.is_some();
        let (rules, settings) = if self.contests.is_some() || earlier.has_contests() && !has_one {
            self.changed_contests(night, earlier, &ballot, output)?
        } else {
            self.changed_count(night, earlier, &ballot, output)?
        };
        if earlier.sheets().next().is_some() && !rules.has_contests() {
            return Err(needs_list("the precincts have different sheets"));
        }
        let rules = self.partial.changed(rules, earlier)?;
        let rules = delegates::apply(rules, roster, &settings, Some(earlier))?;
        let mut rules = safeguards::set(rules, earlier.has_safeguards());
        if let Some(telephone) = self.telephone.as_ref().or_else(|| earlier.telephone()) {
            rules = rules.with_telephone(telephone.clone());
        }
        if let Some(time) = earlier.first_results() {
            rules = rules.with_first_results(time.clone());
        }
        let embargoed = earlier.embargo().and_then(|_| rules.clone().with_embargo());
        let rules = embargoed.unwrap_or(rules);
        questions::ballot(output, &rules, roster, true);
        Ok(rules)
    }

    fn changed_count(
        &self,
        night: Night,
        earlier: &Rules,
        ballot: &Ballot,
        output: Output,
    ) -> Outcome<(Rules, Vec<DelegateSettings>)> {
        let CandidateList {
            names,
            winning: listed,
            delegates,
        } = if self.candidates.is_empty() && self.candidates_file.is_none() {
            CandidateList::of(Contest::candidates_of(earlier))
        } else {
            self.candidates(output)?
        };
        let (before, now) = (
            Winning::of_method(earlier.method()),
            self.winning.with(None, listed)?,
        );
        let keeps_seats = now.seats.or(now.marks).is_none();
        let winning = Winning {
            needs: now.needs.or(before.needs),
            ..if keeps_seats { before } else { now }
        };
        let rules = rules_of_count(night, &names, ballot, winning, warn)?;
        Ok((rules, vec![self.delegates.given().or(delegates)]))
    }

    fn changed_contests(
        &self,
        night: Night,
        earlier: &Rules,
        ballot: &Ballot,
        output: Output,
    ) -> Outcome<(Rules, Vec<DelegateSettings>)> {
        if self.winning.given() != Winning::default() {
            return Err(Failure::new(
                Exit::Usage,
                "--seats, --marks and --needs are for an election with one contest",
            )
            .now("write them into the table of contests, and give it with --contests"));
        }
        let (mut contests, mut sheets) = Contest::all_of(earlier);
        if let Some(file) = &self.contests {
            let mut changed = ContestFile::read(file, None, warn)?.contests;
            for contest in &mut changed {
                let known = contests.iter().find(|it| it.id == contest.id);
                if known.is_none() && (!sheets.is_empty() || contest.is_local()) {
                    return Err(needs_list(&format!(
                        "it is not known which precincts have `{}`",
                        contest.name
                    )));
                }
                contest.split_on = known.map(|it| it.split_on.clone()).unwrap_or_default();
                contest.has_blank = contest.has_blank.or_else(|| known?.has_blank);
                contest.winning.needs = contest.winning.needs.or_else(|| known?.winning.needs);
            }
            contests = changed;
            keep_only(&mut sheets, &contests);
        }
        self.complete_questions(&mut contests, output)?;
        let rules = rules_of_contests(night, &contests, &sheets, ballot, warn)?;
        Ok((rules, self.delegates_of(&contests)?))
    }

    /// What the table says about each contest's delegates. An option could not say which contest it means.
    pub(super) fn delegates_of(&self, contests: &[Contest]) -> Outcome<Vec<DelegateSettings>> {
        if self.delegates.given() != DelegateSettings::default() {
            let failure = Failure::new(
                Exit::Usage,
                "the options about delegates are for an election with one contest",
            );
            return Err(
                failure.now("write them into the table of contests, as columns of the same names")
            );
        }
        Ok(contests.iter().map(|it| it.delegates.clone()).collect())
    }

    /// Asks for the thresholds that the table lacks.
    pub(super) fn complete_questions(
        &self,
        contests: &mut [Contest],
        output: Output,
    ) -> Outcome<()> {
        let remedy = "add a column `needs` with `majority` or `two thirds`, or with `none` if it is only a poll";
        let mut questions = contests.iter_mut().filter(|it| it.is_question());
        questions.try_for_each(|it| {
            winning::complete(
                &mut it.winning,
                &it.name,
                (!self.yes).then_some(output),
                remedy,
            )
        })
    }
}

/// Leaves these contests on the sheets, in their order.
fn keep_only(sheets: &mut Sheets, contests: &[Contest]) {
    for asked in sheets.values_mut() {
        let kept = contests
            .iter()
            .map(|it| it.id)
            .filter(|id| asked.contains(id));
        *asked = kept.collect();
    }
}

fn needs_list(why: &str) -> Failure {
    Failure::new(Exit::Usage, "this change needs the list of precincts")
        .why(why)
        .now("give the list in place of the folder, and --keep-ids with the folder")
}
