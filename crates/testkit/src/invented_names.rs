//! Gives a generated night invented candidates, so that made-up results never appear under the names of real people.

use caucus::{Cell, ElectionRules, GroupId, Tie, Worksheet};

use crate::night::Night;

/// A real id, an invented one, and its name. Both columns of ids ascend, so the order of the groups stays.
const CANDIDATES: [(&str, &str, &str); 11] = [
    ("bennet", "achterberg", "Thomas Achterberg"),
    ("biden", "brandvold", "Lena Brandvold"),
    ("bloomberg", "calloway", "Ruth Calloway"),
    ("buttigieg", "delacroix", "Omar Delacroix"),
    ("gabbard", "fairweather", "Grace Fairweather"),
    ("klobuchar", "halloran", "Victor Halloran"),
    ("patrick", "lindqvist", "Priya Lindqvist"),
    ("sanders", "okafor", "Marisol Okafor"),
    ("steyer", "szabados", "Irene Szabados"),
    ("warren", "whitcombe", "Daniel Whitcombe"),
    ("yang", "yamada", "Samuel Yamada"),
];

impl Night {
    /// The same generated night with invented candidates and an invented title.
    #[must_use]
    pub fn with_invented_names(mut self) -> Self {
        let title = match self.rules.award() {
            Some(_) => "title Example Party Caucuses",
            None => "title Example Party Straw Poll",
        };
        let text = self
            .rules
            .to_string()
            .replace("outside Iowa", "outside the state");
        let lines = text.lines().map(|line| {
            let is_group_line =
                |(real, ..): &&(&str, &str, &str)| line.starts_with(&format!("group {real} "));
            match CANDIDATES.iter().find(is_group_line) {
                Some((_, id, name)) => format!("group {id} {name}\n"),
                None if line.starts_with("title ") => format!("{title}\n"),
                None => [line, "\n"].concat(),
            }
        });
        self.rules =
            ElectionRules::parse(&lines.collect::<String>()).expect("only names have changed");
        for report in &mut self.reports {
            report.worksheet = with_invented_ids(&report.worksheet);
        }
        self
    }
}

fn with_invented_ids(sheet: &Worksheet) -> Worksheet {
    let cells = sheet.cells().iter().map(|(cell, number)| {
        let column = cell.column;
        let group = cell.group.as_ref().map(invented_id);
        (Cell { column, group }, *number)
    });
    let ties = sheet.ties.iter().map(|tie| {
        let groups = tie.groups().iter().map(invented_id).collect();
        Tie::new(
            tie.kind(),
            groups,
            invented_id(tie.settled_for()),
            tie.chance(),
        )
        .expect("only names have changed")
    });
    Worksheet::new(cells, ties.collect())
}

fn invented_id(group: &GroupId) -> GroupId {
    let candidate = CANDIDATES.iter().find(|(real, ..)| *real == group.as_str());
    let id = candidate.map_or(group.as_str(), |(_, id, _)| id);
    GroupId::parse(id).expect("a short token")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{NightKind, NightSize};

    #[test]
    fn with_invented_names_leaves_no_real_name_and_changes_no_finding() {
        for night_kind in [NightKind::Iowa2020, NightKind::Nevada2020, NightKind::Count] {
            let real = Night::generate_of_kind(night_kind, 7, &NightSize::with_units(240));
            let night = real.clone().with_invented_names();
            let text = format!("{} {:?}", night.rules, night.reports).to_lowercase();
            for (name, ..) in CANDIDATES {
                assert!(!text.contains(name), "{night_kind:?}: {name}");
            }
            let codes = |night: &Night| -> Vec<_> {
                let reports = night.reports.iter();
                let all_findings = reports
                    .flat_map(|it| caucus::findings(night.unit(it), &night.rules, &it.worksheet));
                all_findings.map(|finding| finding.code).collect()
            };
            assert_eq!(codes(&night), codes(&real));
        }
    }
}
