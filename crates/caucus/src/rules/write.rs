//! Writes a rule file.

use core::fmt;

use super::{ElectionRules, HEADING};

/// The canonical text: [`ElectionRules::parse`] of it gives the same rules.
impl fmt::Display for ElectionRules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{HEADING}")?;
        writeln!(f, "title {}", self.preamble.title)?;
        if let Some(telephone) = &self.preamble.telephone {
            writeln!(f, "telephone {telephone}")?;
        }
        if let Some(time) = &self.preamble.first_results {
            writeln!(f, "first-results {time}")?;
        }
        if self.preamble.has_embargo {
            writeln!(f, "embargo")?;
        }
        if self.preamble.has_safeguards {
            writeln!(f, "safeguards")?;
        }
        if self.preamble.level > 0 {
            writeln!(f, "level {}", self.preamble.level)?;
        }
        if self.form.is_in_rule_file() {
            write!(f, "{}", self.form)?;
        }
        if let Some(award) = &self.award {
            if self.form.is_in_rule_file() {
                writeln!(f, "award {}", award.variant)?;
                writeln!(f, "uses attendees {}", award.inputs.attendees)?;
                writeln!(f, "uses first {}", award.inputs.first)?;
                writeln!(f, "uses final {}", award.inputs.last)?;
            }
            write!(f, "{award}")?;
        }
        self.write_groups(f)?;
        let Some(national) = &self.national else {
            return Ok(());
        };
        for (district, delegates) in &national.districts {
            writeln!(f, "national district {district} {delegates}")?;
        }
        writeln!(f, "national at-large {}", national.at_large)?;
        writeln!(f, "national leaders {}", national.party_leaders)?;
        let mut threshold = national.threshold.iter();
        threshold.try_for_each(|it| writeln!(f, "national share {}", it.share))
    }
}

impl ElectionRules {
    /// Writes the contests and the `sheet` lines. The rules of one sheet have their own line only if it has brackets.
    fn write_groups(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for part in self.contests_in_order() {
            if let Some(contest) = part.contest_heading().filter(|_| self.has_contests()) {
                writeln!(f, "contest {} {}", contest.id, contest.name)?;
                if let Some(id) = part.omitted_column() {
                    writeln!(f, "without {id}")?;
                }
            }
            write!(f, "{}", part.method())?;
            if let Some(delegate_rule) = part.delegate_rule_of_count() {
                write!(f, "{delegate_rule}")?;
            }
            for (id, kind) in &part.settings.line_kinds {
                writeln!(f, "line {id} {kind}")?;
            }
            for group in &part.groups {
                writeln!(f, "group {} {}", group.id, group.name)?;
            }
        }
        let has_brackets = self
            .contests_in_order()
            .any(|part| self.is_split_here(part));
        let own_id = self.sheet_id().filter(|_| has_brackets);
        for (id, sheet) in self.sheets().chain(own_id.map(|id| (id, self))) {
            write!(f, "sheet {id}")?;
            let parts = sheet
                .contests_in_order()
                .filter_map(|it| Some((sheet.bracket_of(it), it.contest_heading()?.id)));
            let mut parts = parts.peekable();
            while let Some((bracket, id)) = parts.next() {
                let is_last =
                    bracket.is_some() && parts.peek().is_none_or(|(next, _)| *next != bracket);
                let open = if bracket == Some(id) { "(" } else { "" };
                write!(f, " {open}{id}{}", if is_last { ")" } else { "" })?;
            }
            writeln!(f)?;
        }
        Ok(())
    }
}
