//! The precincts' figures of a result. Only the outputs that list precincts read them.

use std::sync::Arc;

use caucus::{Basis, FindingCode, People, SheetRules, UnitId, Worksheet};
use ledger::{Fault, Release, Tables, UnitView, View, WorthInputs};

use crate::election_state::Visibility;
use crate::publication::{Figures, ShownReport, UnitRow, UnitSdes};
use crate::summary::Summary;

#[derive(Debug, Clone, PartialEq)]
pub struct PrecinctRow {
    /// Its standing, and the figures that may be shown.
    pub row: UnitRow,
    /// Whether the publishers have released its figures.
    pub release: Release,
    /// Why it is under review, ascending.
    pub review_codes: Vec<FindingCode>,
    /// How many other reports are recorded for it, in addition to the current one.
    pub rival_count: usize,
    /// For a satellite whose shown figures are worth something: the people at all sites of its pool.
    pub pool_attendees: Option<People>,
}

impl Summary {
    /// The rows of [`Self::units`]. `view` must be the one from which this was read.
    pub fn read_rows<T: Tables>(&self, view: &View<'_, T>) -> Result<Vec<PrecinctRow>, Fault> {
        let worth_inputs = WorthInputs {
            roster: Arc::clone(&self.roster),
            rules: Arc::clone(&self.rules),
            totals: view.totals(Basis::Reported)?,
        };
        let mut rows = Vec::with_capacity(self.roster.unit_count());
        for unit in self.roster.units() {
            let unit_view = view.unit(&unit.id)?;
            rows.extend(
                unit_view.map(|it| PrecinctRow::of(it, &worth_inputs, self.state.visibility)),
            );
        }
        Ok(rows)
    }

    /// The sheet of each of [`Self::precincts`], if it is shown. That costs much less than the rows.
    pub fn read_sheets<T: Tables>(
        &self,
        view: &View<'_, T>,
    ) -> Result<Vec<Option<Worksheet>>, Fault> {
        let sheets = self.precincts().map(|it| {
            let sheet = it
                .is_shown
                .then(|| current_sheet(view, &it.unit.id, &self.rules));
            sheet.unwrap_or(Ok(None))
        });
        sheets.collect()
    }
}

/// The part of a unit's current report that these rules cover.
pub(crate) fn current_sheet<T: Tables>(
    view: &View<'_, T>,
    unit: &UnitId,
    rules: &SheetRules,
) -> Result<Option<Worksheet>, Fault> {
    let sheet = view.figures_of_optional(view.head(unit)?)?;
    Ok(sheet.and_then(|it| it.of_contest(rules)))
}

impl PrecinctRow {
    /// A recorded unit, without figures that may not be shown.
    pub fn of(unit_view: UnitView, worth_inputs: &WorthInputs, visibility: Visibility) -> Self {
        let is_voided = unit_view.is_voided();
        let UnitView { unit, release, .. } = unit_view;
        let may_show = visibility == Visibility::Everything || release == Release::Released;
        let sheet = unit_view.worksheet.zip(unit_view.recomputed_award);
        let shown_sheet = sheet.filter(|_| may_show);
        let figures = shown_sheet.map(|(worksheet, recomputed_award)| {
            let WorthInputs { roster, totals, .. } = worth_inputs;
            let rules = worth_inputs.rules.of_unit(&unit);
            let recompute = |_| worth_inputs.recomputed_sheet(&worksheet, &recomputed_award);
            let recomputed_sheet = rules.award().map(recompute);
            let sdes_of = |it| UnitSdes::from(caucus::unit_sdes(&unit, it, totals, roster, rules));
            Box::new(Figures {
                sde: sdes_of(&worksheet),
                recomputed_sde: recomputed_sheet.as_ref().map_or_default(sdes_of),
                worksheet,
                recomputed_award,
            })
        });
        let findings = unit_view.findings.iter();
        let result_columns = worth_inputs.rules.form().result_sum();
        let has_worth = figures
            .as_ref()
            .is_some_and(|it| it.worksheet.total(result_columns) > 0);
        let pool = unit.pool().filter(|_| has_worth);
        let pool_total = pool.and_then(|id| worth_inputs.totals.pools.get(id));
        Self {
            pool_attendees: pool_total.map(|it| it.attendees),
            row: UnitRow {
                unit: unit.id,
                standing: unit_view.standing,
                is_voided,
                marks: unit_view.marks,
                findings: findings.map(|it| it.finding.code).collect(),
                report: match (unit_view.head, figures) {
                    (None, _) => ShownReport::NotReported,
                    (Some(head), None) => ShownReport::Withheld(head),
                    (Some(head), Some(figures)) => ShownReport::Released(head, figures),
                },
            },
            release,
            review_codes: unit_view.review_codes,
            rival_count: unit_view.other_records.len(),
        }
    }
}
