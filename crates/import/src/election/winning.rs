//! Reads how a contest is won from the cells, the name and the options that say it.

use caucus::{Base, ColumnId, Method, RequiredShare};
use files::text::{self, has_listed_word, is_listed_word, words};

const NUMBER_WORDS: &str = "one two three four five six seven eight nine ten eleven twelve";

/// Words that may stand between `vote for` and its number.
const FILLER_WORDS: &str = "up to no not more than any at most only hasta";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct WinningRule {
    /// How many candidates are elected.
    pub seats: Option<u8>,
    /// For how many candidates a voter may vote.
    pub marks: Option<u8>,
    pub threshold: Option<Threshold>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Threshold {
    /// The most votes are enough.
    Plurality,
    Share(RequiredShare),
}

impl Threshold {
    /// The error has the forms that are understood.
    pub fn parse(text: &str) -> Result<Self, String> {
        if ["", "none", "plurality", "mostvotes"].contains(&words(text).concat().as_str()) {
            return Ok(Self::Plurality);
        }
        let plain = text::without_exponent(text);
        RequiredShare::read(plain.as_deref().unwrap_or(text)).map(Self::Share).ok_or_else(|| {
            format!(
                "`{text}` is not a threshold; write `majority`, `two thirds` or `60%`, with `of ballots` behind it if \
                 blank ballots count, or `none`"
            )
        })
    }

    /// Whether it needs no number of ballots.
    pub(super) fn is_of_votes(self) -> bool {
        let share = self.required_share();
        share.is_none_or(|it| it.base == Base::Votes)
    }

    pub(super) const fn required_share(self) -> Option<RequiredShare> {
        match self {
            Self::Plurality => None,
            Self::Share(share) => Some(share),
        }
    }
}

impl WinningRule {
    /// Reads the cells of one row, which may be empty.
    pub(super) fn from_cells(cells: [&str; 3]) -> Result<Self, String> {
        let [seats, marks, threshold] = cells;
        if let Some(refusal) = cells.into_iter().find_map(unsupported_method_warning) {
            return Err(refusal);
        }
        let parse_count = |cell: &str| {
            let plain_number = text::without_exponent(cell);
            let number = plain_number.as_deref().unwrap_or(cell);
            let integer = number.trim_end_matches(".0").trim_end_matches(",0");
            let parts = words(integer);
            let counts = parts.iter().filter_map(|it| parse_small_number(it));
            let counts: Vec<u8> = counts.collect();
            match counts[..] {
                _ if words(cell).is_empty() => Ok(None),
                [count] => Ok(Some(count)),
                _ => Err(format!(
                    "`{cell}` is not a number of seats or marks; write a number from 1 to 64"
                )),
            }
        };
        let threshold = (!threshold.is_empty()).then(|| Threshold::parse(threshold));
        Ok(Self {
            seats: parse_count(seats)?,
            marks: parse_count(marks)?,
            threshold: threshold.transpose()?,
        })
    }

    /// What a name says: `Board (vote for two)`, `Trustees, 3 seats`, `Bylaws (two thirds needed)`.
    pub fn of_name(name: &str) -> Self {
        let mut rule = Self {
            marks: marks_after(&words(name), &["vote", "for"]),
            ..Self::default()
        };
        let name = name.replace(" - ", ",");
        let parts = name.split(['(', ')', '[', ']', ',', ':', ';', '–', '—']);
        for remark in parts.skip(1) {
            let remark_words = words(remark);
            let verb = remark_words.first().map(String::as_str);
            let verb = verb.filter(|it| is_listed_word(it, "choose select pick mark elect"));
            rule.marks = rule
                .marks
                .or_else(|| marks_after(&remark_words, &[verb?]))
                .or_else(|| marks_after(&remark_words, &["vote", "por"]));
            let seat_words = "seats openseats positions vacancies tobeelected puestos";
            if let Some((count, rest)) = remark_words.split_first()
                && is_listed_word(&rest.concat(), seat_words)
            {
                rule.seats = parse_small_number(count);
            }
            let requirement_stems = ["need", "requir", "majority"];
            let has_stem =
                |word: &String| requirement_stems.iter().any(|stem| word.starts_with(stem));
            let is_requirement = remark_words.iter().any(has_stem);
            let share = RequiredShare::read(remark).filter(|_| is_requirement);
            rule.threshold = rule.threshold.or_else(|| share.map(Threshold::Share));
        }
        rule
    }

    pub const fn has_seats_or_marks(self) -> bool {
        self.seats.is_some() || self.marks.is_some()
    }

    /// Both statements together. The error names their contradiction.
    pub fn merge(self, other: Self) -> Result<Self, String> {
        let counts = [
            ("seats", self.seats, other.seats),
            ("marks", self.marks, other.marks),
        ];
        for (what, one, other) in counts {
            if let Some((one, other)) = one.zip(other).filter(|(one, other)| one != other) {
                return Err(format!(
                    "it has both {one} and {other} {what}; write one number everywhere"
                ));
            }
        }
        if self.threshold.or(other.threshold) != other.threshold.or(self.threshold) {
            let what = "it has two different thresholds; write the same one everywhere";
            return Err(what.to_owned());
        }
        Ok(Self {
            seats: self.seats.or(other.seats),
            marks: self.marks.or(other.marks),
            threshold: self.threshold.or(other.threshold),
        })
    }

    pub fn of_method(method: Method) -> Self {
        let threshold = method.threshold().map(Threshold::Share);
        Self {
            seats: Some(method.seats()),
            marks: Some(method.marks_per_ballot()),
            threshold: Some(threshold.unwrap_or(Threshold::Plurality)),
        }
    }

    /// The method on a form with these lines. Seats and marks are equal unless both were stated.
    pub(super) fn method(self, form: &str) -> Result<Method, String> {
        let seats = self.seats.or(self.marks).unwrap_or(1);
        let marks = self.marks.unwrap_or(seats);
        let column = |id: &str| {
            let has_line = |keyword: &str| form.contains(&format!("\n{keyword} {id} "));
            ColumnId::parse(id).filter(|_| has_line("room") || has_line("each"))
        };
        let Some(Threshold::Share(mut share)) = self.threshold else {
            return Ok(Method::new(seats, marks, None)?);
        };
        if marks > 1 || share.base != Base::Votes {
            let ballots = column("ballots")
                .ok_or("its threshold needs the number of ballots; leave out --votes-only")?;
            // With several marks, the share of votes is that of the ballots which have a vote.
            let blank_column = (!matches!(share.base, Base::Room(_, None))).then(|| {
                column("rejected").ok_or("its threshold leaves out blank ballots; give --blank-ballots, or add `of ballots`")
            });
            share.base = Base::Room(ballots, blank_column.transpose()?);
        }
        Ok(Method::new(seats, marks, Some(share))?)
    }
}

/// A warning if this name or cell speaks of a way of voting that cannot be counted.
pub fn unsupported_method_warning(text: &str) -> Option<String> {
    let method_words = "rank ranked stv rcv irv transferable preferential cumulative instant";
    has_listed_word(&words(text), method_words).then(|| {
        format!(
            "`{text}` suggests ranked or cumulative voting, which Tally cannot count: it adds up marks, and the most \
             marks win; count such a contest elsewhere"
        )
    })
}

fn marks_after(words: &[String], verb: &[&str]) -> Option<u8> {
    let start = words.windows(verb.len()).position(|run| run == verb)?;
    let rest = words.iter().skip(start).skip(verb.len());
    let mut rest = rest
        .filter(|word| !is_listed_word(word, FILLER_WORDS))
        .map(|word| parse_small_number(word));
    // `1-3` and `1 to 3` allow three marks.
    match (rest.next()??, rest.next().flatten()) {
        (1, Some(max)) if rest.next().is_none() => Some(max),
        (first, _) => Some(first),
    }
}

pub(super) fn parse_small_number(word: &str) -> Option<u8> {
    let mut spellings = (1..).zip(NUMBER_WORDS.split(' '));
    let spelled_number = spellings.find_map(|(number, name)| (name == word).then_some(number));
    let number = spelled_number.or_else(|| word.parse().ok());
    number.filter(|number| (1..=64).contains(number))
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORM: &str = "\nroom ballots Ballots\neach rejected Blank\n";

    fn lines(winning: WinningRule) -> String {
        winning.method(FORM).unwrap().to_string().replace('\n', ";")
    }

    #[test]
    fn of_name_reads_only_what_a_name_says_about_voting() {
        for (name, expected) in [
            ("Party board (vote for two)", "seats 2;"),
            ("Council - VOTE FOR NOT MORE THAN 3", "seats 3;"),
            ("Trustees (4 seats, choose up to 2)", "seats 4;marks 2;"),
            ("Mayor (Vote for 1)", ""),
            ("Mayor (Vote for 1) 4 year term", ""),
            ("Council - 3 seats", "seats 3;"),
            ("Board - Elect 2", "seats 2;"),
            ("Trustees (3 vacancies)", "seats 3;"),
            ("Delegates (Vote for 1-3)", "seats 3;"),
            ("Bylaws (two-thirds needed)", "needs at-least 2/3 of votes;"),
            (
                "Board (2 seats, majority required)",
                "seats 2;needs more-than 1/2 of ballots - rejected;",
            ),
            ("Sales tax (1%)", ""),
            ("Vote for 2028 platform", ""),
            ("Council, seat 2", ""),
        ] {
            assert_eq!(lines(WinningRule::of_name(name)), expected, "{name}");
        }
    }

    #[test]
    fn of_cells_reads_thresholds_as_people_write_them() {
        for (cell, expected) in [
            ("majority", "more-than 1/2 of votes"),
            ("50% + 1", "more-than 1/2 of votes"),
            ("More than half of ballots", "more-than 1/2 of ballots"),
            ("at least 50 %", "at-least 1/2 of votes"),
            ("2/3 majority", "at-least 2/3 of votes"),
            ("more than ⅔", "more-than 2/3 of votes"),
            ("0.6", "at-least 60/100 of votes"),
            ("15.0%", "at-least 15/100 of votes"),
            ("12,5 %", "at-least 125/1000 of votes"),
            ("0.0333", "at-least 333/10000 of votes"),
            ("more than 3.33%", "more-than 333/10000 of votes"),
        ] {
            let rule = WinningRule::from_cells(["1.0", "", cell]).unwrap();
            assert_eq!(lines(rule), format!("needs {expected};"), "{cell}");
        }
        for cell in [
            "66.7%",
            "0.67",
            "supermajority",
            "2/3 of members",
            "absolute majority",
            "3-Feb",
            "60",
        ] {
            assert!(WinningRule::from_cells(["", "", cell]).is_err(), "{cell}");
        }
    }

    #[test]
    fn contradictions_are_refused() {
        let cells = |seats, marks| WinningRule::from_cells([seats, marks, ""]).unwrap();
        assert!(
            cells("", "3")
                .merge(WinningRule::of_name("Board (vote for 2)"))
                .is_err()
        );
        assert!(cells("2", "3").method(FORM).is_err());
    }
}
