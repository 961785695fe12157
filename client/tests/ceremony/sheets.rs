//! Printed reporting sheets, as Poppler and an independent decoder of QR codes see them.

use std::process::Command;

use caucus::{Cell, ElectionRules, SheetRules, Worksheet};
use import::election::{BallotOptions, NightTemplate, WinningRule};
use print::pdf;
use receipt::{Election, Fingerprint};

use super::steps::CeremonyStage;

/// The centre of the upper left mark on Letter and on A4, in points.
const LETTER: (pdf::Paper, f32, f32) = (pdf::Paper::Letter, 46.0, 38.0);
const A4: (pdf::Paper, f32, f32) = (pdf::Paper::A4, 37.5, 63.0);

/// Left, top, right and bottom, from the centre of the upper left mark.
type Edges = [f32; 4];

/// The code and the four marks, with the white around them.
const RESERVED_AREAS: [Edges; 5] = [
    [360.0, -16.0, 508.0, 132.0],
    [-21.0, -21.0, 21.0, 21.0],
    [499.0, -21.0, 541.0, 21.0],
    [-21.0, 695.0, 21.0, 737.0],
    [499.0, 695.0, 541.0, 737.0],
];

fn overlap(one: Edges, other: Edges) -> bool {
    one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3]
}

fn rules(template: NightTemplate, candidates: usize) -> ElectionRules {
    let names: Vec<String> = (0..candidates)
        .map(|number| format!("Zoë Dvořák{number}"))
        .collect();
    template
        .rules(&names, &BallotOptions::default(), WinningRule::default())
        .unwrap()
}

fn election(rules: &ElectionRules, roster: &str) -> (CeremonyStage, Election) {
    let stage = CeremonyStage::new();
    stage.write("rules.txt", &rules.to_string());
    stage.write(
        "roster.txt",
        &format!("precinct-tally/roster/v1\n{roster}\n"),
    );
    stage.tally("election new --development e --nodes 1 --rules rules.txt --roster roster.txt");
    let fingerprint =
        Fingerprint::parse(stage.text("e/fingerprint.txt").lines().next().unwrap()).unwrap();
    let bundle = cluster_client::bundle::read_folder(&stage.path("e/bundle")).unwrap();
    (stage, Election::open(&bundle, fingerprint).unwrap())
}

pub(crate) fn run_poppler(stage: &CeremonyStage, line: &str) -> Vec<u8> {
    let mut words = line.split(' ');
    let output = Command::new(words.next().unwrap())
        .args(words)
        .current_dir(stage.path(""))
        .output()
        .unwrap();
    assert!(output.status.success(), "{line}: {output:?}");
    output.stdout
}

/// The words of the code in the upper right of a page, at 150 dpi.
fn scan_qr_code(stage: &CeremonyStage, page: usize) -> Vec<String> {
    let picture = run_poppler(
        stage,
        &format!("pdftoppm -gray -r 150 -f {page} -l {page} -x 720 -W 500 -H 500 s.pdf"),
    );
    let pixels = picture.strip_prefix(b"P5\n500 500\n255\n").unwrap();
    let mut image =
        rqrr::PreparedImage::prepare_from_greyscale(500, 500, |x, y| pixels[y * 500 + x]);
    let (_, text) = image.detect_grids()[0].decode().unwrap();
    text.split(' ').map(str::to_owned).collect()
}

