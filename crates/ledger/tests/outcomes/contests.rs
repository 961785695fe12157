//! An election for every kind of contest. They are small, so that one precinct often decides.

use caucus::ElectionRules;
use receipt::ElectionKind;
use tlog::UnixSeconds;

use crate::common::election::Election;

const FORM: &str =
    "room ballots Ballots\ncolumn votes Votes\nresult votes\nmust votes <= ballots\n";

const CANDIDATES: &str = "group ash Ash\ngroup elm Elm\ngroup yew Yew\n";

const CONTESTS: &str = "\
room ballots Ballots
each rejected Blank
column votes Votes
result votes
must votes + rejected = ballots
contest gov Governor
delegates at-large 5
delegates rounding largest-fraction
group ash Ash
group elm Elm
contest east East
without rejected
partial
group fir Fir
group oak Oak
contest west West
seats 2
group bay Bay
group box Box
group ivy Ivy
sheet one gov east
sheet two gov (east west)
";

const VIABILITY: &str =
    "viability 1 whole-room\nviability 2 1/4\nviability 3 1/6\nviability 4 15/100\n";

const NEVADA: &str = "\
room present Present
column first First
column final Final
column delegates Delegates
result delegates
award nevada-2020
uses attendees present
uses first first
uses final final
";

const NATIONAL: &str = "national district 1 3\nnational district 2 2\nnational at-large 4\nnational leaders 0\nnational share 15/100\n";

/// `SHEET` stands for the sheets `/one` and `/two`.
const COUNT_ROSTER: &str = "\
precinct-tally/roster/v1
county C1 - - 1 Alder
county C2 - - 2 Birch
county canary - 0 - Test line
unit A precinct C1ONE 40 Library
unit B precinct C1ONE 40 Mill
unit C precinct C2TWO 40 Depot
unit D precinct C2TWO 20 Hall
unit canary precinct canaryONE - Test line
";

const CAUCUS_ROSTER: &str = "\
precinct-tally/roster/v1
county C1 7 3 1 Alder
county C2 5 2 2 Birch
unit A precinct C1 4 Library
unit B precinct C1 3 Mill
unit C precinct C2 2 Depot
unit D precinct C2 1 Hall
";

/// Turns the rule with a winner's share into the Democratic one. The rule among several contests gets the same clauses,
/// with a threshold that is often lowered.
fn with_democratic_clauses(rules: &str) -> String {
    let clauses = "delegates otherwise half-of-leader\ndelegates withdrawn passed-on\n";
    let high_threshold = format!("delegates at-large 5\ndelegates qualify at-least 3/5\n{clauses}");
    let with_leaders = "delegates at-large 4\ndelegates leaders 2\n";
    rules
        .replace("delegates all more-than 1/2\n", clauses)
        .replace("delegates at-large 4\n", with_leaders)
        .replace("delegates at-large 5\n", &high_threshold)
}

/// Each kind as release 1.3 made it, with the safeguards of release 1.2, and without any. The kinds that
/// release 1.2 lacks come last.
#[expect(clippy::too_many_lines, reason = "a table of cases")]
pub(super) fn elections() -> Vec<Election> {
    let with_sheets = COUNT_ROSTER.replace("ONE", "/one").replace("TWO", "/two");
    let count_roster = COUNT_ROSTER.replace("ONE", "").replace("TWO", "");
    let with_satellite = CAUCUS_ROSTER.replace("D precinct C2 1", "D satellite P");
    let districts = "delegates district 1 3\ndelegates district 2 2\ndelegates at-large 4\n";
    let kinds = [
        (
            format!("{FORM}{CANDIDATES}")
                .replace("group yew", "group write-ins Write-ins\ngroup yew"),
            &*count_roster,
        ),
        (format!("{FORM}seats 2\n{CANDIDATES}"), &count_roster),
        (
            format!(
                "{FORM}needs at-least 3/5 of votes\ngroup abstain Abstain\ngroup no No\ngroup yes Yes\n"
            ),
            &count_roster,
        ),
        (
            format!("{FORM}needs more-than 1/3 of ballots\n{CANDIDATES}"),
            &count_roster,
        ),
        (
            format!(
                "{FORM}{districts}delegates qualify at-least 15/100\ndelegates all more-than 1/2\n\
                 delegates rounding largest-fraction\ngroup abstain Abstain\n{CANDIDATES}"
            ),
            &count_roster,
        ),
        (
            format!("{FORM}delegates at-large 7\ndelegates rounding up-from-top\n{CANDIDATES}"),
            &count_roster,
        ),
        (CONTESTS.to_owned(), &with_sheets),
        (
            format!(
                "{VIABILITY}rounding up\nhalf up\nsatellite 1 4\nsatellite 21 5\npool P 2 2 Satellites\n{CANDIDATES}{NATIONAL}"
            ),
            &with_satellite,
        ),
        (
            format!(
                "{VIABILITY}rounding down\nhalf down\nsatellite 1 4\n{CANDIDATES}group zed Zed\n"
            ),
            CAUCUS_ROSTER,
        ),
        (
            format!("{NEVADA}{VIABILITY}rounding up\nhalf up\n{CANDIDATES}{NATIONAL}"),
            CAUCUS_ROSTER,
        ),
    ];
    let safeguards = ["safeguards\nlevel 4\n", "safeguards\n", ""];
    let older_kinds = safeguards
        .iter()
        .flat_map(|safeguards| kinds.iter().map(move |it| (safeguards, it)));
    let election = |(safeguards, (rules, roster)): (&&str, &(String, &str))| {
        let rules = ElectionRules::parse(&format!(
            "precinct-tally/rules/v1\ntitle Night\n{safeguards}{rules}"
        ));
        Election::with_rules("random", rules.unwrap(), roster)
    };
    let line_rules = "line elm several\nline yew never\n";
    let later_kinds = [
        format!("{FORM}{line_rules}{CANDIDATES}group zed Zed\n"),
        format!("{FORM}{districts}delegates rounding most-votes\n{CANDIDATES}"),
        format!(
            "{FORM}{districts}delegates qualify at-least 1/5\ndelegates rounding most-votes-by-part\n{line_rules}{CANDIDATES}"
        ),
    ];
    let later_kinds = later_kinds.map(|rules| (rules, &*count_roster));
    // A new election, with and without an embargo. Its first county lies in both districts.
    let newest = [0, 4, 6, 7, 9].into_iter().flat_map(|kind| {
        let (rules, roster) = &kinds[kind];
        let roster = roster
            .replace(
                "county C2",
                &format!(
                    "county C1-2 {} 2 Alder\ncounty C2",
                    if roster.contains("7 3 1") {
                        "7 3"
                    } else {
                        "- -"
                    }
                ),
            )
            .replace("B precinct C1", "B precinct C1-2");
        ["", "embargo\n"].map(|embargo| {
            election((
                &&*format!("{embargo}safeguards\nlevel 5\n"),
                &(with_democratic_clauses(rules), &roster),
            ))
        })
    });
    let newest: Vec<Election> = newest.collect();
    // Their date is wrong, so their nights begin with trials.
    let live = [0, 6, 7].map(|kind| {
        let mut live = election((&"safeguards\nlevel 5\n", &kinds[kind]));
        live.manifest.kind = ElectionKind::Live;
        live.manifest.opens_at = UnixSeconds::new(live.manifest.opens_at.get() + 7 * 86_400);
        live.manifest.closes_at = live.manifest.opens_at;
        live
    });
    older_kinds
        .chain(later_kinds.iter().map(|it| (&safeguards[0], it)))
        .map(election)
        .chain(live)
        .chain(newest)
        .collect()
}
