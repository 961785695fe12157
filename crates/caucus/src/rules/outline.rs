//! Builds an election's rules from the lines of its file, and takes them apart again for a change.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::contest::ContestSettings;
use super::election::Contests;
use super::sheet::Preamble;
use super::{
    AwardRules, ContestHeading, ContestRules, DelegateRule, ElectionRules, Group, SheetRules,
};
use crate::form::Form;
use crate::id::{ContestId, SheetId};

/// A rule file, with each fact once.
///
/// INVARIANT: there is one contest without a heading, or all contests have one.
#[derive(Debug)]
pub(super) struct Outline {
    pub(super) preamble: Preamble,
    pub(super) form: Form,
    pub(super) award: Option<AwardRules>,
    pub(super) national: Option<DelegateRule>,
    pub(super) contests: Vec<ContestOutline>,
    pub(super) sheets: Vec<SheetOutline>,
}

#[derive(Debug, Clone)]
pub(super) struct ContestOutline {
    pub(super) heading: Option<ContestHeading>,
    pub(super) settings: ContestSettings,
    pub(super) groups: Vec<Group>,
}

/// A kind of sheet with its contests.
pub(super) type SheetOutline = (SheetId, Vec<ContestId>);

impl ContestOutline {
    pub(super) fn id(&self) -> Option<ContestId> {
        Some(self.heading.as_ref()?.id)
    }
}

impl ElectionRules {
    pub(super) fn outline(&self) -> Outline {
        let contests = self.contests_in_order().map(|contest| ContestOutline {
            heading: contest.heading.clone().filter(|_| self.has_contests()),
            settings: contest.settings.clone(),
            groups: contest.groups.clone(),
        });
        let sheets = self.sheets().map(|(id, sheet)| {
            let contests = sheet.contests_in_order();
            let ids = contests.filter_map(|it| Some(it.contest_heading()?.id));
            (id.clone(), ids.collect())
        });
        Outline {
            preamble: Preamble::clone(&self.preamble),
            form: self.form.clone(),
            award: self.award.clone(),
            national: self.national.clone(),
            contests: contests.collect(),
            sheets: sheets.collect(),
        }
    }
}

impl Outline {
    pub(super) fn build(self) -> ElectionRules {
        let template = SheetRules {
            preamble: Arc::new(self.preamble),
            shared_column_count: self.form.precinct_columns.len(),
            form: self.form,
            award: self.award,
            groups: Vec::new(),
            national: self.national,
            heading: None,
            contests: Vec::new(),
        };
        let contests = self.contests.into_iter();
        let contests: Vec<_> = contests
            .map(|it| Arc::new(build_contest(&template, it)))
            .collect();
        if let Some(only_contest) = contests.first().filter(|it| it.heading.is_none()) {
            return ElectionRules(Contests::One(Arc::clone(only_contest)));
        }
        let whole = combined_sheet(&template, contests);
        let sheets = self.sheets.into_iter().map(|(id, contests)| {
            let contests = contests.iter().filter_map(|id| whole.contest_rules(*id));
            let rules = ElectionRules(Contests::Listed {
                sheet: combined_sheet(&template, contests.cloned().collect()),
                sheet_id: Some(id.clone()),
                sheets: Arc::new(BTreeMap::new()),
            });
            (id, rules)
        });
        ElectionRules(Contests::Listed {
            sheets: Arc::new(sheets.collect()),
            sheet: whole,
            sheet_id: None,
        })
    }
}

fn build_contest(template: &SheetRules, outline: ContestOutline) -> ContestRules {
    ContestRules {
        row: outline.id().map(ContestId::row_id),
        sheet: SheetRules {
            form: template.form.for_contest(outline.settings.omitted_column),
            groups: outline.groups,
            heading: outline.heading,
            ..template.clone()
        },
        settings: outline.settings,
    }
}

fn combined_sheet(template: &SheetRules, contests: Vec<Arc<ContestRules>>) -> Arc<SheetRules> {
    let mut groups = Vec::new();
    for contest in &contests {
        let contest_name = contest.contest_heading().map_or("", |it| &it.name);
        groups.extend(contest.groups.iter().map(|group| Group {
            id: contest.group_in_report(&group.id),
            name: format!("{contest_name}: {}", group.name),
        }));
    }
    groups.sort_unstable_by(|one, other| one.id.cmp(&other.id));
    Arc::new(SheetRules {
        groups,
        contests,
        ..template.clone()
    })
}
