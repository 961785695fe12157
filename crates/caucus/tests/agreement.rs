//! Two implementations of the award, which share no code, give the same result for every room.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{Alignments, Award, ElectionRules, GroupId, People, TieKind, Unit, Worksheet, award};

use crate::second::{IOWA, RuleNumbers, SecondAward, second_award, to_second_award};

/// Rules as a file and as the numbers that the second implementation takes.
struct RuleVariant {
    rules: ElectionRules,
    numbers: RuleNumbers,
}

/// The rules of 2020, and rules that differ from them in a share, in the rounding of the threshold, in the rounding of
/// a half, in whether one delegate is elected by groups, and in all of these.
fn rule_variants() -> [RuleVariant; 6] {
    let variant = |changes: &[(&str, &str)], numbers| {
        let mut text = ElectionRules::iowa_2020().to_string();
        for (from, to) in changes {
            assert!(text.contains(from), "{from}");
            text = text.replacen(from, to, 1);
        }
        let rules = ElectionRules::parse(&text).unwrap();
        RuleVariant { rules, numbers }
    };
    let [_, two, three, more] = IOWA.shares;
    let groups_always = |share| [Some((1, 2)), two, three, Some(share)];
    let rounding_down = RuleNumbers {
        rounds_up: false,
        ..IOWA
    };
    [
        variant(&[], IOWA),
        variant(&[("rounding up", "rounding down")], rounding_down),
        variant(&[("half up", "half down")], IOWA),
        variant(
            &[("viability 1 whole-room", "viability 1 1/2")],
            RuleNumbers {
                shares: groups_always(more.unwrap()),
                rounds_up: true,
            },
        ),
        // A share of a fiftieth: a dozen groups are viable, and with few delegates most must realign.
        variant(
            &[("viability 4 15/100", "viability 4 1/50")],
            RuleNumbers {
                shares: [None, two, three, Some((1, 50))],
                rounds_up: true,
            },
        ),
        variant(
            &[
                ("viability 1 whole-room", "viability 1 1/2"),
                ("viability 4 15/100", "viability 4 1/10"),
                ("rounding up", "rounding down"),
                ("half up", "half down"),
            ],
            RuleNumbers {
                shares: groups_always((1, 10)),
                rounds_up: false,
            },
        ),
    ]
}

/// How often each kind of award was compared. Every kind must occur.
#[derive(Debug, Default)]
struct AwardCounts {
    rooms: u64,
    changed_rules: u64,
    whole_room: u64,
    nobody_viable: u64,
    nobody_came: u64,
    settled: u64,
    tied_for_one_more: u64,
    tied_to_give_up: u64,
    tied_to_realign: u64,
    merged: u64,
    multi_prize_ties: u64,
    people_left: u64,
    more_than_signed_in: u64,
    largest_unit: u64,
}

impl AwardCounts {
    fn all(&self) -> [u64; 14] {
        [
            self.rooms,
            self.changed_rules,
            self.whole_room,
            self.nobody_viable,
            self.nobody_came,
            self.settled,
            self.tied_for_one_more,
            self.tied_to_give_up,
            self.tied_to_realign,
            self.merged,
            self.multi_prize_ties,
            self.people_left,
            self.more_than_signed_in,
            self.largest_unit,
        ]
    }

    fn add(&mut self, other: &Self) {
        self.rooms += other.rooms;
        self.changed_rules += other.changed_rules;
        self.whole_room += other.whole_room;
        self.nobody_viable += other.nobody_viable;
        self.nobody_came += other.nobody_came;
        self.settled += other.settled;
        self.tied_for_one_more += other.tied_for_one_more;
        self.tied_to_give_up += other.tied_to_give_up;
        self.tied_to_realign += other.tied_to_realign;
        self.merged += other.merged;
        self.multi_prize_ties += other.multi_prize_ties;
        self.people_left += other.people_left;
        self.more_than_signed_in += other.more_than_signed_in;
        self.largest_unit += other.largest_unit;
    }

    fn record(&mut self, answer: &Award) {
        match answer {
            Award::Settled {
                by_group: seats, ..
            } => {
                self.settled += 1;
                // Each group got one and a smaller one got none, so the smallest had to realign.
                self.merged += u64::from(seats.values().all(|count| count.get() == 1));
            }
            Award::TieToBreak(tie) => {
                self.multi_prize_ties += u64::from(tie.prizes > 1);
                match tie.kind {
                    TieKind::Award => self.tied_for_one_more += 1,
                    TieKind::Reduce => self.tied_to_give_up += 1,
                    TieKind::Merge => self.tied_to_realign += 1,
                }
            }
            Award::OneDelegate { .. } => self.whole_room += 1,
            Award::NobodyViable { .. } => self.nobody_viable += 1,
            Award::NoAttendees => self.nobody_came += 1,
        }
    }
}

/// A fixed sequence of numbers (splitmix64), so that a failing case can be repeated.
struct SplitMix(u64);