/// The words of a page from left to right. None leaves the sheet or touches another word, a mark or the code.
fn words(stage: &CeremonyStage, page: usize, (left, top): (f32, f32)) -> Vec<(Edges, String)> {
    let tsv = run_poppler(
        stage,
        &format!("pdftotext -tsv -f {page} -l {page} s.pdf -"),
    );
    let mut words: Vec<(Edges, String)> = Vec::new();
    for line in String::from_utf8(tsv)
        .unwrap()
        .lines()
        .filter(|line| line.starts_with("5\t"))
    {
        let fields: Vec<&str> = line.split('\t').collect();
        let [x, y, width, height] = [6, 7, 8, 9].map(|index| fields[index].parse::<f32>().unwrap());
        // The height of a font includes white above and below its letters.
        let x = x - left;
        let y = y - top + 0.15 * height;
        let edges = [x, y, x + width, y + 0.7 * height];
        assert!(
            x >= 0.0 && y >= -9.0 && edges[2] <= 520.0 && edges[3] <= 725.0,
            "{line}"
        );
        let mut occupied_areas = words.iter().map(|word| word.0).chain(RESERVED_AREAS);
        assert!(!occupied_areas.any(|other| overlap(edges, other)), "{line}");
        words.push((edges, fields[11].to_owned()));
    }
    words.sort_by(|one, other| one.0[0].total_cmp(&other.0[0]));
    words
}

/// The cells of a page, found from the digits of its code as a reader of photographs finds them.
fn cells(rules: &SheetRules, mut digits: &str) -> Vec<(Cell, Edges)> {
    let [page, _, groups, id_checksum, first, rows, top, pitch, width] =
        [2, 2, 2, 3, 2, 2, 3, 2, 3].map(|length| {
            let field;
            (field, digits) = digits.split_at(length);
            field.parse::<u16>().unwrap()
        });
    let ids: Vec<&str> = rules
        .groups()
        .iter()
        .map(|group| group.id.as_str())
        .collect();
    assert_eq!(usize::from(groups), ids.len());
    assert_eq!(
        id_checksum,
        u16::from(tlog::sha256(ids.join(" ").as_bytes()).as_bytes()[0])
    );
    let edges =
        |x: u16, y: u16, width: u16, height: u16| [x, y, x + width, y + height].map(f32::from);
    let mut cells = Vec::new();
    for (position, column) in (0..).zip(rules.form().room_columns()).filter(|_| page == 1) {
        cells.push((
            Cell::total(column.id),
            edges(
                160 + 260 * (position % 2),
                136 + 28 * (position / 2),
                100,
                28,
            ),
        ));
    }
    for (row, group) in (0..rows).zip(&rules.groups()[first.into()..]) {
        for (position, column) in (1..).zip(rules.form().group_columns().iter().rev()) {
            cells.push((
                Cell::of(column.id, &group.id),
                edges(520 - position * width, top + row * pitch, width, pitch),
            ));
        }
    }
    cells
}

/// Prints a sheet with another figure in each cell, and reads all of them back. Returns the number of pages.
fn check_sheet(
    rules: &ElectionRules,
    id: &str,
    name: &str,
    (paper, left, top): (pdf::Paper, f32, f32),
) -> usize {
    let worth = rules.award().map_or("- -", |_| "6 2");
    let (stage, election) = election(
        rules,
        &format!("county c {worth} - {name}\nunit {id} precinct c 6 {name}"),
    );
    let roster = election.latest_version().roster();
    let figures = Worksheet::new(rules.cells().zip(1..), Vec::new());
    let sheet = pdf::ReportingSheet {
        unit: roster.units().next(),
        county: roster.counties().next(),
        figures: Some(&figures),
        blotted_cell: None,
        site_url: None,
    };
    let printed = pdf::sheets(paper, &election, &[sheet]).unwrap();
    std::fs::write(stage.path("s.pdf"), printed.pdf).unwrap();
    let fingerprint = stage.text("e/fingerprint.txt").replace('-', "");
    let mut read_cells = Vec::new();
    for page in 1..=printed.page_count {
        let code = scan_qr_code(&stage, page);
        let words = words(&stage, page, (left, top));
        assert_eq!(
            [&code[0], &code[1], &code[3]],
            ["TALLY1", fingerprint.split_at(8).0, id]
        );
        assert!(code[2].starts_with(&format!("{page:02}{:02}", printed.page_count)));
        let text_in = |edges| -> String {
            let words_inside = words.iter().filter(|word| overlap(word.0, edges));
            words_inside.map(|word| word.1.as_str()).collect()
        };
        for (cell, edges) in cells(rules, &code[2]) {
            if let Some(group) = &cell.group {
                let row = text_in([0.0, edges[1], edges[0], edges[3]]);
                let name = &rules.group(group).unwrap().name;
                assert!(
                    name.split(' ').all(|word| row.contains(word)),
                    "{name}: {row}"
                );
            }
            read_cells.push((cell, text_in(edges).parse::<u64>().unwrap()));
        }
    }
    assert_eq!(read_cells.len(), rules.cells().count());
    assert_eq!(Worksheet::new(read_cells, Vec::new()), figures);
    printed.page_count
}

