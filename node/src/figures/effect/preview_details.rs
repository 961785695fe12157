//! What the warnings need to know of a preview, besides the effect.

use caucus::{Finding, FindingCode, Refusal, Severity, UnitId, Worksheet};
use ledger::{ContraryRecord, Fault, HeadOrigin, Tables, View};

#[derive(Default)]
pub(super) struct PreviewDetails {
    pub(super) refusal: Option<Refusal>,
    /// Why the act's precinct is under review afterwards.
    pub(super) review_reasons: Vec<FindingCode>,
    /// Whether the same figures count for the precinct before and after the act.
    pub(super) keeps_figures: bool,
    /// The errors of the precinct's new figures.
    pub(super) broken_rules: Vec<Finding>,
    /// The precinct's open records that the act settles, and those that stay open.
    pub(super) settled_records: Vec<ContraryRecord>,
    pub(super) still_open: Vec<ContraryRecord>,
    /// Whether its figures are only those of a call without a code, which reviewers have changed.
    pub(super) stays_uncoded_call: bool,
    /// Whether it sets a corrected figure back to what it was.
    pub(super) undoes_correction: bool,
}

impl PreviewDetails {
    /// Compares a precinct before and after an act that can be recorded.
    pub(super) fn compare_unit<B: Tables, A: Tables>(
        id: &UnitId,
        before: &View<'_, B>,
        after: &View<'_, A>,
    ) -> Result<Self, Fault> {
        let (Some(rules), Some(unit_view)) = (after.shared_rules()?, after.unit(id)?) else {
            return Ok(Self::default());
        };
        let old_sheet = before.unit(id)?.and_then(|it| it.worksheet);
        let keeps_figures = old_sheet == unit_view.worksheet;
        let original_figures = before.figures_before_corrections(id)?;
        let mut old_cells = original_figures.iter().flat_map(Worksheet::cells);
        let undoes_correction = old_cells.any(|(cell, number)| {
            let has_old_number = |sheet: &Worksheet| sheet.get(cell) == Some(number);
            unit_view.worksheet.as_ref().is_some_and(has_old_number)
                && !old_sheet.as_ref().is_some_and(has_old_number)
        });
        let new_sheet = unit_view.worksheet.iter().filter(|_| !keeps_figures);
        let findings = new_sheet.flat_map(|sheet| caucus::findings(&unit_view.unit, &rules, sheet));
        let errors = findings.filter(|it| it.severity() == Severity::Error);
        let open_after = after.open_records_of(&unit_view.unit)?;
        let open_before = before.open_records_of(&unit_view.unit)?.into_iter();
        let (still_open, newly_settled) =
            open_before.partition(|record| open_after.iter().any(|it| it.leaf == record.leaf));
        Ok(Self {
            undoes_correction,
            settled_records: newly_settled,
            still_open,
            stays_uncoded_call: unit_view
                .head_source
                .is_some_and(|it| it.origin == HeadOrigin::ChangedCodelessCall),
            refusal: None,
            broken_rules: errors.collect(),
            review_reasons: unit_view.review_codes,
            keeps_figures,
        })
    }
}
