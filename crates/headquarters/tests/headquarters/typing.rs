//! A whole night of typing by people who get one figure in a hundred wrong: by a digit, by two swapped digits, or by a
//! row. At the end, a figure is only wrong if two people have made the same mistake.

use std::collections::BTreeMap;

use headquarters::{DeskAction, DeskReply, Ending, Mail, Queue, Role};
use tlog::{b64, sha256};

use crate::room::Room;

const SHEETS: u32 = 1_765;
const FIGURES: usize = 36;

/// One figure in this many is typed wrong.
const FIGURES_PER_TYPO: u64 = 100;

struct Xorshift(u64);

impl Xorshift {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % bound
    }
}

type Figures = BTreeMap<String, String>;

fn figure_name(row: usize) -> String {
    format!("figure {row:02}")
}

/// The figures of a precinct's sheet. Most groups are small.
fn random_sheet(random: &mut Xorshift) -> Vec<u64> {
    let figures = (0..FIGURES).map(|_| {
        let max_people = [3, 12, 40, 180][usize::try_from(random.below(4)).unwrap()];
        random.below(max_people)
    });
    figures.collect()
}

fn type_figure(sheet: &[u64], row: usize, random: &mut Xorshift) -> u64 {
    let figure = sheet[row];
    if random.below(FIGURES_PER_TYPO) != 0 {
        return figure;
    }
    match random.below(3) {
        // The row above or below.
        0 => sheet[(row + 1) % sheet.len()],
        // Two digits are swapped.
        1 if figure > 9 => figure / 100 * 100 + figure % 10 * 10 + figure / 10 % 10,
        // Another digit.
        _ => figure - figure % 10 + (figure % 10 + 1 + random.below(9)) % 10,
    }
}

/// A person takes the next sheet, types it, and looks again at the figures that another person has read differently. If
/// both agree, the person signs.
fn type_next_sheet(
    room: &mut Room,
    person: u32,
    sheets: &BTreeMap<String, Vec<u64>>,
    random: &mut Xorshift,
) -> bool {
    let Some(item) = room.take_next(person, Queue::Photos) else {
        return false;
    };
    let subject = item.remarks[0].text.clone();
    let sheet = &sheets[&subject];
    let mut typed: Figures = (0..FIGURES)
        .map(|row| {
            (
                figure_name(row),
                type_figure(sheet, row, random).to_string(),
            )
        })
        .collect();
    let id = item.id;
    let mut attempts = 0;
    loop {
        let act = DeskAction::Read {
            item: id,
            figures: typed.clone(),
            note: Some(serde_json::to_string(&typed).unwrap()),
        };
        assert!(matches!(room.act(person, act), DeskReply::Done { .. }));
        let item_view = room.item_of(person).unwrap();
        if item_view.to_sign.is_some() {
            let ending = Ending::Recorded { leaf: subject };
            room.act(person, DeskAction::End { item: id, ending });
            return true;
        }
        attempts += 1;
        if attempts > 1 || item_view.differs_in.is_empty() {
            room.act(
                person,
                DeskAction::Later {
                    item: id,
                    minutes: 0,
                },
            );
            return true;
        }
        for row in (0..FIGURES).filter(|row| item_view.differs_in.contains(&figure_name(*row))) {
            typed.insert(
                figure_name(row),
                type_figure(sheet, row, random).to_string(),
            );
        }
    }
}

#[test]
fn of_sixty_thousand_figures_fewer_than_five_stay_wrong() {
    let people: Vec<(u32, Role)> = (2..=13).map(|number| (number, Role::Operator)).collect();
    let mut room = Room::at_first_rule_level(&[vec![(1, Role::Mailbox)], people.clone()].concat());
    let mut random = Xorshift(88_172_645_463_325_252);
    room.sign_in(1);
    for (number, _) in &people {
        room.sign_in(*number);
    }
    let mut wrong_in_one_reading = 0_usize;
    let mut wrong = 0_usize;
    let mut readings = 0_usize;
    let mut all_sheets = BTreeMap::new();
    // The sheets come in a few at a time.
    for batch in 0..SHEETS.div_ceil(12) {
        let mut sheets = BTreeMap::new();
        for number in batch * 12..(batch * 12 + 12).min(SHEETS) {
            let subject = format!("sheet {number}");
            let figures = random_sheet(&mut random);
            wrong_in_one_reading += (0..FIGURES)
                .filter(|row| type_figure(&figures, *row, &mut random) != figures[*row])
                .count();
            sheets.insert(subject.clone(), figures);
            room.act(
                1,
                DeskAction::Mail(Mail {
                    hash: b64::encode_hash(&sha256(subject.as_bytes())),
                    sender: String::new(),
                    subject: subject.clone(),
                    text: String::new(),
                    unit: None,
                    images: Vec::new(),
                    remarks: vec![subject],
                }),
            );
        }
        let mut idle = 0;
        while idle < people.len() {
            for (person, _) in &people {
                room.now += 1_000;
                room.act(*person, DeskAction::Stay);
                if type_next_sheet(&mut room, *person, &sheets, &mut random) {
                    readings += 1;
                    idle = 0;
                } else {
                    idle += 1;
                }
            }
        }
        all_sheets.extend(sheets);
    }
    for item in room.ended_items() {
        let sheet = &all_sheets[&item.remarks[0].text];
        let agreed = item.agreed_figures().unwrap();
        let is_wrong = |row: &usize| agreed[&figure_name(*row)] != sheet[*row].to_string();
        wrong += (0..FIGURES).filter(is_wrong).count();
    }
    let all = FIGURES * usize::try_from(SHEETS).unwrap();
    println!(
        "figures {{\"figures\":{all},\"wrong_with_one_reading\":{wrong_in_one_reading},\"wrong_at_the_end\":{wrong},\"readings\":{readings}}}"
    );
    assert!(wrong_in_one_reading > 500, "too few mistakes were planted");
    assert!(wrong < 5, "{wrong} figures are wrong");
}
