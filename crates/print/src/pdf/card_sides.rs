//! Orders the pages of cards, so that no sheet has two people's secrets if the printer prints on both sides. Viewers
//! ignore a PDF's wish for one side, and some printers skip empty pages. So every back has a text.

use std::borrow::Cow;

use crate::pdf::{Card, NoticeKind};

/// Each card on an odd page. Its back has the telephone codes of its owner, or else a cover without any secret.
///
/// Codes belong to the first card that has the same first detail: a precinct's chair comes before its other keys.
pub(crate) fn pages(cards: &[Card]) -> Vec<Cow<'_, Card>> {
    let mut sheets: Vec<(&Card, Option<&Card>)> = Vec::new();
    let mut chair_sheet = 0;
    for card in cards {
        let is_of_same_place =
            |(front, _): &(&Card, _)| front.details.first() == card.details.first();
        let is_codes = (card.notice.as_ref()).is_some_and(|it| it.kind == NoticeKind::ReadAloud);
        let sheet = sheets.get_mut(chair_sheet);
        match sheet.filter(|sheet| is_of_same_place(sheet) && sheet.1.is_none()) {
            Some((_, back)) if is_codes => *back = Some(card),
            Some(_) => sheets.push((card, None)),
            None => {
                chair_sheet = sheets.len();
                sheets.push((card, None));
            }
        }
    }
    let sides = sheets.iter().flat_map(|(front, back)| {
        let back = back.map_or_else(|| Cow::Owned(cover(front)), Cow::Borrowed);
        [Cow::Borrowed(*front), back]
    });
    let mut pages: Vec<_> = sides.collect();
    if sheets.last().is_some_and(|(_, back)| back.is_none()) {
        pages.pop();
    }
    pages
}

/// Names the card on the other side.
fn cover(card: &Card) -> Card {
    let advice = [
        "This page has no secret. Fold the card so that it is outside. If the cards were printed on one side, wrap it around its card.",
        "Esta página no tiene ningún secreto. Doble la tarjeta con ella hacia fuera. Si se imprimió a una cara, envuelva con ella su tarjeta.",
    ];
    Card {
        title: "Cover / Cubierta".to_owned(),
        details: card.details.iter().take(2).cloned().collect(),
        small_print: card.title.clone(),
        advice: advice.map(str::to_owned).to_vec(),
        ..Card::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf::Notice;

    /// `A` is a chair's card, `b` and `s` are her precinct's other keys, and `#` its codes. `H` is of headquarters.
    fn cards(kinds: &str) -> Vec<Card> {
        let mut place = 0;
        let card = |kind: char| {
            place += usize::from(kind.is_uppercase());
            Card {
                details: vec![("place".to_owned(), place.to_string())],
                notice: (kind == '#').then(|| Notice {
                    kind: NoticeKind::ReadAloud,
                    lines: Vec::new(),
                }),
                qr_text: Some(kind.to_string()),
                secret_chunks: vec![kind.to_string()],
                ..Card::default()
            }
        };
        kinds.chars().map(card).collect()
    }

    #[test]
    fn pages_put_only_a_chairs_own_codes_behind_a_card() {
        for (kinds, expected) in [
            ("Abs#Abs#", "A#b-s-A#b-s"),
            ("AbsAbs#", "A-b-s-A#b-s"),
            ("HHH", "H-H-H"),
            ("A", "A"),
            ("#A#", "#-A#"),
        ] {
            let side = |page: &Cow<'_, Card>| {
                assert_eq!(page.qr_text.as_ref(), page.secret_chunks.first());
                page.qr_text.clone().unwrap_or_else(|| "-".to_owned())
            };
            assert_eq!(
                pages(&cards(kinds)).iter().map(side).collect::<String>(),
                expected
            );
        }
    }
}
