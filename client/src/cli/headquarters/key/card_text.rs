//! The texts of the sealed cards in English and Spanish: one sheet for each key, and one for the vouchers. The crate
//! `pdf` draws them.

use caucus::{Roster, Slot, Unit};
use cluster_client::chair;
use files::keyfile;
use print::pdf::{self, Card, Notice, NoticeKind, banner, split_in_threes};
use receipt::leaf::Role;
use receipt::{Election, Fingerprint};
use tlog::SignerKey;

use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::signers;

const PRECINCT: &str = "precinct / precinto";

/// How cards name a unit. Precincts of different counties often share a name. If the font lacks a letter of the name,
/// the id stands alone.
fn unit_label(roster: &Roster, unit: &Unit) -> String {
    if !pdf::unprintable_chars(&unit.name).is_empty() {
        return unit.id.to_string();
    }
    let is_useful =
        |name: &str| !unit.name.contains(name) && pdf::unprintable_chars(name).is_empty();
    match roster.county_of(unit).filter(|it| is_useful(&it.name)) {
        Some(county) => format!("{}, {}", unit.name, county.name),
        None => unit.name.clone(),
    }
}

pub(super) fn unit_card(
    election: &Election,
    unit: &Unit,
    slot: Slot,
    key: &SignerKey,
    (addresses, telephone): (Option<&CardAddresses>, Option<&str>),
) -> Card {
    let (title, advice) = match slot {
        Slot::A => (
            "Chair's key card (a) / Tarjeta del presidente",
            [
                "With this card you report the results of your precinct. Scan the code with your phone, or open the page \
                 and type the groups. Headquarters never asks for them. If the card is lost, or somebody has seen it, call \
                 headquarters at once and open the second envelope.",
                "Con esta tarjeta usted reporta los resultados de su precinto. Escanee el código con su teléfono, o abra la \
                 página y escriba los grupos. La sede nunca se los pide. Si la tarjeta se pierde o alguien la vio, llame de \
                 inmediato a la sede y abra el segundo sobre.",
            ],
        ),
        Slot::B => (
            "Sealed spare (b) / Tarjeta de reserva",
            [
                "Open this envelope only if the chair's own card is lost or does not work. This card works at once. After \
                 its first report the chair's own card no longer counts. Tell headquarters that you opened it.",
                "Abra este sobre solo si la tarjeta del presidente se perdió o no funciona. Esta tarjeta funciona de \
                 inmediato. Después de su primer reporte, la otra tarjeta ya no cuenta. Avise a la sede que la abrió.",
            ],
        ),
        Slot::S => (
            "Secretary's key card (s) / Tarjeta del secretario",
            [
                "With this card you confirm the results. Scan the code with your phone, or open the page and type the \
                 groups. Then copy the numbers from the paper sheet, without looking at the chair's report. Show this card \
                 to nobody, the chair included.",
                "Con esta tarjeta usted confirma los resultados. Escanee el código con su teléfono, o abra la página y \
                 escriba los grupos. Luego copie los números de la hoja, sin mirar el reporte del presidente. No muestre \
                 esta tarjeta a nadie, tampoco al presidente.",
            ],
        ),
    };
    let label = unit_label(election.latest_version().roster(), unit);
    let mut card = key_card(election, title, (PRECINCT, &label), key, advice);
    card.small_print = format!("precinct id: {} · {}", unit.id, card.small_print);
    if let Some(addresses) = addresses.map(|it| it.for_slot(slot)) {
        let fingerprint = Fingerprint::of(*election.genesis());
        let link = |base_url: &str| chair::page_url_with_key(base_url, key, fingerprint);
        card.qr_text = Some(link(&addresses.first_url));
        card.second_qr = addresses.second_qr("/report", link);
        let page = chair::page_url(&addresses.first_url);
        card.details.push(("page / página".to_owned(), page));
    }
    card.details.push(telephone_fact(telephone));
    // A command compares a typed key with the bundle. For a key that is not in it, it asks for the id.
    let listed_key = signers::find_key(election, key.verifier().name().as_str());
    if listed_key.is_none_or(|(listed_key, _)| listed_key != *key.verifier()) {
        add_key_id(&mut card, key);
    }
    card
}

/// Headquarters' telephone number. If the election has none, there is a line to write it on before the envelope is
/// sealed.
fn telephone_fact(number: Option<&str>) -> (String, String) {
    let number = number.map_or_else(|| "_".repeat(24), ToString::to_string);
    ("headquarters / sede, tel.".to_owned(), number)
}

