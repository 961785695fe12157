//! The length of the longest possible report, and of the election's files. They are checked before any key is made, so
//! that the nodes can take the election and every report.

use caucus::{
    Chance, ElectionRules, GroupId, MAX_TIES, Roster, SheetRules, Tie, TieKind, Worksheet,
};
use receipt::leaf::{Evidence, Figures, MAX_EVIDENCE, MediaType};
use tlog::{KeyName, Limits};

use super::error::Error;

/// Bytes and lines of a note without its figures, at their longest: first line, election, genesis, id,
/// time, unit, seq, supersedes, channel, voucher, and the signatures of two operators, `— <name> <base64
/// of id and signature>`.
const NOTE_OVERHEAD: (usize, usize) = {
    const NUMBER_BYTES: usize = 16;
    const TOKEN_BYTES: usize = caucus::TOKEN_MAX;
    const HASH_BYTES: usize = 44;
    let header_bytes = 28
        + (10 + TOKEN_BYTES)
        + (9 + HASH_BYTES)
        + 36
        + (6 + NUMBER_BYTES)
        + (6 + TOKEN_BYTES)
        + (5 + NUMBER_BYTES)
        + (12 + HASH_BYTES)
        + 14
        + 31;
    (
        header_bytes + 1 + 2 * (KeyName::MAX_LEN + 4 + 96 + 1),
        10 + 3,
    )
};

/// The most bytes of roster and roll together. They travel in one entry of the log, of at most 15 MiB; the rest is room
/// for the manifest, the rules and the policies.
const MAX_ROSTER_AND_ROLL_BYTES: usize = 15 * 1024 * 1024 - 256 * 1024;

/// Refuses a roster that is too large with the keys and vouchers that an election of this name would have.
pub fn check_roster_size(roster: &Roster, election: &str, vouchers: u8) -> Result<(), Error> {
    let roll_bytes = roster.units().map(|unit| {
        let id_bytes = unit.id.as_str().len();
        // `<id> a <election>/<id>/a+<key id>+<key>` and `<id> v <hash>`
        3 * (2 * id_bytes + election.len() + 61) + usize::from(vouchers) * (id_bytes + 48)
    });
    let bytes = roster.to_string().len() + roll_bytes.sum::<usize>();
    check_roster_bytes(roster.unit_count(), bytes)
}

/// Refuses a roster and a roll with this many bytes.
pub(super) fn check_roster_bytes(units: usize, bytes: usize) -> Result<(), Error> {
    if bytes <= MAX_ROSTER_AND_ROLL_BYTES {
        return Ok(());
    }
    let max_units = MAX_ROSTER_AND_ROLL_BYTES / bytes.div_ceil(units.max(1));
    Err(Error::BadInput(format!(
        "this election has {units} precincts, and the limit with such ids and names is {max_units}: with their keys they \
         must fit into 15 MiB. Use shorter ids, a shorter name for the election or fewer vouchers, or hold several elections"
    )))
}

const MAX_CELL_VALUE: u64 = 1 << 53;

/// With contests, room is kept for this number in every cell. No precinct has more voters, and room for
/// [`MAX_CELL_VALUE`] would cost a sheet a quarter of its cells.
const MAX_CELL_VALUE_WITH_CONTESTS: u64 = 9_999_999;

/// With contests, room is kept for sums of this many digits: a hundred times the people of the world.
const SUM_DIGITS: usize = 12;

/// Refuses an election in which a chair could find on the night that her sheet cannot be sent, or the totals could not
/// be published.
pub fn check_size(rules: &ElectionRules) -> Result<(), Error> {
    if rules.has_contests() {
        return check_sheets(rules).and_then(|()| check_totals(rules));
    }
    let columns = rules.form().group_columns().len();
    let (bytes, lines) = longest_note(rules, columns);
    if fits_in_note((bytes, lines)) {
        return Ok(());
    }
    let groups = rules.groups().len();
    let fits_columns = |columns: &usize| fits_in_note(longest_note(rules, *columns));
    Err(Error::BadInput(
        match (1..columns).rev().find(fits_columns) {
            Some(max_columns) if rules.award().is_none() => format!(
                "a sheet of {groups} candidates with {columns} columns would not fit into a note; with these candidates {max_columns} columns fit"
            ),
            Some(_) | None => format!(
                "the largest possible sheet would have {bytes} bytes and {lines} lines; a note has at most {} and {}",
                Limits::NOTE.bytes,
                Limits::NOTE.lines
            ),
        },
    ))
}

