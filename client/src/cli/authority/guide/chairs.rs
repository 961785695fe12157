//! The instructions for chairs. The messages quoted here must match the chairs' page; a test compares them.

use super::{GuideInputs, GuidePage, GuideSection, labelled_rows, steps_section, with_advice};

pub(super) fn pages(guide: &GuideInputs) -> [GuidePage; 2] {
    const EMBARGO_ADVICE: [&str; 2] = [
        "Share no numbers and no receipt until the results page shows your precinct.",
        "No comparta números ni recibos hasta que se publique su precinto.",
    ];
    const CONTESTS_ADVICE: [&str; 2] = [
        "Copy every contest on your paper sheet. Sign and send them together.",
        "Copie todas las contiendas de su hoja. Fírmelas y envíelas juntas.",
    ];
    let pages = [english(guide), spanish(guide)];
    with_advice(pages, guide, CONTESTS_ADVICE, EMBARGO_ADVICE)
}

fn english(guide: &GuideInputs) -> GuidePage {
    GuidePage {
        title: "How to report the results of your precinct".to_owned(),
        details: labelled_rows([
            ("Election", &guide.election),
            ("Page", &guide.report_url),
            ("Headquarters", &guide.telephone),
        ]),
        sections: vec![
            steps_section(
                "Before the evening",
                [
                    "Pack the paper “Reporting sheet”. You and the secretary sign it after the count.",
                    "With a network, scan each code on your card with the Camera app, in no private tab. Practise: no number is sent.",
                    "Scan them again on the day, with a network. iPhones forget the page after a week.",
                ],
            ),
            steps_section(
                "When the paper sheet is finished",
                [
                    "Scan the first code on your card, or open the page and type the card's groups. Check the precinct's name.",
                    "Copy the numbers from the paper sheet. Compare them, then press “Sign and send”.",
                    "Wait for “Received”. Write the code from the page on the paper sheet and on its stub.",
                    "Photograph the paper sheet with the same page, with all four black corners. Keep the sheet for headquarters.",
                    &format!(
                        "Cut out the stub. Tomorrow, type its code at {}/check to see whether your numbers count.",
                        guide.results_url
                    ),
                ],
            ),
            answers_in_english(),
            steps_section(
                "Without a network",
                [
                    "Fill in the page all the same. Your phone keeps the numbers.",
                    "Find a place with a signal and open the page there. It sends the numbers by itself.",
                    "If there is no signal, call headquarters from any telephone. Read one code from the sheet “Telephone \
                     codes”, then your numbers. Wait for a second call: you have reported only when it gives you a code.",
                ],
            ),
            secretary_in_english(),
            steps_section(
                "Your card",
                [
                    "Never say the groups on your card to anybody. Headquarters does not ask for them.",
                    "If the card is lost, call headquarters at once and open the second envelope. If all is lost, they call you back.",
                    "If the telephone codes or the secretary's card are lost, tell headquarters. Your card still works.",
                ],
            ),
        ],
        ..GuidePage::default()
    }
}

fn spanish(guide: &GuideInputs) -> GuidePage {
    GuidePage {
        title: "Cómo reportar los resultados de su precinto".to_owned(),
        details: labelled_rows([
            ("Elección", &guide.election),
            ("Página", &guide.report_url),
            ("Sede", &guide.telephone),
        ]),
        sections: vec![
            steps_section(
                "Antes de la noche",
                [
                    "Lleve la «Hoja de resultados» de papel. Usted y el secretario la firman después del conteo.",
                    "Escanee cada código de su tarjeta con conexión y practique: no se envían números.",
                    "Escanéelos otra vez ese día, con conexión. Un iPhone olvida la página tras una semana.",
                ],
            ),
            steps_section(
                "Cuando la hoja de papel esté lista",
                [
                    "Escanee el primer código de su tarjeta, o abra la página y escriba los grupos. Compruebe el precinto.",
                    "Copie los números de la hoja de papel. Compárelos y pulse «Firmar y enviar».",
                    "Espere hasta que diga «Recibido». Escriba el código de la página en la hoja de papel y en su talón.",
                    "Tome una foto de la hoja con la misma página, con las cuatro esquinas negras. Guarde la hoja para la sede.",
                    &format!(
                        "Recorte el talón. Mañana escriba su código en {}/check para ver si sus números cuentan.",
                        guide.results_url
                    ),
                ],
            ),
            answers_in_spanish(),
            steps_section(
                "Sin red",
                [
                    "Llene la página de todos modos. Su teléfono guarda los números.",
                    "Busque un lugar con señal y abra allí la página. Envía los números sola.",
                    "Si no hay señal, llame a la sede desde cualquier teléfono. Lea un código de la hoja «Códigos para el \
                     teléfono» y sus números. Espere una segunda llamada: solo ha reportado cuando le den un código.",
                ],
            ),
            secretary_in_spanish(),
            steps_section(
                "Su tarjeta",
                [
                    "Nunca le diga a nadie los grupos de su tarjeta. La sede no se los pide.",
                    "Si pierde la tarjeta, llame de inmediato a la sede y abra el segundo sobre. Si perdió todo, le devuelven la llamada.",
                    "Si se pierden los códigos o la tarjeta del secretario, avise a la sede. Su tarjeta sigue funcionando.",
                ],
            ),
        ],
        ..GuidePage::default()
    }
}

