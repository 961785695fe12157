//! A key as people type it from its card: chunks of Crockford's base 32, each with four symbols and a check
//! symbol. So a misread chunk is found and named by its number. Messages call a chunk a group.
//!
//! ```text
//! card     = 7chunk                     ; 35 symbols to type
//! older    = 13chunk                    ; cards printed for keys of earlier releases
//! chunk    = 4CROCK CROCK               ; the last one is the check symbol
//!
//! card:   2 symbols   the first two of the election's fingerprint
//!        26 symbols   16 secret bytes, and two bits of zero
//! older: 52 symbols   the seed's 32 bytes, and four bits of zero
//!
//! seed of a key with a card of 7 chunks = 16 secret bytes, "tally card key/1"
//! ```
//!
//! Ed25519 hashes its seed, so 128 secret bits are as good as 256: an attacker has to derive a key for each
//! guess. The rest of the seed is constant, so the card can be printed from the key file alone. The card
//! contains the beginning of the election's fingerprint, so that a card of a rehearsal is recognised offline.
//!
//! With the number n of the chunk and its symbols s1 to s4 as elements of GF(32) (x^5 + x^2 + 1, generator
//! g), the check symbol is g s1 + g^2 s2 + g^3 s3 + g^4 s4 + n. Chunks count from 17 on cards of 7 chunks and
//! from 1 on older ones, so the first chunk shows which card it is. One wrong symbol, two exchanged
//! neighbours, or a chunk in the wrong place are always found. Other mistakes in a chunk pass once in 32
//! times, and then the typed key is unknown to the election.

use tlog::crockford;

use crate::text::joined;

/// The number of symbols in a chunk, including its check symbol.
const CHUNK_LEN: usize = 5;

/// The constant bytes after the secret bytes of a seed.
const SEED_SUFFIX: &[u8; 16] = b"tally card key/1";

/// How a key is written on its card.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CardForm {
    Short,
    /// For keys of earlier releases.
    Long,
}

#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("TypedCard(not shown)")]
pub struct TypedCard {
    pub seed: [u8; 32],
    /// The beginning of the election's fingerprint, if the card has it.
    election: Option<[u8; 2]>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BadCard {
    #[error(
        "this card has {chunks} groups of {CHUNK_LEN} letters and digits; {found} letters and digits were typed"
    )]
    Length {
        /// How many were typed.
        found: usize,
        chunks: usize,
    },
    #[error("`{character}` in group {chunk} does not occur on a card")]
    Symbol {
        /// The chunk, from 1.
        chunk: usize,
        character: char,
    },
    #[error("group {} was misread: its last letter does not fit; type it again", joined(.chunks, " and group "))]
    Misread {
        /// The chunks, from 1.
        chunks: Vec<usize>,
    },
}

impl CardForm {
    pub const fn chunk_count(self) -> usize {
        match self {
            Self::Short => 7,
            Self::Long => 13,
        }
    }

    pub fn from_first_chunk(chunk: &str) -> Result<Self, BadCard> {
        let is_long = Self::Long.check_chunk(1, chunk).is_ok();
        let form = if is_long { Self::Long } else { Self::Short };
        form.check_chunk(1, chunk).map(|()| form)
    }

    /// Checks one chunk on its own, so that a program can ask for it again at once.
    pub fn check_chunk(self, number: usize, text: &str) -> Result<(), BadCard> {
        let symbols = symbols_in(text).map_err(|character| BadCard::Symbol {
            chunk: number,
            character,
        })?;
        if symbols.len() != CHUNK_LEN || !self.is_valid_chunk(number, &symbols) {
            return Err(BadCard::Misread {
                chunks: vec![number],
            });
        }
        Ok(())
    }

    fn is_valid_chunk(self, number: usize, chunk: &[u8]) -> bool {
        let split = chunk.split_last();
        split.is_some_and(|(last, data)| *last == self.check_symbol(number, data))
    }