impl SplitMix {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        (z ^ (z >> 31)) % limit
    }
}

/// A satellite, and precincts that elect 1 to 36 delegates.
fn units() -> Vec<Unit> {
    let unit = |elect| {
        let line = match elect {
            0 => "unit P-1 satellite CD1 One".to_owned(),
            _ => format!("unit P-1 precinct C {elect} One"),
        };
        Unit::parse_line(&line).unwrap()
    };
    (0..=36).map(unit).collect()
}

/// Compares this many rooms.
fn compare(seed: u64, cases: u64) -> AwardCounts {
    let variants = rule_variants();
    let units = units();
    let ids: Vec<GroupId> = variants[0]
        .rules
        .groups()
        .iter()
        .map(|group| group.id.clone())
        .collect();
    let ids: Vec<&GroupId> = ids.iter().collect();
    let mut random = SplitMix(seed);
    let mut counts = AwardCounts::default();
    for case in 0..cases {
        // Half the rooms are under the rules of 2020; small units, where groups tie and merge, are
        // as frequent as all others together.
        let variant_index = usize::try_from(random.below(10).saturating_sub(4)).unwrap();
        let to_elect = match random.below(10) {
            0 => 0,
            1..=4 => 1 + random.below(5),
            _ => 1 + random.below(36),
        };
        let sizes = sizes(&mut random);
        let counted = sizes.iter().sum::<u64>();
        let leavers = if random.below(3) == 0 {
            random.below(20)
        } else {
            0
        };
        let not_signed_in = if random.below(20) == 0 {
            random.below(8)
        } else {
            0
        };
        let attendees = (counted + leavers).saturating_sub(not_signed_in);
        let RuleVariant { rules, numbers } = &variants[variant_index];
        let unit = &units[usize::try_from(to_elect).unwrap()];
        let answer = award(rules, unit, &sheet(&ids, attendees, &sizes));
        let to_elect = match to_elect {
            0 => 9.min(4 + attendees.saturating_sub(1) / 20),
            _ => to_elect,
        };
        let other = second_award(*numbers, to_elect, attendees, &ids, &sizes);
        assert_eq!(
            to_second_award(&answer),
            other,
            "seed {seed}, case {case}: {to_elect} delegates, {attendees} people, {sizes:?}, {numbers:?}"
        );
        if let SecondAward::Awarded { tied, winners, .. } = &other {
            assert!(*winners < tied.len() || tied.is_empty());
        }
        counts.record(&answer);
        counts.rooms += 1;
        counts.changed_rules += u64::from(variant_index > 0);
        counts.people_left += u64::from(counted < attendees);
        counts.more_than_signed_in += u64::from(counted > attendees);
        counts.largest_unit += u64::from(to_elect == 36);
    }
    counts
}

/// Up to twelve groups: of all sizes, all of one size, or of two sizes that differ by one.
fn sizes(random: &mut SplitMix) -> Vec<u64> {
    let largest = [3, 12, 60, 250, 2000][usize::try_from(random.below(5)).unwrap()];
    let groups = 1 + random.below(12);
    let size = random.below(largest);
    match random.below(8) {
        0 => vec![size; usize::try_from(groups).unwrap()],
        1 => (0..groups).map(|_| size + random.below(2)).collect(),
        _ => (0..groups).map(|_| random.below(largest)).collect(),
    }
}

/// A sheet of which the award reads only the attendance and the final alignment.
fn sheet(ids: &[&GroupId], attendees: u64, sizes: &[u64]) -> Worksheet {
    let cells = ids.iter().zip(sizes);
    let alignments = Alignments {
        attendees: People::new(attendees).unwrap(),
        last: cells
            .map(|(id, size)| ((*id).clone(), People::new(*size).unwrap()))
            .collect(),
        ..Alignments::default()
    };
    alignments.into()
}

/// Both implementations agree on the certain delegates, the tied groups and the number of winners, in a hundred
/// thousand rooms, or in ten million if `TALLY_NIGHTLY` is set.
///
/// The number of each kind of award is printed and checked, so that a run fails if it never compared some kind.
#[test]
fn two_implementations_agree_on_every_room() {
    let nightly = std::env::var_os("TALLY_NIGHTLY").is_some();
    let cases: u64 = if nightly { 10_000_000 } else { 100_000 };
    let threads = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    let threads = u64::try_from(threads).unwrap();
    let counts = std::thread::scope(|scope| {
        let parts: Vec<_> = (0..threads)
            .map(|thread| {
                scope.spawn(move || compare(0x7461_6C6C_7920 + thread, cases.div_ceil(threads)))
            })
            .collect();
        let mut counts = AwardCounts::default();
        for part in parts {
            counts.add(&part.join().unwrap());
        }
        counts
    });
    println!("{counts:?}");
    assert!(counts.rooms >= cases);
    for (index, count) in (0..).zip(counts.all()) {
        assert!(
            count >= cases / 1000,
            "kind {index} was met {count} times: {counts:?}"
        );
    }
}
