//! The code word by which a chair recognises a call from headquarters. Her page displays it, and the operator says it
//! first.

use tlog::sha256;

use crate::queue::ItemId;

/// Words with the same spelling in English and Spanish. Nodes of different releases must choose the same word, so the
/// list never changes.
const WORDS: &str = "\
    agenda alpaca animal arena armada aroma avatar banana bingo bongo burrito cabaret cactus canal capital cargo \
    casino central cereal chocolate club cobra collar color conga control coral coyote delta detector diagonal \
    diploma director disco doctor drama embargo enigma extra factor fauna festival final flamenco flora gala \
    general global golf gourmet horizontal hospital hotel humor idea iguana jaguar judo kayak kilo kiwi koala \
    lava llama magenta mango manual mariachi marimba marina medusa metal metro mineral monitor mosquito motor \
    mural musical natural nostalgia oasis omega orca origami oval paella panda panorama papaya pasta patio piano \
    pizza plaza polar poncho popular portal postal puma radar radio ritual robot rodeo safari salsa samba sauna \
    siesta solar sombrero sonata soprano sushi taco tango taxi terminal tornado tortilla tractor tropical tuba \
    tundra vertical yoga";

/// The code word of a call that came at this millisecond. A stranger does not know the millisecond and has to guess one
/// word of 128.
pub(crate) fn call_word(call: ItemId, arrived_ms: u64) -> &'static str {
    let hash = sha256(format!("tally-headquarters/word\0{}\0{arrived_ms}", call.0).as_bytes());
    let [first, ..] = hash.as_bytes();
    let mut words = WORDS.split(' ').cycle();
    words.nth(usize::from(*first)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn words_differ_and_every_one_has_its_turn() {
        let all: BTreeSet<&str> = WORDS.split(' ').collect();
        assert_eq!((all.len(), WORDS.split(' ').count()), (128, 128));
        let drawn_words: BTreeSet<&str> = (0..5_000)
            .map(|arrived_ms| call_word(ItemId(7), arrived_ms))
            .collect();
        assert_eq!(drawn_words, all);
        // Fixed for all releases.
        assert_eq!(call_word(ItemId(1), 1_700_000_000_000), "canal");
    }
}