pub(super) fn role_card(election: &Election, role: Role, key: &SignerKey) -> Card {
    let advice = [
        "This card signs at headquarters in the name of its holder. Scan the code, or type the groups where the program \
         asks for the card. Show it to nobody. If it is lost, or somebody has seen it, tell a registrar at once.",
        "Esta tarjeta firma en la sede en nombre de su titular. Escanee el código o escriba los grupos donde el programa \
         pida la tarjeta. No la muestre a nadie. Si se pierde o alguien la vio, avise de inmediato a un registrador.",
    ];
    let owner = ("role / función", role.as_str());
    let title = "Key card of headquarters / Tarjeta de la sede";
    let mut card = key_card(election, title, owner, key, advice);
    add_key_id(&mut card, key);
    card
}

fn add_key_id(card: &mut Card, key: &SignerKey) {
    card.small_print = format!("{} · key id: {}", card.small_print, key.verifier().id());
}

fn election_fact(election: &Election) -> (String, String) {
    let title = Some(election.latest_version().rules().title());
    let title = title.filter(|it| pdf::unprintable_chars(it).is_empty());
    let title = title.unwrap_or_else(|| election.id().as_str());
    ("election / elección".to_owned(), title.to_owned())
}

fn key_card(
    election: &Election,
    title: &str,
    (label, owner): (&str, &str),
    key: &SignerKey,
    advice: [&str; 2],
) -> Card {
    let notice = Notice {
        kind: NoticeKind::Secret,
        lines: vec![
            "SCAN OR TYPE THIS. NEVER SAY IT TO ANYBODY.".to_owned(),
            "ESCANEE O ESCRIBA ESTO. NO SE LO DIGA A NADIE.".to_owned(),
        ],
    };
    Card {
        banner: banner(election),
        title: title.to_owned(),
        notice: Some(notice),
        details: vec![
            (label.to_owned(), owner.to_owned()),
            election_fact(election),
        ],
        small_print: format!("key / clave: {}", key.verifier().name()),
        qr_text: Some(key.to_secret_text()),
        second_qr: None,
        secret_chunks: keyfile::card_chunks(&key.seed(), election.genesis().as_bytes()),
        advice: advice.map(str::to_owned).to_vec(),
    }
}

/// The sheet with a unit's vouchers. They are read aloud, so they are printed in groups of three, like telephone
/// numbers and unlike keys.
pub(super) fn voucher_card(
    election: &Election,
    unit: &Unit,
    codes: impl Iterator<Item = impl ToString>,
    telephone: Option<&str>,
) -> Card {
    let notice = Notice {
        kind: NoticeKind::ReadAloud,
        lines: vec![
            "READ ONE OF THESE ALOUD WHEN HEADQUARTERS ASKS FOR A CODE.".to_owned(),
            "LEA UNO EN VOZ ALTA CUANDO LA SEDE LE PIDA UN CÓDIGO.".to_owned(),
        ],
    };
    Card {
        banner: banner(election),
        title: "Telephone codes / Códigos para el teléfono".to_owned(),
        notice: Some(notice),
        details: vec![
            (PRECINCT.to_owned(), unit_label(election.latest_version().roster(), unit)),
            election_fact(election),
            telephone_fact(telephone),
        ],
        small_print: format!("precinct id: {} · election id: {}", unit.id, election.id()),
        secret_chunks: codes.map(|code| split_in_threes(&code.to_string())).collect(),
        advice: vec![
            "You need a code only to report by telephone. Each code works once: strike it out when you have read it. Read \
             none to a caller, unless you asked to be called and the caller says the word that your phone shows."
                .to_owned(),
            "Solo necesita un código para reportar por teléfono. Cada código sirve una vez: táchelo después de leerlo. No \
             lea ninguno a quien la llame, salvo que usted haya pedido la llamada y le digan la palabra que muestra su \
             teléfono."
                .to_owned(),
        ],
        ..Card::default()
    }
}

#[cfg(test)]
mod tests {
    use receipt::VoucherCode;

    use super::*;

    #[test]
    fn a_telephone_code_is_printed_in_threes_and_read_as_before() {
        let code = VoucherCode::from_bytes([7; 10]);
        let printed = split_in_threes(&code.to_string());
        assert!(
            printed.split(' ').all(|group| group.len() == 3),
            "{printed}"
        );
        assert_eq!(VoucherCode::parse(&printed), Ok(code));
    }

    #[test]
    fn place_adds_the_county_where_it_helps() {
        for (id, county, name, expected) in [
            ("polk", "Polk", "Ward 1", "Ward 1, Polk"),
            ("polk", "Polk", "Polk 2", "Polk 2"),
            ("tokyo", "東京", "Ward 1", "Ward 1"),
            ("polk", "Polk", "東京", "P-1"),
            (caucus::NO_COUNTY.0, caucus::NO_COUNTY.1, "Ward 1", "Ward 1"),
        ] {
            let text = format!(
                "precinct-tally/roster/v1\ncounty {id} - - - {county}\nunit P-1 precinct {id} - {name}\n"
            );
            let roster = Roster::parse(&text).unwrap();
            assert_eq!(
                unit_label(&roster, roster.units().next().unwrap()),
                expected
            );
        }
    }
}