#[test]
fn sheet_of_each_night_is_one_page_whose_code_locates_every_cell() {
    for (template, paper) in NightTemplate::ALL
        .into_iter()
        .zip([LETTER, A4, LETTER, A4, LETTER])
    {
        assert_eq!(
            check_sheet(&rules(template, 13), "P-0001", "Ames 1", paper),
            1,
            "{template:?}"
        );
    }
}

#[test]
fn sheet_with_64_groups_continues_on_further_pages() {
    assert_eq!(
        check_sheet(&rules(NightTemplate::Vote, 64), "P-0001", "Ames 1", A4),
        4
    );
}

#[test]
fn sheet_fits_the_largest_form_with_the_longest_names() {
    let long_name = "Wm. Howard-Muñoz ".repeat(6);
    let lines = |count, line: &dyn Fn(usize) -> String| (0..count).map(line).collect::<String>();
    let text = format!(
        "precinct-tally/rules/v1\ntitle {long_name}x\n{}{}result c0\n{}{}",
        lines(16, &|n| format!("room r{n} {long_name}r{n}\n")),
        lines(8, &|n| format!("column c{n} {long_name}c{n}\n")),
        lines(16, &|n| format!("must c0 + c1 <= r{n}\n")),
        lines(12, &|n| format!("group g{n:02} {long_name}g{n}\n")),
    );
    check_sheet(
        &ElectionRules::parse(&text).unwrap(),
        &"a_1Z".repeat(8),
        &"W".repeat(120),
        LETTER,
    );
}

const CONTESTS: &str = "precinct-tally/rules/v1\ntitle Straw polls\nroom ballots Ballots cast\n\
    each rejected Rejected ballots\ncolumn votes Votes\nresult votes\nmust votes + rejected = ballots\n\
    contest mayor Mayor\ngroup ash Ash\ngroup elm Elm\ncontest east East ward\ngroup fir Fir\n\
    contest west West ward\ngroup yew Yew\nsheet e mayor east\nsheet w mayor west\n";

/// The name and the cells of each row of a sheet with contests, as a reader of photographs counts them.
fn contest_rows(rules: &ElectionRules) -> Vec<(String, Vec<Cell>)> {
    let form = rules.form();
    let mut rows = Vec::new();
    for part in rules.contests_in_order() {
        let contest = part.contest_heading().unwrap();
        rows.push((contest.name.clone(), Vec::new()));
        for group in part.groups() {
            let id = part.group_in_report(&group.id);
            let cells = form.group_columns().iter().map(|it| Cell::of(it.id, &id));
            rows.push((group.name.clone(), cells.collect()));
        }
        if !form.checks().is_empty() {
            rows.push(("Total".to_owned(), Vec::new()));
        }
        for column in form.per_contest_columns() {
            rows.push((
                column.name.clone(),
                vec![Cell::of(column.id, &contest.id.row_id())],
            ));
        }
    }
    rows
}

