//! Describes a leaf in plain words before it is signed, and formats sheets for people.
//!
//! The description covers every line of the note. A line without a description must not be signed.

mod amend;

use caucus::{
    Cell, Column, ColumnId, ElectionRules, FindingCode, GroupId, SheetRules, Slot, Standing, Tie,
    TieKind, Unit, UnitId, UnitKind, Worksheet,
};
use receipt::leaf::{
    Attest, AttestedFigures, Channel, ClaimedCell, Close, Decision, Dispute, Earlier, Enrol,
    Figures, KeyPurpose, NewCount, Review, Revoke, RosterEdit, Scope, Submission, YesNo,
};
use receipt::{Election, Leaf, ShortCode};
use results::page::area_name;
use tlog::LeafHash;

use super::{Joined, Wording, findings};

const NAME_WIDTH: usize = 17;

/// A precinct's state as a node sends it, in words for people. A state of a later release keeps its name.
pub(crate) fn state_text(code: &str) -> &str {
    Standing::parse(code).map_or(code, |it| it.in_words())
}

/// What a leaf beside the current report is, in words for people. A state of a later release keeps its name.
pub(crate) fn other_record_text(code: &str) -> &str {
    match code {
        "agrees" => "another report with the same figures",
        "differs" => "another report with other figures",
        "superseded" => "a report that a correction has replaced",
        "voided" => "a report that was voided",
        "stray" => "a report that does not count",
        "attests" => "a second entry",
        "attestation, agrees" => "a second entry with the figures that count now",
        "attestation, differs" => "a second entry with other figures",
        "attestation, nothing to compare with yet" => "a second entry that waits for a report",
        "attestation, agrees as far as it could be read" => {
            "a second entry that agrees as far as it could be read"
        }
        other => other,
    }
}

/// The person who has a precinct's key.
pub(crate) const fn slot_holder(slot: Slot) -> &'static str {
    match slot {
        Slot::A => "the chair",
        Slot::B => "the chair's sealed spare",
        Slot::S => "the secretary",
    }
}

/// Describes a leaf: first its kind, then one line for each fact.
pub(crate) fn leaf_lines(leaf: &Leaf, election: &Election, wording: &Wording) -> Vec<String> {
    let describer = Describer { election, wording };
    let mut lines = describer.act(leaf);
    // The reason of a certification is not a person's text. It names the totals, which have their own line.
    if let Some(reason) = leaf.reason()
        && (wording.is_json() || !is_certification(leaf))
    {
        lines.push(row("reason", reason.as_str()));
    }
    lines
}

pub(crate) fn is_certification(leaf: &Leaf) -> bool {
    matches!(leaf, Leaf::Close(close) if close.certified_totals().is_some())
}

/// A short summary of a sheet, to compare with the paper.
pub(crate) fn sheet_summary(rules: &ElectionRules, unit: &Unit, worksheet: &Worksheet) -> String {
    let heading = match rules.award() {
        Some(_) => {
            let people = rules.attendees(worksheet);
            format!("{} ({}), {people} people", unit.name, unit.id)
        }
        None => format!("{} ({})", unit.name, unit.id),
    };
    // The heading already has the number of people, which the form of Iowa 2020 lists first.
    let skipped_rows = usize::from(rules.form().column(ColumnId::ATTENDEES).is_some());
    let lines = column_lines(rules, worksheet);
    let columns = lines.into_iter().skip(skipped_rows);
    std::iter::once(heading).chain(columns).joined("\n")
}

/// A sheet's columns and games of chance, one line each.
pub(crate) fn column_lines(rules: &ElectionRules, worksheet: &Worksheet) -> Vec<String> {
    let figures = Figures {
        worksheet: worksheet.clone(),
        evidence: Vec::new(),
    };
    sheet_lines(rules, &figures.to_attested(), &Wording::from_rules(rules))
}

pub(crate) fn cell(rules: &SheetRules, cell: &Cell, wording: &Wording) -> String {
    let column = rules.form().column(cell.column);
    let column = column.map_or(cell.column.as_str(), |column| &column.name);
    let uses_names = rules.has_contests() || !wording.is_json();
    match &cell.group {
        Some(group) if uses_names && let Some(name) = rules.row_name(group) => {
            format!("{name}, {column}")
        }
        Some(group) => format!("{group} {column}"),
        None => column.to_owned(),
    }
}

