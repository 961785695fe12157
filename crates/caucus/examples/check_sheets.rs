//! Prints what the rules give for each sheet on standard input. The tests of the pages compare their rules with this.
//!
//! The input is blocks of lines, with an empty line between two blocks. A block is a rule file, or a sheet under the
//! last rule file:
//!
//! ```text
//! unit P-1 precinct C 4 One                               the unit's line of the roster
//! cell <column> <group or -> <number>                     every cell of the form
//! tie <kind> <group>,<group> <settled for> <chance>
//! ```
//!
//! The output has one block for each sheet:
//!
//! ```text
//! sheet
//! needed <people or ->                                    these three only if the rules have an award
//! award <as in tests/precincts.rs>
//! > <a sentence of the worked award>
//! finding <code> <cell>, <cell>
//! ```

use std::error::Error;
use std::io::{self, Write as _};

use caucus::{
    Award, Chance, ElectionRules, GroupId, RawTie, RawWorksheet, Threshold, TieKind, Unit,
    Worksheet, award, delegates_to_elect, explain_award, findings, threshold,
};

fn main() -> Result<(), Box<dyn Error>> {
    let input = io::read_to_string(io::stdin())?;
    let mut output = io::BufWriter::new(io::stdout().lock());
    let mut rules = ElectionRules::iowa_2020();
    for block in input.split("\n\n").map(str::trim_end) {
        if block.starts_with("unit ") {
            let (unit, sheet) = parse_sheet(block, &rules)?;
            writeln!(
                output,
                "{}\n",
                output_lines(&rules, &unit, &sheet).join("\n")
            )?;
        } else {
            rules = ElectionRules::parse(&format!("{block}\n"))?;
        }
    }
    Ok(output.flush()?)
}

fn parse_sheet(block: &str, rules: &ElectionRules) -> Result<(Unit, Worksheet), Box<dyn Error>> {
    let mut lines = block.lines();
    let unit = Unit::parse_line(lines.next().unwrap_or_default())?;
    let mut raw = RawWorksheet {
        unit: unit.id.to_string(),
        ..RawWorksheet::default()
    };
    for line in lines {
        match *line.split(' ').collect::<Vec<_>>() {
            ["cell", column, "-", number] => {
                raw.room.insert(column.to_owned(), number.parse()?);
            }
            ["cell", column, group, number] => {
                let row = raw.groups.entry(group.to_owned()).or_default();
                row.insert(column.to_owned(), number.parse()?);
            }
            ["tie", kind, groups, settled_for, chance] => raw.ties.push(RawTie {
                kind: TieKind::parse(kind).ok_or("unknown kind of tie")?,
                groups: groups.split(',').map(str::to_owned).collect(),
                settled_for: settled_for.to_owned(),
                chance: Chance::parse(chance).ok_or("unknown game of chance")?,
            }),
            _ => return Err(format!("`{line}` is not a line of a sheet").into()),
        }
    }
    let sheet = raw
        .check(&unit, rules)
        .map_err(|problems| format!("{problems:?} in\n{block}"))?;
    Ok((unit, sheet))
}

fn output_lines(rules: &ElectionRules, unit: &Unit, sheet: &Worksheet) -> Vec<String> {
    let mut lines = vec!["sheet".to_owned()];
    if rules.award().is_some() {
        let attendees = rules.attendees(sheet);
        let needed = threshold(rules, delegates_to_elect(rules, unit, attendees), attendees);
        lines.push(format!("needed {}", threshold_text(needed)));
        lines.push(format!("award {}", describe(&award(rules, unit, sheet))));
        let sentences = explain_award(rules, unit, sheet);
        lines.extend(sentences.iter().map(|sentence| format!("> {sentence}")));
    }
    for finding in findings(unit, rules, sheet) {
        let cells: Vec<String> = finding.cells.iter().map(ToString::to_string).collect();
        lines.push(format!("finding {} {}", finding.code, cells.join(", ")));
    }
    lines
}

fn threshold_text(threshold: Threshold) -> String {
    let people = threshold.people();
    people.map_or_else(|| "-".to_owned(), |people| people.to_string())
}

fn describe(award: &Award) -> String {
    let list = |groups: &[GroupId]| {
        let ids: Vec<&str> = groups.iter().map(GroupId::as_str).collect();
        ids.join(",")
    };
    match award {
        Award::Settled {
            by_group: awards, ..
        } => {
            let entries = awards
                .iter()
                .map(|(group, count)| format!("{group} {count}"));
            format!("settled {}", entries.collect::<Vec<_>>().join(" "))
        }
        Award::TieToBreak(tie) => format!("tie {} {} {}", tie.kind, list(&tie.groups), tie.prizes),
        Award::OneDelegate { largest } => format!("one-delegate {}", list(largest)),
        Award::NobodyViable { threshold } => format!("nobody {}", threshold_text(*threshold)),
        Award::NoAttendees => "nothing".to_owned(),
    }
}