    fn check_symbol(self, number: usize, data: &[u8]) -> u8 {
        let offset: u8 = match self {
            Self::Short => 16,
            Self::Long => 0,
        };
        let number = u8::try_from(number).unwrap_or(0).wrapping_add(offset) & 31;
        let mut factor = 1;
        data.iter().fold(number, |sum, symbol| {
            factor = gf_mul(factor, 2);
            sum ^ gf_mul(factor, *symbol)
        })
    }

    /// The numbers of the chunks whose check symbol does not match.
    fn misread_chunks(self, symbols: &[u8]) -> Vec<usize> {
        let chunks = (1..).zip(symbols.as_chunks::<CHUNK_LEN>().0);
        let misread = chunks.filter(|(number, chunk)| !self.is_valid_chunk(*number, *chunk));
        misread.map(|(number, _)| number).collect()
    }
}

impl TypedCard {
    /// Whether the card can be one of the election whose first manifest has this hash. Always `true` for
    /// cards of 13 chunks, because they do not contain the fingerprint.
    pub fn matches_election(&self, genesis: &[u8; 32]) -> bool {
        self.election
            .is_none_or(|election| election == fingerprint_prefix(genesis))
    }
}

/// The seed of a key whose card has 7 chunks.
pub fn card_seed(secret: [u8; 16]) -> [u8; 32] {
    let mut seed = [0; 32];
    for (byte, slot) in secret.iter().chain(SEED_SUFFIX).zip(&mut seed) {
        *slot = *byte;
    }
    seed
}

/// The chunks of a key's card, in order. They are secret. `genesis` is the hash of the election's first
/// manifest.
pub fn card_chunks(seed: &[u8; 32], genesis: &[u8; 32]) -> Vec<String> {
    let (form, data) = match seed.strip_suffix(SEED_SUFFIX) {
        Some(secret) => {
            let mut symbols = fingerprint_prefix(genesis).to_vec();
            symbols.extend(regroup_bits(secret, 8, 5));
            (CardForm::Short, symbols)
        }
        None => (CardForm::Long, regroup_bits(seed, 8, 5)),
    };
    let chunk = |(number, data): (usize, &[u8; CHUNK_LEN - 1])| {
        let last = form.check_symbol(number, data);
        let symbols = data.iter().chain([&last]);
        symbols.map(|symbol| crockford::symbol(*symbol)).collect()
    };
    (1..)
        .zip(data.as_chunks::<{ CHUNK_LEN - 1 }>().0)
        .map(chunk)
        .collect()
}

/// Reads the chunks as people type them: lower case is accepted, `O` is read as 0, `I` and `L` as 1, and
/// hyphens and white space are ignored.
pub fn parse_card(text: &str) -> Result<TypedCard, BadCard> {
    let symbols = symbols_in(text).map_err(|character| {
        let before = text.split(character).next().unwrap_or_default();
        let index = symbols_in(before).map_or(0, |symbols| symbols.len());
        BadCard::Symbol {
            chunk: (index / CHUNK_LEN).saturating_add(1),
            character,
        }
    })?;
    let [short_errors, long_errors] =
        [CardForm::Short, CardForm::Long].map(|form| form.misread_chunks(&symbols));
    let (form, mut chunks) = if long_errors.len() < short_errors.len() {
        (CardForm::Long, long_errors)
    } else {
        (CardForm::Short, short_errors)
    };
    let is_complete = symbols.len() == CHUNK_LEN * form.chunk_count();
    if !chunks.is_empty() {
        // If a letter is missing, all chunks after it are wrong too. Only the first one is reported.
        chunks.truncate(if is_complete { chunks.len() } else { 1 });
        return Err(BadCard::Misread { chunks });
    }
    if !is_complete {
        return Err(BadCard::Length {
            found: symbols.len(),
            chunks: form.chunk_count(),
        });
    }
    let chunks = symbols.as_chunks::<CHUNK_LEN>().0.iter();
    let data: Vec<u8> = chunks
        .flat_map(|chunk| chunk.iter().take(CHUNK_LEN - 1))
        .copied()
        .collect();
    let card = match (form, data.as_slice()) {
        (CardForm::Short, [first, second, secret @ ..]) => {
            to_bytes(secret).map(|secret| TypedCard {
                seed: card_seed(secret),
                election: Some([*first, *second]),
            })
        }
        (CardForm::Short | CardForm::Long, data) => to_bytes(data).map(|seed| TypedCard {
            seed,
            election: None,
        }),
    };
    // Bits are left after the last byte only if the check symbols missed a mistake.
    card.ok_or_else(|| BadCard::Misread {
        chunks: vec![form.chunk_count()],
    })
}