fn check_sheets(rules: &ElectionRules) -> Result<(), Error> {
    let named_sheets = rules
        .sheets()
        .map(|(id, sheet)| (format!("the sheet `{id}`"), sheet));
    let only_sheet = rules.sheets().next().is_none();
    let only_sheet = only_sheet.then(|| ("all contests".to_owned(), rules));
    for (sheet, rules) in named_sheets.chain(only_sheet) {
        let (bytes, lines) = longest_note(rules, rules.form().group_columns().len());
        if !fits_in_note((bytes, lines)) {
            return Err(Error::BadInput(format!(
                "a report for {sheet} could have {bytes} bytes, and a note has at most {}; use shorter ids for its \
                 contests and candidates, or put fewer on one sheet",
                Limits::NOTE.bytes
            )));
        }
    }
    Ok(())
}

/// A totals leaf has the limits of a manifest. It has fewer lines than that allows, however many groups there are.
fn check_totals(rules: &SheetRules) -> Result<(), Error> {
    // First line, election, genesis, leaf index and the hash of the results.
    const HEADER_BYTES: usize = 25 + (10 + caucus::TOKEN_MAX) + (9 + 44) + (4 + 16) + (9 + 44);
    // `row <group> <sum>… <sum>/1`
    let sum_bytes = (rules.form().group_columns().len() + 1) * (1 + SUM_DIGITS);
    let rows = rules.groups().iter();
    let row_bytes = rows.map(|group| 4 + group.id.as_str().len() + sum_bytes + 3);
    let bytes = HEADER_BYTES + row_bytes.sum::<usize>();
    if bytes <= Limits::MANIFEST.bytes {
        return Ok(());
    }
    let groups = rules.groups().len();
    Err(Error::BadInput(format!(
        "the totals of all {groups} candidates could have {bytes} bytes, and the log takes at most {}; use \
         shorter ids or fewer columns, or hold several elections",
        Limits::MANIFEST.bytes
    )))
}

fn fits_in_note((bytes, lines): (usize, usize)) -> bool {
    bytes <= Limits::NOTE.bytes && lines <= Limits::NOTE.lines
}

/// Bytes and lines of the longest note that a unit could have to send if the form had only its first
/// `columns` columns. Every count has its greatest length, all ties are between all groups, and there is
/// all possible evidence.
fn longest_note(rules: &SheetRules, columns: usize) -> (usize, usize) {
    let max_cell_value = if rules.has_contests() {
        MAX_CELL_VALUE_WITH_CONTESTS
    } else {
        MAX_CELL_VALUE
    };
    let left_out = rules.form().group_columns().iter().skip(columns);
    let left_out: Vec<_> = left_out.map(|column| column.id).collect();
    let cells = rules.cells().filter(|it| !left_out.contains(&it.column));
    let evidence = MediaType::parse("image/of-a-sheet-by-mail").map(|media_type| Evidence {
        hash: tlog::sha256(b""),
        media_type,
        byte_count: MAX_CELL_VALUE,
    });
    let ties = longest_tie(rules).into_iter().cycle().take(MAX_TIES);
    let figures = Figures {
        worksheet: Worksheet::new(cells.map(|cell| (cell, max_cell_value)), ties.collect()),
        evidence: evidence.into_iter().cycle().take(MAX_EVIDENCE).collect(),
    }
    .to_string();
    let (bytes, lines) = NOTE_OVERHEAD;
    (bytes + figures.len(), lines + figures.lines().count())
}

