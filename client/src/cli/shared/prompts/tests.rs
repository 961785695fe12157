//! Tests of the questions with scripted answers.

use std::collections::VecDeque;

use super::*;
use caucus::ElectionRules;

/// Answers by the beginning of the question. The answer to a question without a script is 0.
#[derive(Default)]
struct Script {
    numbers: Vec<(&'static str, i64)>,
    choices: VecDeque<usize>,
    asked_questions: Vec<String>,
    messages: Vec<String>,
}

impl Prompter for Script {
    fn number(&mut self, question: &str, before: Option<i64>) -> CliResult<i64> {
        self.asked_questions.push(question.to_owned());
        let scripted = self
            .numbers
            .iter()
            .find(|(start, _)| question.starts_with(start));
        Ok(scripted.map_or_else(|| before.unwrap_or(0), |(_, answer)| *answer))
    }

    fn cell(&mut self, question: &str) -> CliResult<Cell> {
        Ok(match self.number(question, None)? {
            -1 => Cell::Unreadable,
            number => Cell::Number(number),
        })
    }

    fn choose(&mut self, question: &str, choices: &[String]) -> CliResult<usize> {
        self.asked_questions
            .push(format!("{question} {}", choices.join("/")));
        self.choices
            .pop_front()
            .ok_or_else(|| CliError::new(Exit::Interrupted, "stopped"))
    }