/// The values of the symbols, or the first character that is not a symbol.
fn symbols_in(text: &str) -> Result<Vec<u8>, char> {
    let symbols = text.chars().filter(|it| !it.is_whitespace() && *it != '-');
    symbols.map(|it| crockford::value(it).ok_or(it)).collect()
}

/// The first ten bits, with which the election's fingerprint begins.
fn fingerprint_prefix(genesis: &[u8; 32]) -> [u8; 2] {
    let [first, second, ..] = *genesis;
    [first >> 3, ((first << 2) | (second >> 6)) & 31]
}

/// Cuts values of `from` bits into values of `to` bits. The last one is padded with zero bits.
fn regroup_bits(values: &[u8], from: usize, to: usize) -> Vec<u8> {
    let bits_of = |value: u8| (0..from).rev().map(move |bit| (value >> bit) & 1);
    let mut bits: Vec<u8> = values.iter().copied().flat_map(bits_of).collect();
    bits.resize(bits.len().next_multiple_of(to), 0);
    let value_of = |bits: &[u8]| bits.iter().fold(0, |value, bit| (value << 1) | bit);
    bits.chunks(to).map(value_of).collect()
}

/// `None` if the bits after the last byte are not zero.
fn to_bytes<const BYTES: usize>(symbols: &[u8]) -> Option<[u8; BYTES]> {
    let bytes = regroup_bits(symbols, 5, 8);
    bytes.strip_suffix(&[0])?.try_into().ok()
}

fn gf_mul(mut a: u8, b: u8) -> u8 {
    let mut product = 0;
    for bit in 0..5 {
        if (b >> bit) & 1 == 1 {
            product ^= a;
        }
        a <<= 1;
        if a & 32 != 0 {
            a ^= 0b10_0101;
        }
    }
    product
}

#[cfg(test)]
mod tests {
    use super::*;

    const GENESIS: [u8; 32] = [0x9E; 32];

    fn bytes<const BYTES: usize>(first: u8) -> [u8; BYTES] {
        std::array::from_fn(|index| {
            let index = u8::try_from(index).unwrap();
            first.wrapping_add(index.wrapping_mul(73))
        })
    }

    /// A key of each form.
    fn seeds(first: u8) -> [[u8; 32]; 2] {
        [card_seed(bytes(first)), bytes(first)]
    }

    fn card(seed: &[u8; 32]) -> Vec<String> {
        card_chunks(seed, &GENESIS)
    }

    fn seed_of(text: &str) -> Result<[u8; 32], BadCard> {
        parse_card(text).map(|card| card.seed)
    }

    #[test]
    fn typed_card_gives_its_seed_in_any_spelling() {
        for first in [0, 1, 77, 255] {
            for (seed, symbols) in seeds(first).into_iter().zip([35, 65]) {
                let chunks = card(&seed);
                let form = CardForm::from_first_chunk(&chunks[0]).unwrap();
                assert_eq!(chunks.concat().len(), symbols);
                assert_eq!(chunks.len(), form.chunk_count());
                let is_valid_from = |first: usize| {
                    let mut chunks = (first..).zip(&chunks);
                    chunks.all(|(number, chunk)| form.check_chunk(number, chunk).is_ok())
                };
                assert!(is_valid_from(1) && !is_valid_from(2));
                let text = chunks.join(" ");
                assert_eq!(seed_of(&text), Ok(seed));
                let carelessly_typed = text.to_lowercase().replace('0', "o").replace('1', "l");
                assert_eq!(seed_of(&carelessly_typed.replace(' ', "-")), Ok(seed));
            }
        }
    }

