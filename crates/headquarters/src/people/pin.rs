//! PINs: refuses trivial ones, and locks a card after wrong ones.
//!
//! The first use of a card chooses its PIN. A proven sign-in has only the hash of the PIN, so there the page refuses
//! trivial ones.

use crate::answer::Refusal;
use crate::state::person::{Person, PersonNumber, PinLock};
use crate::state::secret::SecretHash;

/// Wrong PINs in a row that lock a card.
const MAX_TRIES: u8 = 5;

/// Whether a PIN is one of those that a thief tries first: digits that repeat (`0000`, `4747`), that go up or down evenly
/// (`1234`, `9876`, `2468`), or the number on the card (`0012`).
pub fn is_trivial_pin(pin: &str, number: PersonNumber) -> bool {
    let digits = pin.as_bytes();
    let mut steps = digits.windows(2).map(|pair| match pair {
        [one, next] => (next.wrapping_sub(*one).wrapping_add(10)) % 10,
        _ => 0,
    });
    let first_step = steps.next();
    let has_even_steps = steps.all(|step| Some(step) == first_step);
    let has_repeats = (1..=digits.len() / 2).any(|length| {
        let mut parts = digits.chunks(length);
        let first = parts.next();
        parts.all(|part| Some(part) == first)
    });
    has_even_steps || has_repeats || pin.trim_start_matches('0') == number.0.to_string()
}

/// Checks a PIN and counts wrong ones. The first use of a card sets its PIN.
pub(crate) fn try_pin(person: &mut Person, pin: &SecretHash, now: u64) -> Result<(), Refusal> {
    if let Some(seconds) = person.pin_lock.and_then(|lock| lock.seconds_left(now)) {
        return Err(Refusal::Locked { seconds });
    }
    if person.pin.get_or_insert_with(|| pin.clone()) == pin {
        unlock(person);
        return Ok(());
    }
    person.wrong_pins = person.wrong_pins.saturating_add(1);
    let left = MAX_TRIES.saturating_sub(person.wrong_pins);
    if left > 0 {
        return Err(Refusal::WrongPin { left });
    }
    let lock = PinLock::next(person.pin_lock, now);
    person.wrong_pins = 0;
    person.pin_lock = Some(lock);
    let seconds = lock.seconds_left(now).unwrap_or_default();
    Err(Refusal::Locked { seconds })
}

/// Resets the count of wrong PINs and removes the lock.
pub(crate) fn unlock(person: &mut Person) {
    person.wrong_pins = 0;
    person.pin_lock = None;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pins_that_a_thief_tries_first_are_trivial() {
        let trivial = |pin| is_trivial_pin(pin, PersonNumber(815));
        for pin in [
            "0000", "7777", "1234", "4321", "7890", "0987", "2468", "1212", "4747", "123123",
            "0815", "00815", "123456",
        ] {
            assert!(trivial(pin), "{pin}");
        }
        for pin in ["4711", "5831", "1243", "8150", "2580", "121213"] {
            assert!(!trivial(pin), "{pin}");
        }
    }
}