    fn say(&mut self, text: &str) {
        self.messages.push(text.to_owned());
    }
}

fn unit(delegates: u64) -> Unit {
    Unit::parse_line(&format!("unit P-1 precinct C {delegates} One")).unwrap()
}

/// 50 people and 5 delegates: two groups of 25 have 2.5 each, both round up to 3, and one gives up.
fn tied_script() -> Script {
    Script {
        numbers: vec![
            ("people present", 50),
            ("first alignment, Joe Biden", 25),
            ("first alignment, Elizabeth Warren", 25),
            ("final alignment, Joe Biden", 25),
            ("final alignment, Elizabeth Warren", 25),
            ("delegates, Joe Biden", 3),
            ("delegates, Elizabeth Warren", 2),
        ],
        ..Script::default()
    }
}

fn ask(
    script: &mut Script,
    typed_sheet: RawWorksheet,
) -> (CliResult<RawWorksheet>, Vec<RawWorksheet>) {
    let mut saves = Vec::new();
    let rules = ElectionRules::iowa_2020();
    let sheet = ask_sheet(script, &unit(5), &rules, typed_sheet, |raw| {
        saves.push(raw.clone());
        Ok(())
    });
    (sheet, saves)
}

#[test]
fn a_game_of_chance_is_asked_for_when_the_rules_say_that_one_is_due() {
    let mut script = tied_script();
    script.choices = VecDeque::from([0, 1]);
    let (sheet, _) = ask(&mut script, RawWorksheet::default());
    let sheet = sheet.unwrap();
    let [game] = sheet.ties.as_slice() else {
        panic!("one game: {:?}", sheet.ties)
    };
    assert_eq!(game.kind, TieKind::Reduce);
    assert_eq!(
        (game.chance, game.settled_for.as_str()),
        (Chance::Coin, "warren")
    );
    let worksheet = sheet.check(&unit(5), &ElectionRules::iowa_2020()).unwrap();
    let award = caucus::award(&ElectionRules::iowa_2020(), &unit(5), &worksheet);
    assert!(matches!(award, Award::Settled { .. }), "{award:?}");
    let transcript = script.messages.join("\n");
    assert!(
        transcript.contains("a game of chance is due"),
        "{transcript}"
    );
    assert!(
        transcript.contains("the award: Joe Biden 3, Elizabeth Warren 2"),
        "{transcript}"
    );
}

#[test]
fn a_game_that_nobody_remembers_stays_open() {
    let mut script = tied_script();
    script.choices = VecDeque::from([2]);
    let (sheet, _) = ask(&mut script, RawWorksheet::default());
    assert_eq!(sheet.unwrap().ties, []);
}

#[test]
fn no_game_is_asked_for_where_none_is_due() {
    let mut script = tied_script();
    script.numbers = vec![
        ("people present", 50),
        ("first alignment, Joe Biden", 50),
        ("final alignment, Joe Biden", 50),
        ("delegates, Joe Biden", 5),
    ];
    let (sheet, _) = ask(&mut script, RawWorksheet::default());
    assert_eq!(sheet.unwrap().ties, []);
    assert!(
        !script
            .asked_questions
            .iter()
            .any(|question| question.contains("settled"))
    );
}

/// The script has no answer to the game of chance. All answers before it are kept.
#[test]
fn every_answer_is_kept_before_the_next_question() {
    let mut script = tied_script();
    let (sheet, saves) = ask(&mut script, RawWorksheet::default());
    assert!(sheet.is_err(), "the script has no answer to the game");
    let last = saves.last().unwrap();
    assert_eq!(last.room["attendees"], 50);
    assert_eq!(last.groups["warren"]["final"], 25);
    let groups = ElectionRules::iowa_2020().groups().len();
    assert_eq!(saves.len(), 1 + 2 * groups);
}

#[test]
fn prompts_offer_earlier_answers_again() {
    let mut first = tied_script();
    first.choices = VecDeque::from([0, 1]);
    let (typed_sheet, _) = ask(&mut first, RawWorksheet::default());
    let typed_sheet = typed_sheet.unwrap();
    // The second run accepts every default, and the game is not asked for again.
    let mut second = Script::default();
    let (resumed_sheet, _) = ask(&mut second, typed_sheet.clone());
    assert_eq!(resumed_sheet.unwrap(), typed_sheet);
}

#[test]
fn a_game_of_other_counts_is_asked_for_anew() {
    let mut first = tied_script();
    first.choices = VecDeque::from([0, 1]);
    let (typed_sheet, _) = ask(&mut first, RawWorksheet::default());
    let mut second = Script {
        numbers: vec![("final alignment, Elizabeth Warren", 20)],
        ..Script::default()
    };
    let (resumed_sheet, _) = ask(&mut second, typed_sheet.unwrap());
    assert_eq!(resumed_sheet.unwrap().ties, []);
}

#[test]
fn a_second_record_is_asked_for_without_any_comparison() {
    let mut script = Script {
        numbers: vec![("people present", -1), ("delegates, Joe Biden", 3)],
        ..Script::default()
    };
    let sheet = ask_second_entry(&mut script, &unit(5), &ElectionRules::iowa_2020()).unwrap();
    assert_eq!(sheet.room["attendees"], Cell::Unreadable);
    assert_eq!(sheet.groups["biden"]["delegates"], Cell::Number(3));
    assert_eq!(script.messages.len(), 1);
}

#[test]
fn sheet_and_attested_ask_for_the_contests_of_the_unit_in_the_order_of_the_paper() {
    let rules = ElectionRules::parse(
        "precinct-tally/rules/v1\ntitle Polls\nroom ballots Ballots\neach blank Blank\ncolumn votes Votes\n\
         result votes\ncontest mayor Mayor\ngroup ash Ash\ncontest clerk Clerk\ngroup elm Elm\n\
         contest dues Dues\ngroup yes Yes\nsheet a mayor clerk\nsheet b mayor dues\n",
    )
    .unwrap();
    let unit = Unit::parse_line("unit P-1 precinct C/b - One").unwrap();
    let script = || Script {
        numbers: vec![
            ("Ballots", 9),
            ("Votes, Ash", 9),
            ("Votes, Yes", 7),
            ("Blank, Dues", 2),
        ],
        ..Script::default()
    };
    let mut first = script();
    let mut second = script();
    let raw = ask_sheet(&mut first, &unit, &rules, RawWorksheet::default(), |_| {
        Ok(())
    });
    let report = raw.unwrap().check(&unit, &rules).unwrap();
    let entry = ask_second_entry(&mut second, &unit, &rules).unwrap();
    let entry = entry.check(&unit, &rules, Vec::new()).unwrap();
    let questions = [
        "Ballots",
        "Votes, Ash",
        "Blank, Mayor",
        "Votes, Yes",
        "Blank, Dues",
    ];
    assert_eq!(first.asked_questions, questions);
    assert_eq!(second.asked_questions, questions);
    assert_eq!(entry.as_worksheet().as_ref(), Some(&report));
    let summary = describe::sheet_summary(&rules, &unit, &report);
    assert_eq!(
        summary.split_whitespace().collect::<Vec<_>>().join(" "),
        "One (P-1) Ballots 9 Mayor Votes Ash 9 Blank 0 Dues Votes Yes 7 Blank 2"
    );
}
