//! Divides a long run into parts that take about the same time.

use std::cmp::Reverse;
use std::str::FromStr;

use anyhow::{Context, ensure};

/// A test that takes longer is in every part, and must take its share of the work from `TALLY_PART`.
const LONGEST_WHOLE_TEST_MILLISECONDS: u64 = 30 * 60_000;

/// One of several parts, written `NUMBER/COUNT`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Part {
    /// Starts at 1.
    number: u64,
    count: u64,
}

impl FromStr for Part {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let usage = || format!("`{text}` is not a part: write it like 2/5");
        let (number, count) = text.split_once('/').with_context(usage)?;
        let number = number.parse().ok();
        let count = count.parse().ok();
        let (number, count) = number.zip(count).with_context(usage)?;
        ensure!((1..=count).contains(&number) && count <= 1_000, usage());
        Ok(Self { number, count })
    }
}

impl Part {
    /// The items of this part, and their milliseconds. The longest item goes to the part that has least so far.
    pub(crate) fn take<T: Ord>(self, mut items: Vec<(u64, T)>) -> (Vec<T>, u64) {
        items.sort_by(|one, other| (Reverse(one.0), &one.1).cmp(&(Reverse(other.0), &other.1)));
        let mut loads: Vec<(u64, u64)> = (1..=self.count).map(|number| (0, number)).collect();
        let mut taken = Vec::new();
        let mut total = 0;
        for (milliseconds, item) in items {
            if milliseconds > LONGEST_WHOLE_TEST_MILLISECONDS {
                total += milliseconds / self.count;
                taken.push(item);
            } else if let Some((load, number)) = loads.iter_mut().min() {
                *load += milliseconds;
                if *number == self.number {
                    total += milliseconds;
                    taken.push(item);
                }
            }
        }
        (taken, total)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn take(part: &str, items: &[(u64, char)]) -> (String, u64) {
        let (items, milliseconds) = part.parse::<Part>().unwrap().take(items.to_vec());
        (items.into_iter().collect(), milliseconds)
    }

    #[test]
    fn take_gives_each_item_to_one_part_and_balances_them() {
        let items = [(10, 'a'), (60, 'b'), (20, 'c'), (30, 'd')];
        assert_eq!(take("1/2", &items), ("b".to_owned(), 60));
        assert_eq!(take("2/2", &items), ("dca".to_owned(), 60));
    }

    #[test]
    fn take_gives_a_very_long_item_to_every_part() {
        let items = [(10, 'a'), (4_000_000, 'b')];
        assert_eq!(take("1/2", &items), ("ba".to_owned(), 2_000_010));
        assert_eq!(take("2/2", &items), ("b".to_owned(), 2_000_000));
    }

    #[test]
    fn from_str_rejects_what_is_no_part() {
        for text in ["0/2", "3/2", "1", "1/0", "a/b", ""] {
            assert!(text.parse::<Part>().is_err(), "{text}");
        }
    }
}