    /// The chair's page reads cards too. Its tests have the same cards.
    #[test]
    fn a_key_has_one_card_in_every_language() {
        let seed: [u8; 32] = std::array::from_fn(|index| u8::try_from(index).unwrap());
        let older = "000GC 40R4Y 0M301 E209M 185G2 R38EE 1W810 24GKG 2GAH0 C5RR1 34D1A P70XT 3RFGY";
        assert_eq!(card(&seed).join(" "), older);
        let secret = std::array::from_fn(|index| u8::try_from(index).unwrap());
        assert_eq!(
            card(&card_seed(secret)).join(" "),
            "KT00N 0G40X R40MH 30E28 09188 5GR3X 8E1W1"
        );
    }

    #[test]
    fn a_card_says_whose_election_it_is_and_an_older_one_does_not() {
        let [new, older] = seeds(9).map(|seed| parse_card(&card(&seed).concat()).unwrap());
        assert!(new.matches_election(&GENESIS) && older.matches_election(&GENESIS));
        assert!(!new.matches_election(&[0x9F; 32]) && older.matches_election(&[0x9F; 32]));
    }

    /// Changes every symbol of every chunk into every other symbol.
    #[test]
    fn one_wrong_symbol_is_found_and_its_group_named() {
        for text in seeds(9).map(|seed| card(&seed).concat()) {
            for index in 0..text.len() {
                for other in 0..32 {
                    let other = u8::try_from(crockford::symbol(other)).unwrap();
                    let mut wrong = text.clone().into_bytes();
                    if wrong[index] == other {
                        continue;
                    }
                    wrong[index] = other;
                    let chunks = vec![index / CHUNK_LEN + 1];
                    let wrong = String::from_utf8(wrong).unwrap();
                    assert_eq!(parse_card(&wrong), Err(BadCard::Misread { chunks }));
                }
            }
        }
    }

    #[test]
    fn exchanged_neighbours_and_exchanged_groups_are_found() {
        for seed in seeds(9) {
            let text = card(&seed).concat();
            for index in 0..text.len() - 1 {
                let mut wrong = text.clone().into_bytes();
                wrong.swap(index, index + 1);
                let wrong = String::from_utf8(wrong).unwrap();
                assert_eq!(wrong == text, parse_card(&wrong).is_ok(), "{index}");
            }
            let mut chunks = card(&seed);
            chunks.swap(2, 5);
            let error = parse_card(&chunks.join(" ")).unwrap_err();
            assert_eq!(error, BadCard::Misread { chunks: vec![3, 6] });
            assert!(
                error
                    .to_string()
                    .starts_with("group 3 and group 6 was misread")
            );
        }
    }

    #[test]
    fn of_an_unfinished_card_it_is_said_what_is_wrong_so_far() {
        let chunks = card(&seeds(9)[0]);
        let length = |found| BadCard::Length { found, chunks: 7 };
        assert_eq!(parse_card("ABCD"), Err(length(4)));
        assert_eq!(parse_card(&chunks[..3].concat()), Err(length(15)));
        // One letter is missing in the second chunk.
        let mut short = chunks.concat();
        short.remove(7);
        assert_eq!(
            parse_card(&short),
            Err(BadCard::Misread { chunks: vec![2] })
        );
        let symbol = BadCard::Symbol {
            chunk: 2,
            character: 'U',
        };
        assert_eq!(parse_card(&format!("{} 1U", chunks[0])), Err(symbol));
    }
}