pub(crate) fn group(rules: &SheetRules, id: &GroupId) -> String {
    let group = rules.group(id);
    group.map_or_else(|| id.to_string(), |group| group.name.clone())
}

pub(crate) fn unit(election: &Election, id: &UnitId) -> String {
    let roster_unit = election.latest_version().roster().unit(id);
    roster_unit.map_or_else(|| id.to_string(), |unit| format!("{} ({id})", unit.name))
}

/// Everything that a unit's line of the roster says.
pub(crate) fn roster_line(election: &Election, unit: &Unit) -> String {
    let rules = election.latest_version().rules();
    let area = area_name(election.latest_version().roster(), rules, unit);
    let details = match &unit.kind {
        UnitKind::Satellite { pool } => format!("pool {area} ({pool})"),
        UnitKind::Precinct {
            county,
            size,
            sheet,
        } => {
            let noun = rules.award().map_or("voter", |_| "delegate");
            let size = size.map_or_default(|it| format!(", {}", caucus::count_with_noun(it, noun)));
            let sheet = sheet.as_ref().map_or_default(|it| format!(", sheet {it}"));
            format!("county {area} ({county}){size}{sheet}")
        }
    };
    format!("{} ({}), {details}", unit.name, unit.id)
}

/// The name of the units that a publish or hold concerns.
pub(crate) fn scope(election: &Election, scope: &Scope, wording: &Wording) -> String {
    match scope {
        Scope::All => format!("all {}", wording.screen_or_json("precincts", "units")),
        Scope::County(id) => match election.latest_version().roster().county(id) {
            Some(county) => format!("county {} ({id})", county.name),
            None => format!("county {id}"),
        },
        Scope::Unit(id) => unit(election, id),
    }
}

/// A list for a sentence, which only counts the names after the first `limit`. `None` if there are no names.
pub(crate) fn abridged_list(mut names: Vec<String>, limit: usize) -> Option<String> {
    let unlisted_count = names.len().saturating_sub(limit);
    names.truncate(limit);
    names.extend((unlisted_count > 0).then(|| format!("{unlisted_count} more")));
    (!names.is_empty()).then(|| caucus::list_in_words(&names, "and"))
}

/// The short code of a leaf, as printed on receipts.
pub(crate) fn leaf_code(hash: &LeafHash) -> String {
    format!("code {}", ShortCode::of_leaf(hash))
}

pub(crate) fn row(name: &str, value: impl AsRef<str>) -> String {
    let line = format!("  {name:<NAME_WIDTH$} {}", value.as_ref());
    line.trim_end().to_owned()
}

fn tie_text(tie: &Tie, wording: &Wording) -> String {
    let groups = tie.groups().iter().map(|it| wording.row_name(it.as_str()));
    let (prize, verdict) = match tie.kind() {
        TieKind::Award => ("a delegate more", "won by"),
        TieKind::Reduce => ("a delegate fewer", "lost by"),
        TieKind::Merge => ("who must realign", "lost by"),
    };
    format!(
        "{prize} between {}: {verdict} {} by {}",
        groups.joined(", "),
        wording.row_name(tie.settled_for().as_str()),
        tie.chance()
    )
}

