//! The warnings about work that is unfinished when publishers release, close or certify.

use std::collections::BTreeSet;

use caucus::{FindingCode, Ranking, Standing, UnitId, list_in_words};
use headquarters::{Headquarters, ItemKind, OpenItem};
use ledger::{Fault, Tables, View};
use proto::v1::Warning;
use proto::warning::Code;
use receipt::Leaf;
use receipt::leaf::Scope;
use results::canvass::PaperStates;
use results::{ElectionResult, Visibility};

use super::warnings::{WarningList, warning};
use super::{certified_totals, scope_name, to_u64};

const MAX_NAMED: usize = 10;

impl<T: Tables> WarningList<'_, T> {
    pub(super) fn check_open_work(&mut self) -> Result<(), Fault> {
        let night_state = self.before;
        let closes = matches!(self.leaf, Leaf::Close(_));
        let is_certification = certified_totals(self.leaf).is_some();
        if is_certification {
            self.check_certified_figures()?;
            self.check_contrary_records()?;
        }
        if is_certification || !night_state.closed && (closes || self.ends_embargo()) {
            let risk = match (is_certification, closes) {
                (true, _) => "the certified results lack them",
                (false, true) => {
                    "the night cannot be opened again, and their reports will be marked as late"
                }
                (false, false) => "their rooms may still be voting",
            };
            let missing = night_state.units.saturating_sub(night_state.reported);
            let units = night_state.units;
            let text = format!("{missing} of {units} precincts have not reported; {risk}");
            self.add_count(Code::Unreported, missing, text);
        }
        if closes {
            self.check_open_outcomes()?;
            self.check_late_reports()?;
            self.check_merges()?;
            self.check_headquarters()?;
        } else if self.ends_embargo() {
            self.add_review_warning(night_state.under_review);
        }
        let early_reports = self.effect.early.iter();
        let names = early_reports.map(|it| format!("{} ({})", it.name, it.unit));
        let text = "these reports came before the election opened, and they count";
        self.add_counted_list(Code::EarlyReports, names.collect(), text);
        self.check_trials()
    }

    /// Offers publishers to open the night if trials arrive, and says what opening it does.
    fn check_trials(&mut self) -> Result<(), Fault> {
        let view = View::new(self.tables);
        let names_at = |time| {
            let units = view.units_with_recent_trials(time)?.into_iter();
            Ok::<Vec<_>, Fault>(units.map(|unit| unit.name).collect())
        };
        if let Leaf::Publish(_) | Leaf::Close(_) = self.leaf {
            let text = "the night is not open, so what these precincts sent in the last twelve hours does not count";
            self.add_counted_list(Code::Trials, names_at(self.node_facts.now)?, text);
        } else if let Leaf::Hold(hold) = self.leaf
            && view.is_night_opened_by(hold)?
        {
            let names = names_at(hold.header.time)?;
            let text =
                "this opens the night before its date, for good: every report counts from now on";
            if names.is_empty() {
                self.add(Code::OpensNight, text);
            }
            let text = format!("{text}, and so do the trials of");
            self.add_counted_list(Code::OpensNight, names, &text);
        }
        Ok(())
    }

    fn check_certified_figures(&mut self) -> Result<(), Fault> {
        let mut doubtful_units = BTreeSet::new();
        let mut messages = Vec::new();
        let result = ElectionResult::read(&self.view(), Visibility::Everything)?;
        for contest in result.iter().flat_map(ElectionResult::contests) {
            let units = contest
                .ranking()
                .into_iter()
                .flat_map(Ranking::doubtful_units);
            let names: Vec<String> = units.map(|unit| unit.name.clone()).collect();
            if !names.is_empty() {
                let heading = contest.rules.contest_heading();
                let suffix = heading.map_or_default(|it| format!(" of `{}`", it.name));
                let list = list_in_words(&names, "and");
                messages.push(format!(
                    "the statement will name no leader{suffix}, because the figures of {list} cannot be right"
                ));
            }
            doubtful_units.extend(names);
        }
        if !doubtful_units.is_empty() {
            let names = Vec::from_iter(doubtful_units);
            self.add_names(Code::NoLeader, names, messages.join("; "));
        }
        let mut papers = PaperStates::default();
        papers.update(&self.view())?;
        if let Some(paper) = papers.counts() {
            let unchecked_count = paper.units.saturating_sub(paper.checked);
            let text =
                format!("precincts that do not agree with their paper yet: {unchecked_count}");
            self.add_count(Code::PaperUnchecked, unchecked_count, text);
        } else {
            let text = "no paper sheet has been typed to check the reports";
            self.add(Code::NoPaper, text);
        }
        let withheld = self.before.reported.saturating_sub(self.before.published);
        let text = format!("precincts that are certified without being published: {withheld}");
        self.add_count(Code::Withheld, withheld, text);
        Ok(())
    }

    fn check_open_outcomes(&mut self) -> Result<(), Fault> {
        let result = ElectionResult::read(&self.view(), Visibility::Everything)?;
        let contests = result.iter().flat_map(ElectionResult::contests);
        let contests =
            contests.filter(|it| it.announcement.as_ref().is_some_and(|it| it.can_change));
        let names = contests.map(|it| it.name().to_owned());
        let text = "precincts that are missing or open can still change the outcome of";
        self.add_counted_list(Code::OutcomesOpen, names.collect(), text);
        Ok(())
    }

    fn check_contrary_records(&mut self) -> Result<(), Fault> {
        let records = self.view().contrary_records()?.into_iter();
        let open_disputes = records.filter(|it| it.settled_by.is_none());
        let names =
            open_disputes.map(|it| format!("{} ({}, entry {})", it.unit.name, it.kind, it.leaf));
        let text = "these signed records differ from the figures that count, and are not settled";
        self.add_counted_list(Code::ContraryRecords, names.collect(), text);
        Ok(())
    }

    fn check_late_reports(&mut self) -> Result<(), Fault> {
        let Some(roster) = self.view().shared_roster()? else {
            return Ok(());
        };
        let late_units = self.view().late_units()?;
        let units = late_units.iter().filter_map(|id| roster.unit(id));
        let units = units.filter(|unit| !roster.is_test_line(unit));
        let names = units.map(|unit| unit.name.clone()).collect();
        let text = "the figures that count for these precincts came or were chosen after the night was closed, and may have changed the outcome";
        self.add_counted_list(Code::LateReports, names, text);
        Ok(())
    }

    fn check_merges(&mut self) -> Result<(), Fault> {
        let roster = self.view().shared_roster()?;
        let units = self.view().removed_units()?.into_iter();
        let open_merges = units.filter(ledger::RemovedUnit::may_be_uncounted);
        let names = open_merges.filter_map(|it| {
            let host = scope_name(roster.as_deref(), &Scope::Unit(it.merged_into?));
            Some(format!("{} -> {host}", it.unit.name))
        });
        let text = "these precincts were merged after their reports were voided; the report that counts for both is from before the merge, and may lack their votes";
        self.add_counted_list(Code::MergesOpen, names.collect(), text);
        Ok(())
    }

    fn check_headquarters(&mut self) -> Result<(), Fault> {
        let now = self.node_facts.now.get().saturating_mul(1000);
        let items = Headquarters::new(self.tables, now).open_items()?;
        let count_open = |is_wanted: &dyn Fn(&OpenItem) -> bool| {
            to_u64(items.iter().filter(|it| is_wanted(it)).count())
        };
        // The queue also has the reviews that people have asked for.
        let mut reviews = self.before.under_review;
        let review_requests = items.iter().filter(|it| it.kind == ItemKind::Review);
        for id in review_requests.filter_map(|it| UnitId::parse(it.unit.as_deref()?).ok()) {
            if let Standing::ReportedOnce | Standing::Confirmed = self.view().standing(&id)? {
                reviews = reviews.saturating_add(1);
            }
        }
        self.add_review_warning(reviews);
        let text = "a report waits for reviewers, and does not count";
        self.add_counted_list(Code::RivalsWaiting, self.units_with_rivals()?, text);
        let decisions = count_open(&|it| it.kind == ItemKind::Review && !it.read_by.is_empty());
        let disputes = self.view().unit_counts()?.disputed;
        let [calls, photographs] =
            [ItemKind::Call, ItemKind::Photo].map(|kind| count_open(&|it| it.kind == kind));
        let text = format!("decisions that wait for a second reviewer: {decisions}");
        self.add_count(Code::DecisionsWaiting, decisions, text);
        let text = format!("precincts with an unanswered dispute: {disputes}");
        self.add_count(Code::DisputesOpen, disputes, text);
        self.add_count(Code::CallsOpen, calls, format!("open calls: {calls}"));
        let text = format!("photographs that are not typed yet: {photographs}");
        self.add_count(Code::PhotographsOpen, photographs, text);
        Ok(())
    }

    /// The names of the precincts whose chairs have sent other figures than those that count.
    fn units_with_rivals(&self) -> Result<Vec<String>, Fault> {
        let view = self.view();
        let roster = self.view().shared_roster()?;
        let open_units = view.open_units()?.into_iter();
        let differing_units =
            open_units.filter(|it| it.review_codes.contains(&FindingCode::RivalDiffers));
        let ids = differing_units.map(|it| it.unit.id);
        let units = ids.chain(view.units_after_certification()?);
        let names = units.map(|id| scope_name(roster.as_deref(), &Scope::Unit(id)));
        Ok(names.collect())
    }

    fn add_review_warning(&mut self, number: u64) {
        let reported = self.before.reported;
        let text = format!(
            "under review, or with a requested review: {number} of {reported} reported precincts; their figures may be wrong"
        );
        self.add_count(Code::UnderReview, number, text);
    }

    fn add_count(&mut self, code: Code, count: u64, text: String) {
        let entry = Warning {
            count,
            ..warning(code, text)
        };
        self.warnings.extend((count > 0).then_some(entry));
    }

    /// Adds a warning that counts these names and lists the first.
    fn add_counted_list(&mut self, code: Code, mut names: Vec<String>, text: &str) {
        let number = names.len();
        names.truncate(MAX_NAMED);
        let remainder = number.saturating_sub(MAX_NAMED);
        let suffix = (remainder > 0).then(|| format!(" and {remainder} more"));
        let text = format!("{text}: {}{}", names.join(", "), suffix.unwrap_or_default());
        let entry = Warning {
            count: to_u64(number),
            names,
            ..warning(code, text)
        };
        self.warnings.extend((number > 0).then_some(entry));
    }
}