/// Prints the sheet of a unit with contests, and reads each row back. Returns the first row of each page.
fn check_contests(text: &str, county_and_sheet: &str) -> Vec<String> {
    let roster = format!(
        "county c - - - Polk\nunit {} precinct {county_and_sheet} - Ames",
        "a_1Z".repeat(8)
    );
    let (stage, election) = election(&ElectionRules::parse(text).unwrap(), &roster);
    let unit = election.latest_version().roster().units().next().unwrap();
    let rules = election.latest_version().rules().of_unit(unit);
    let figures = Worksheet::new(rules.cells().zip(1..), Vec::new());
    let sheet = pdf::ReportingSheet {
        unit: Some(unit),
        figures: Some(&figures),
        ..Default::default()
    };
    let printed = pdf::sheets(LETTER.0, &election, &[sheet]).unwrap();
    std::fs::write(stage.path("s.pdf"), printed.pdf).unwrap();
    let all = contest_rows(rules);
    let mut row_count = 0;
    let mut first_rows = Vec::new();
    for page in 1..=printed.page_count {
        let code = scan_qr_code(&stage, page);
        let words = words(&stage, page, (LETTER.1, LETTER.2));
        assert_eq!(code[0], "TALLY2");
        let [first, rows, top, pitch, width] = [12..15, 15..17, 17..20, 20..22, 22..25]
            .map(|digits| code[2].get(digits).unwrap().parse::<u16>().unwrap());
        assert_eq!(first, row_count);
        row_count += rows;
        first_rows.push(all[usize::from(first)].0.clone());
        for (row, (name, cells)) in (0..rows).zip(&all[first.into()..]) {
            let text_in = |left: u16, right: u16| -> String {
                let edges =
                    [left, top + row * pitch, right, top + (row + 1) * pitch].map(f32::from);
                let words_inside = words.iter().filter(|word| overlap(word.0, edges));
                words_inside.map(|word| word.1.as_str()).collect()
            };
            assert!(
                name.split(' ').all(|word| text_in(0, 520).contains(word)),
                "{name}"
            );
            for (position, cell) in (1..).zip(cells.iter().rev()) {
                let left = 520 - position * width;
                assert_eq!(
                    text_in(left, left + width),
                    figures.get(cell).unwrap().to_string()
                );
            }
        }
    }
    assert_eq!(usize::from(row_count), all.len());
    first_rows
}

/// A form, and contests with these numbers of candidates.
fn contests_of(form: &str, name: &str, sizes: &[usize]) -> String {
    let mut lines = vec![format!("precinct-tally/rules/v1\ntitle Primary\n{form}\n")];
    for (contest, size) in sizes.iter().enumerate() {
        lines.push(format!("contest k{contest} {name}K{contest}\n"));
        lines.extend((0..*size).map(|n| format!("group g{n:02} {name}G{n}\n")));
    }
    lines.concat()
}

#[test]
fn sheet_with_contests_has_a_code_that_locates_every_cell() {
    assert_eq!(check_contests(CONTESTS, "c/w"), ["Mayor"]);
    let votes = "column votes Votes\nresult votes";
    assert_eq!(
        check_contests(&contests_of(votes, "", &[6, 2, 4, 2, 3]), "c"),
        ["K0"]
    );
}

#[test]
fn sheet_with_contests_divides_only_a_contest_that_is_longer_than_a_page() {
    let form = "room b Ballots\neach r Rejected\ncolumn e Early\ncolumn v Votes\nresult e + v\nmust e + v + r = b";
    assert_eq!(
        check_contests(&contests_of(form, "", &[9, 9]), "c"),
        ["K0", "K1"]
    );
    let long_name = "Wm. Howard-Muñoz ".repeat(6);
    let first_rows = check_contests(&contests_of(form, &long_name, &[30, 2]), "c");
    assert!(
        first_rows[1].starts_with(&format!("{long_name}G")),
        "{first_rows:?}"
    );
}

#[test]
fn sheets_have_only_their_contests_and_spares_come_in_each_kind() {
    let roster = "county p - - - Polk\nunit a precinct p/e - A\nunit b precinct p/w - B";
    let (stage, _) = election(&ElectionRules::parse(CONTESTS).unwrap(), roster);
    for (options, expected) in [
        ("", "East West"),
        ("--blank 1", "SpareEast SpareWest"),
        ("--unit b --blank 2", "West SpareWest SpareWest"),
    ] {
        let pages = print(&stage, options).into_iter().map(|page| {
            assert!(page.contains("Mayor") && page.contains("Check in each contest"));
            let words = ["Spare", "East", "West"].into_iter();
            words.filter(|word| page.contains(word)).collect::<String>()
        });
        assert_eq!(pages.collect::<Vec<_>>().join(" "), expected, "{options}");
    }
}

