//! Crockford's base 32: digits and letters without `I`, `L`, `O` and `U`, for codes that people read aloud
//! and type. Callers define the meaning and the check symbols of their codes.

const SYMBOLS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/// The symbol of the five low bits.
pub fn symbol(value: u8) -> char {
    let symbol = SYMBOLS.get(usize::from(value & 31));
    symbol.copied().map_or('0', char::from)
}

/// The value of a symbol as people type it: lower case is accepted, `O` is read as 0, `I` and `L` as 1.
pub fn value(symbol: char) -> Option<u8> {
    let upper = match symbol.to_ascii_uppercase() {
        'O' => '0',
        'I' | 'L' => '1',
        other => other,
    };
    let position = SYMBOLS.iter().position(|it| char::from(*it) == upper)?;
    u8::try_from(position).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_symbol_reads_back_and_look_alikes_are_taken_for_what_they_look_like() {
        for number in 0..32 {
            assert_eq!(value(symbol(number)), Some(number));
            assert_eq!(value(symbol(number).to_ascii_lowercase()), Some(number));
        }
        assert_eq!(['o', 'I', 'l'].map(value), [Some(0), Some(1), Some(1)]);
        assert_eq!(['u', '-', '\u{c9}'].map(value), [None; 3]);
    }
}