/// The longest game of chance, between all groups. An election that only counts votes has none.
fn longest_tie(rules: &SheetRules) -> Option<Tie> {
    rules.award()?;
    let groups: Vec<GroupId> = rules.groups().iter().map(|it| it.id.clone()).collect();
    let longest_id = groups.iter().max_by_key(|id| id.as_str().len())?.clone();
    Tie::new(TieKind::Reduce, groups, longest_id, Chance::Straws).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use caucus::ElectionRules;

    /// Thirty candidates with names of ordinary length, and this many columns for each.
    fn rules(columns: usize) -> ElectionRules {
        let columns =
            (1..=columns).map(|column| format!("column column-{column} Votes {column}\n"));
        let groups = (10..40).map(|group| format!("group candidate{group} Candidate {group}\n"));
        let columns: String = columns.collect();
        let groups: String = groups.collect();
        let head = "precinct-tally/rules/v1\ntitle A long sheet\nroom ballots Ballots\n";
        ElectionRules::parse(&format!("{head}{columns}result column-1\n{groups}")).unwrap()
    }

    #[test]
    fn thirty_candidates_have_four_columns_and_no_more_than_fit() {
        check_size(&rules(4)).unwrap();
        let error = check_size(&rules(8)).unwrap_err().to_string();
        let (_, max_columns) = error.split_once("with these candidates ").unwrap();
        let max_columns: usize = max_columns.split(' ').next().unwrap().parse().unwrap();
        assert!((4..8).contains(&max_columns), "{error}");
        check_size(&rules(max_columns)).unwrap();
        assert!(check_size(&rules(max_columns + 1)).is_err());
    }

    /// Contests of two candidates whose ids end in `suffix`, and a sheet for every `on_sheet` of them.
    fn contests(count: usize, columns: usize, suffix: &str, on_sheet: usize) -> ElectionRules {
        let mut lines = vec!["precinct-tally/rules/v1\ntitle Many".to_owned()];
        lines.extend((0..columns).map(|column| format!("column votes{column} Votes {column}")));
        lines.push("result votes0".to_owned());
        let ids: Vec<String> = (0..count).map(|number| format!("c{number}")).collect();
        for id in &ids {
            lines.push(format!("contest {id} {id}"));
            lines.extend(["ash", "elm"].map(|name| format!("group {name}{suffix} {name}")));
        }
        let sheets = (100..)
            .zip(ids.chunks(on_sheet))
            .filter(|_| on_sheet < count);
        lines.extend(sheets.map(|(number, ids)| format!("sheet s{number} {}", ids.join(" "))));
        ElectionRules::parse(&(lines.join("\n") + "\n")).unwrap()
    }

    #[test]
    fn check_size_takes_100_contests_and_names_a_sheet_that_is_too_long() {
        let long = "x".repeat(24);
        check_size(&contests(100, 1, "", 100)).unwrap();
        check_size(&contests(100, 1, &long, 20)).unwrap();
        for (on_sheet, sheet) in [(100, "all contests"), (90, "the sheet `s100`")] {
            let error = check_size(&contests(100, 1, &long, on_sheet)).unwrap_err();
            assert!(error.to_string().contains(sheet), "{error}");
        }
    }

    #[test]
    fn check_size_refuses_totals_that_no_leaf_can_take() {
        let long = "x".repeat(24);
        let text = contests(128, 8, &long, 2).to_string();
        check_size(&ElectionRules::parse(&text).unwrap()).unwrap();
        let wider = text.replace(" elm\n", &format!(" elm\ngroup fir{long} fir\n"));
        let error = check_size(&ElectionRules::parse(&wider).unwrap()).unwrap_err();
        assert!(
            error.to_string().starts_with("the totals of all 384 "),
            "{error}"
        );
    }

    #[test]
    fn the_rules_of_iowa_fit() {
        check_size(&ElectionRules::iowa_2020()).unwrap();
    }
}