/// The room's numbers, the columns and the games of chance. Groups with zero people are left out; `?` is an unreadable
/// cell.
fn sheet_lines(rules: &ElectionRules, figures: &AttestedFigures, wording: &Wording) -> Vec<String> {
    let cell_text =
        |cell: &Option<u64>| cell.map_or_else(|| "?".to_owned(), |number| number.to_string());
    let total_row = |sheet: &Worksheet<_>, column: &Column| {
        let number = sheet.get(&Cell::total(column.id)).map(cell_text);
        row(&column.name, number.unwrap_or_default())
    };
    let full_sheet = &figures.worksheet;
    let form = rules.form();
    let room_columns = form.room_columns().iter();
    let mut lines: Vec<String> = room_columns.map(|it| total_row(full_sheet, it)).collect();
    let contests = rules.contests_in_order();
    for (contest_rules, sheet) in contests.filter_map(|it| Some((it, full_sheet.of_contest(it)?))) {
        lines.extend(contest_rules.contest_heading().map(|it| it.name.clone()));
        lines.extend(form.group_columns().iter().map(|column| {
            let cells = sheet.column(column.id).iter();
            let cells = cells.filter(|(_, number)| *number != Some(0));
            let cells = cells.filter_map(|(cell, number)| {
                let group = cell.group.as_ref()?;
                // The contest's name is in the line above.
                let name = contest_rules.group(group).filter(|_| !wording.is_json());
                let name = name.map_or(group.as_str(), |it| &it.name);
                Some(format!("{name} {}", cell_text(number)))
            });
            let separator = wording.screen_or_json(", ", "  ");
            row(&column.name, cells.joined(separator))
        }));
        if rules.has_contests() {
            let contest_columns = contest_rules.per_contest_columns().iter();
            lines.extend(contest_columns.map(|column| total_row(&sheet, column)));
        }
    }
    let ties = full_sheet.ties.iter();
    lines.extend(ties.map(|tie| row("chance", tie_text(tie, wording))));
    lines
}

/// Describes leaves with the election's names of units and groups.
struct Describer<'a> {
    election: &'a Election,
    wording: &'a Wording,
}