/// Runs the command, and returns the text of each page.
fn print(stage: &CeremonyStage, options: &str) -> Vec<String> {
    let _ = std::fs::remove_file(stage.path("s.pdf"));
    stage.tally(&format!(
        "election sheets --bundle e/bundle --out s.pdf {options}"
    ));
    let text = String::from_utf8(run_poppler(stage, "pdftotext -raw s.pdf -")).unwrap();
    text.split_terminator('\x0c').map(str::to_owned).collect()
}

#[test]
fn sheets_prints_the_chosen_units_and_spares() {
    let roster = "county p - - - Polk\ncounty s - - - Story\n\
        unit a precinct p - A\nunit b precinct s - B\nunit c precinct s - C\nunit canary precinct p - Test";
    let (stage, _) = election(&rules(NightTemplate::Vote, 2), roster);
    for (options, expected) in [
        ("", "abc"),
        ("--county story --unit b", "bc"),
        ("--unit a --blank 1", "a_"),
        ("--blank 2", "__"),
    ] {
        let pages = 1..=print(&stage, options).len();
        let units = pages.map(|page| {
            scan_qr_code(&stage, page)
                .get(3)
                .map_or("_", String::as_str)
                .to_owned()
        });
        assert_eq!(units.collect::<String>(), expected, "{options}");
    }
    for (options, cause) in [
        ("s.pdf", "exists"),
        ("t.pdf --unit a --unit x", "`x` is not on the roster"),
        ("t.pdf --county Pork", "no county `Pork`"),
    ] {
        let refusal = stage.refusal_of(&format!(
            "election sheets --bundle e/bundle --out {options}"
        ));
        assert!(
            refusal.contains(cause) && !stage.path("t.pdf").exists(),
            "{refusal}"
        );
    }
}

#[test]
fn sheets_state_each_units_threshold() {
    let rules = rules(NightTemplate::Iowa2020, 2).to_string().replacen(
        "group ",
        "pool far 3 - Abroad\ngroup ",
        1,
    );
    let roster = "county p 9 2 - Polk\nunit a precinct p 1 A\nunit b precinct p 3 B\nunit c precinct p 5 C\nunit d satellite far D";
    let pages = print(
        &election(&ElectionRules::parse(&rules).unwrap(), roster).0,
        "",
    );
    for (page, words) in [
        (0, "REHEARSAL"),
        (0, "whole room"),
        (1, "por elegir: 3"),
        (1, "needs 1/6 of all participants, rounded up"),
        (2, "needs 15%"),
        (3, "81–100: 8; 101+: 9"),
        (3, "3: 1/6; 4+: 15%"),
    ] {
        assert!(pages[page].contains(words), "{words}: {}", pages[page]);
    }
}

#[test]
fn sheets_state_musts_and_show_the_id_of_an_unprintable_name() {
    let rules = rules(NightTemplate::EarlyVote, 2).to_string().replacen(
        "group ",
        "must early <= hall\nshould hall <= ballots\ngroup a 王 Li\ngroup ",
        1,
    );
    let (stage, _) = election(
        &ElectionRules::parse(&rules).unwrap(),
        "county p - - - 東京\nunit a precinct p - A",
    );
    let page = print(&stage, "").concat();
    for words in [
        "? Li (a)",
        "Check: the total of “Early votes” + the total of “Votes in the room” must equal “Ballots cast”.",
        "Compruebe en cada fila: «Votos anticipados» no debe superar «Votos en la sala».",
    ] {
        assert!(page.contains(words), "{words}: {page}");
    }
    assert_eq!(
        page.replace("Check a receipt", "").matches("Check").count(),
        2
    );
}