fn secretary_in_english() -> GuideSection {
    steps_section(
        "The secretary",
        [
            "She scans her own card and copies the paper sheet, without looking at your numbers. If you share a phone, \
             press “Use another card” first.",
            "If you agree, the page says “Confirmed”. If not, both compare with the paper and correct the mistake.",
        ],
    )
}

fn secretary_in_spanish() -> GuideSection {
    steps_section(
        "El secretario",
        [
            "Escanea su propia tarjeta y copia la hoja de papel, sin mirar los números de usted. Si comparten el \
             teléfono, pulse antes «Usar otra tarjeta».",
            "Si coinciden, la página dice «Confirmado». Si no, comparen con el papel y corrijan el error.",
        ],
    )
}

/// The page's messages after sending.
fn answers_in_english() -> GuideSection {
    GuideSection {
        title: "What the page answers".to_owned(),
        items: labelled_rows([
            (
                "Received. Your report counts.",
                "You are done after the photograph.",
            ),
            (
                "Received. Under review.",
                "Keep the paper sheet at hand. Headquarters may call you.",
            ),
            (
                "Received, but another report counts.",
                "Somebody sent other numbers for your precinct. Headquarters compares them and may call you.",
            ),
            (
                "No receipt yet",
                "Keep the page open. It tries again until it says “Received”.",
            ),
            ("Not accepted", "Correct the report, or call headquarters."),
            (
                "NOT SENT",
                "Headquarters does not have your numbers. Follow the steps below it.",
            ),
        ]),
    }
}

fn answers_in_spanish() -> GuideSection {
    GuideSection {
        title: "Lo que responde la página".to_owned(),
        items: labelled_rows([
            (
                "Recibido. Su reporte cuenta.",
                "Después de la foto, usted ha terminado.",
            ),
            (
                "Recibido. En revisión.",
                "Tenga a mano la hoja de papel. Es posible que la sede le llame.",
            ),
            (
                "Recibido, pero cuenta otro reporte.",
                "Alguien envió otros números de su precinto. La sede los compara, y es posible que le llame.",
            ),
            (
                "Aún sin recibo",
                "No cierre la página. Lo intenta otra vez hasta que diga «Recibido».",
            ),
            ("No aceptado", "Corrija el reporte o llame a la sede."),
            (
                "NO ENVIADO",
                "La sede no tiene sus números. Siga los pasos de abajo.",
            ),
        ]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Chairs look for the page's exact words on the sheet.
    #[test]
    fn the_answers_are_those_of_the_page() {
        let guide = GuideInputs {
            has_embargo: false,
            planned_release: None,
            election: String::new(),
            results_url: String::new(),
            report_url: String::new(),
            desk_url: String::new(),
            telephone: String::new(),
            has_contests: false,
        };
        let sources = [
            include_str!("../../../../web/src/shared/words/report/en.ts"),
            include_str!("../../../../web/src/shared/words/report/es.ts"),
        ];
        let headquarters_words = include_str!("../../../../web/src/report/headquarters-words.ts");
        for (sheet, page_source) in pages(&guide).iter().zip(sources) {
            let page_source = [page_source, headquarters_words].concat();
            let answers = &sheet.sections[2].items;
            assert_eq!(answers.len(), 6);
            for (answer, _) in answers {
                assert!(page_source.contains(&format!("[\"{answer}\"")), "{answer}");
            }
            let steps = sheet.sections[1]
                .items
                .iter()
                .chain(&sheet.sections[4].items);
            let quoted = steps.filter_map(|(_, text)| {
                let (_, quoted) = text.split_once(['“', '«'])?;
                quoted.split(['”', '»']).next()
            });
            for button in quoted {
                assert!(page_source.contains(&format!("\"{button}")), "{button}");
            }
        }
    }
}