impl Describer<'_> {
    fn act(&self, leaf: &Leaf) -> Vec<String> {
        match leaf {
            Leaf::Manifest(it) => vec![
                format!("Manifest {} of {}", it.version, it.header.election),
                row("text", tlog::b64::encode_hash(&it.genesis())),
            ],
            Leaf::Activate(activate) => vec![
                "Activate a successor manifest".to_owned(),
                row("manifest", tlog::b64::encode_hash(&activate.manifest)),
            ],
            Leaf::Submission(submission) => self.submission(submission),
            Leaf::Attest(attest) => self.attest(attest),
            Leaf::Review(review) => self.review(review),
            Leaf::Void(void) => {
                let unit = self.unit(&void.unit);
                let heading = format!("Void the current report of {unit}; the log keeps it");
                let label = self.wording.screen_or_json("report", "goes");
                vec![heading, row(label, leaf_code(&void.of))]
            }
            Leaf::Dispute(dispute) => self.dispute(dispute),
            Leaf::Answer(answer) => {
                let verdict = match answer.upheld {
                    YesNo::Yes => "was right",
                    YesNo::No => "was not right",
                };
                vec![
                    format!("Answer a dispute: the campaign {verdict}"),
                    row("dispute", leaf_code(&answer.to)),
                ]
            }
            Leaf::CellCorrection(correction) => self.correction(correction),
            Leaf::Recanvass(recount) => self.recount("Recanvass", recount),
            Leaf::Recount(recount) => self.recount("Recount", recount),
            Leaf::Publish(publish) => vec![format!(
                "Show the results of {} on the result pages and feeds",
                scope(self.election, &publish.scope, self.wording)
            )],
            Leaf::Hold(hold) => self.hold(&hold.scope),
            Leaf::Enrol(enrol) => self.enrol(enrol),
            Leaf::Vouchers(it) => vec![format!("Give {} telephone codes", self.unit(&it.unit))],
            Leaf::Revoke(revoke) => revocation(revoke, self.wording),
            Leaf::Roster(change) => vec![self.roster_change(&change.edit)],
            Leaf::Amend(amend) => amend::amendment_lines(amend, self.election),
            Leaf::Ruling(ruling) => vec![
                "Record a ruling of the party; it cannot be replaced".to_owned(),
                format!(
                    "  {}",
                    ruling.in_words(self.election.latest_version().rules())
                ),
            ],
            Leaf::Close(close) => self.close(close),
            Leaf::Totals(_) => vec!["Totals, derived from the log".to_owned()],
        }
    }

    fn close(&self, close: &Close) -> Vec<String> {
        let Some(totals) = close.certified_totals() else {
            return vec!["Mark all reports from here on as late".to_owned()];
        };
        let noun = self.wording.screen_or_json("entry", "leaf");
        vec![
            "Certify the results; reports from here on are marked as late".to_owned(),
            row("totals", format!("{noun} {}", totals.index)),
            row("dated", self.wording.time_text(close.header.time)),
        ]
    }

    fn attest(&self, attest: &Attest) -> Vec<String> {
        let source = match attest.channel {
            Channel::Paper => "read from the paper sheet",
            Channel::Phone => "taken down by telephone",
            Channel::Photo => "read from a photograph of the sheet",
            Channel::Room => "written down in the room",
        };
        let title = self.wording.screen_or_json("Second entry", "Second record");
        let heading = format!("{title} of {}, {source}", self.unit(&attest.unit));
        self.with_sheet(vec![heading], &attest.figures)
    }

    fn dispute(&self, dispute: &Dispute) -> Vec<String> {
        let heading = format!("Dispute the current report of {}", self.unit(&dispute.unit));
        let mut lines = vec![heading, row("disputed", leaf_code(&dispute.of))];
        for ClaimedCell { cell, claimed } in &dispute.cells {
            let cell = self::cell(self.rules(), cell, self.wording);
            lines.push(row("should be", format!("{cell}: {claimed}")));
        }
        lines
    }

    fn hold(&self, held_scope: &Scope) -> Vec<String> {
        let scope = scope(self.election, held_scope, self.wording);
        vec![match held_scope {
            Scope::All => format!("Withhold the results of {scope}"),
            Scope::County(_) | Scope::Unit(_) => format!("Leave {scope} out of the totals"),
        }]
    }

    fn enrol(&self, enrol: &Enrol) -> Vec<String> {
        let holder_text = match &enrol.purpose {
            KeyPurpose::Slot { unit, slot } if self.wording.is_json() => {
                format!("slot {slot} of {}", self.unit(unit))
            }
            KeyPurpose::Slot { unit, slot } => {
                format!("{} of {}", slot_holder(*slot), self.unit(unit))
            }
            KeyPurpose::Role(role) if self.wording.is_json() => format!("role {role}"),
            KeyPurpose::Role(role) => format!("the role {role}"),
        };
        let verb = self.wording.screen_or_json("Add", "Enrol");
        let key = format!("{} {}", enrol.key.name(), enrol.key.id());
        let mut lines = vec![format!("{verb} a key for {holder_text}"), row("key", key)];
        let replaces = enrol.replaces.iter();
        lines.extend(replaces.map(|key| row("replaces", key.to_string())));
        lines
    }

    fn submission(&self, submission: &Submission) -> Vec<String> {
        let unit = self.unit(&submission.unit);
        let source = match submission.channel {
            None => "",
            Some(Channel::Paper) => ", keyed from the paper sheet",
            _ if submission.is_call_without_code() => ", by telephone, without a code",
            Some(Channel::Phone) => ", taken down by telephone",
            Some(Channel::Photo) => ", keyed from a photograph of the sheet",
            Some(Channel::Room) => ", written down in the room",
        };
        let title = if submission.seq == 1 {
            "Report".to_owned()
        } else {
            format!("Report {}, a correction,", submission.seq)
        };
        let mut lines = vec![format!("{title} of {unit}{source}")];
        let superseded_leaf = submission.supersedes.as_ref();
        lines.extend(superseded_leaf.map(|leaf| row("in place of", leaf_code(leaf))));
        let voucher = submission.voucher.as_ref();
        let label = self.wording.screen_or_json("telephone code", "voucher");
        lines.extend(voucher.map(|code| row(label, code.to_string())));
        self.with_sheet(lines, &submission.figures.to_attested())
    }

    fn review(&self, review: &Review) -> Vec<String> {
        let unit = self.unit(&review.unit);
        let noun = self.wording.screen_or_json("precinct", "unit");
        let heading = match &review.decision {
            Decision::Accept => format!("Accept the current report of {unit}"),
            Decision::Take(_) => format!("Take other figures for {unit}"),
            Decision::Ask => format!("Ask the chair of {unit}; the {noun} stays under review"),
            Decision::Hold => format!("Put {unit} under review"),
        };
        let report_label = self.wording.screen_or_json("current report", "stands");
        let mut lines = vec![heading, row(report_label, leaf_code(&review.of))];
        if let Decision::Take(leaf) = &review.decision {
            lines.push(row("figures from", leaf_code(leaf)));
        }
        let label = match review.decision {
            Decision::Accept => "settles",
            Decision::Take(_) | Decision::Ask | Decision::Hold => "about",
        };
        for code in &review.findings {
            let text = match FindingCode::parse(code.as_str()) {
                Some(finding) if self.wording.is_json() => {
                    let text = caucus::Finding::new(finding, Vec::new(), String::new()).for_chair();
                    format!("{}: {text}", code.as_str())
                }
                Some(_) | None => findings::describe_code(code.as_str()),
            };
            lines.push(row(label, text));
        }
        lines
    }

    fn recount(&self, kind: &str, recount: &NewCount) -> Vec<String> {
        let adopt = match recount.adopt {
            YesNo::Yes if self.wording.is_json() => "these figures become the unit's",
            YesNo::Yes => "these figures become the precinct's",
            YesNo::No => "recorded beside the current figures",
        };
        let heading = format!("{kind} of {}: {adopt}", self.unit(&recount.unit));
        self.with_sheet(vec![heading], &recount.figures.to_attested())
    }

    fn correction(&self, correction: &receipt::leaf::CellCorrection) -> Vec<String> {
        let after = &correction.figures.worksheet;
        let before = after.clone().with(correction.was.iter().cloned());
        let changes = super::current_report::change_lines(self.rules(), &before, after);
        let unit = self.unit(&correction.unit);
        let mut lines = vec![format!("Correct these figures of {unit}; all others stay")];
        lines.extend(changes.iter().map(|change| row("change", change)));
        lines
    }

    fn with_sheet(&self, mut lines: Vec<String>, figures: &AttestedFigures) -> Vec<String> {
        lines.extend(sheet_lines(self.rules(), figures, self.wording));
        for file in &figures.evidence {
            let media_type = file.media_type.as_str();
            let hash = file.hash.to_hex();
            let text = format!("{media_type}, {} bytes, sha256 {hash}", file.byte_count);
            lines.push(row("evidence", text));
        }
        lines
    }

    fn roster_change(&self, edit: &RosterEdit) -> String {
        match edit {
            RosterEdit::Add(unit) if self.wording.is_json() => {
                format!("Add to the roster: {}", unit.to_line())
            }
            RosterEdit::Add(unit) => {
                format!("Add to the roster: {}", roster_line(self.election, unit))
            }
            RosterEdit::Close(unit) => format!(
                "{} does not meet; reports for it do not count",
                self.unit(unit)
            ),
            RosterEdit::Merge {
                from,
                into,
                delegates,
            } => {
                let from = self.unit(from);
                let into = self.unit(into);
                match (self.rules().award(), delegates.get()) {
                    (Some(_), _) => format!(
                        "{from} meets together with {into}, which elects {} from now on",
                        caucus::count_with_noun(delegates, "delegate")
                    ),
                    (None, 0) => format!("{from} meets together with {into}"),
                    (None, voters) => {
                        format!("{from} meets together with {into}; {voters} people may vote there")
                    }
                }
            }
            RosterEdit::Withdraw(group) => {
                let name = self::group(self.rules(), group);
                let consequence = self.wording.screen_or_json(
                    "votes for this candidate are still recorded and shown",
                    "reports that count people for it are flagged",
                );
                format!("{name} ({group}) has withdrawn; {consequence}")
            }
        }
    }

    fn rules(&self) -> &ElectionRules {
        self.election.latest_version().rules()
    }

    fn unit(&self, id: &UnitId) -> String {
        unit(self.election, id)
    }
}

fn revocation(revoke: &Revoke, wording: &Wording) -> Vec<String> {
    let validity = match revoke.earlier {
        Earlier::Doubt => wording.screen_or_json(
            "in doubt: its precincts come under review; their figures still count",
            "in doubt: its units come under review; their figures still count",
        ),
        Earlier::Stand => wording.screen_or_json("stay valid", "stand"),
    };
    vec![
        "Revoke a key: it can no longer sign".to_owned(),
        row("key", revoke.key.to_string()),
        row("earlier acts", validity),
    ]
}
