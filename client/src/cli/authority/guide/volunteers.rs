//! The instructions for volunteers at headquarters.

use super::{GuideInputs, GuidePage, labelled_rows, steps_section, with_advice};

pub(super) fn pages(guide: &GuideInputs) -> [GuidePage; 2] {
    const EMBARGO_ADVICE: [&str; 2] = [
        "No figure leaves headquarters until the results page shows it.",
        "Ninguna cifra sale de la sede hasta que esté publicada.",
    ];
    const CONTESTS_ADVICE: [&str; 2] = [
        "Name each contest before its figures. One call reports all of them.",
        "Nombre cada contienda antes de sus cifras. Una llamada reporta todas.",
    ];
    let pages = [english(guide), spanish(guide)];
    with_advice(pages, guide, CONTESTS_ADVICE, EMBARGO_ADVICE)
}

fn english(guide: &GuideInputs) -> GuidePage {
    let results = &guide.results_url;
    let press_advice =
        format!("Give no figures to reporters. Tell them: “The results are at {results}.”");
    GuidePage {
        title: "How to take reports at headquarters".to_owned(),
        details: labelled_rows([
            ("Election", &guide.election),
            ("Page", &guide.desk_url),
            ("Chairs call", &guide.telephone),
        ]),
        sections: vec![
            steps_section(
                "Sign in",
                [
                    "Open the page, scan or type the code on your card, and choose a PIN.",
                    "Give your card and your PIN to nobody. If the card is lost, tell a supervisor at once.",
                ],
            ),
            steps_section(
                "A call",
                [
                    "Ask for a telephone code first, and type it as you hear it. It has groups of three. If she has none, choose “She has no code”.",
                    "If the caller reads groups of five, stop her: that is the secret key of her card. Do not write it down. \
                     Ask her for the sheet “Telephone codes”.",
                    "Ask for each figure that the page names, and type what you hear.",
                    "Read all figures back, then sign.",
                    "If you are the first operator, say: “Not recorded yet. Wait for a second call.” Then take the next call.",
                    "A second operator calls her back and types all figures again, without seeing the first entry.",
                    "When the page shows a code for the report, read it to the caller. She writes it on the paper sheet.",
                ],
            ),
            steps_section(
                "A photograph or a paper sheet",
                [
                    "Type what the sheet says, even if it looks wrong. The page finds mistakes.",
                    "If you cannot read a figure, say so on the page. Never guess.",
                ],
            ),
            steps_section(
                "A review",
                [
                    "Compare the records with the signed paper. If you cannot tell which is right, ask the chair.",
                    "Give a reason: the chair and the public read it. A change of figures needs a second reviewer.",
                ],
            ),
            steps_section(
                "If something is wrong",
                [
                    "If the page does not answer, keep it open. It tries again, and nothing that you typed is lost.",
                    "If you do not know what to do, ask a supervisor. Callers can wait for a minute.",
                    &press_advice,
                ],
            ),
        ],
        ..GuidePage::default()
    }
}

fn spanish(guide: &GuideInputs) -> GuidePage {
    let results = &guide.results_url;
    let press_advice =
        format!("No dé cifras a periodistas. Dígales: «Los resultados están en {results}.»");
    GuidePage {
        title: "Cómo recibir reportes en la sede".to_owned(),
        details: labelled_rows([
            ("Elección", &guide.election),
            ("Página", &guide.desk_url),
            ("Los presidentes llaman al", &guide.telephone),
        ]),
        sections: vec![
            steps_section(
                "Entrar",
                [
                    "Abra la página, escanee o escriba el código de su tarjeta y elija un PIN.",
                    "No le dé a nadie su tarjeta ni su PIN. Si pierde la tarjeta, avise de inmediato a un supervisor.",
                ],
            ),
            steps_section(
                "Una llamada",
                [
                    "Pida primero un código para el teléfono y escríbalo como lo oye. Tiene grupos de tres. Si no tiene, elija «No tiene código».",
                    "Si le leen grupos de cinco, interrumpa: es la clave secreta de la tarjeta. No la escriba. Pida la hoja \
                     «Códigos para el teléfono».",
                    "Pregunte cada cifra que indica la página y escriba lo que oye.",
                    "Lea todas las cifras en voz alta y después firme.",
                    "Si usted atiende primero, diga: «Todavía no está registrado. Espere una segunda llamada.» Luego tome \
                     la siguiente llamada.",
                    "Otra persona le devuelve la llamada y escribe todas las cifras otra vez, sin ver las primeras.",
                    "Cuando la página muestre un código del reporte, léalo a quien llama, para que lo escriba en la hoja de \
                     papel.",
                ],
            ),
            steps_section(
                "Una foto o una hoja de papel",
                [
                    "Escriba lo que dice la hoja, aunque parezca un error. La página encuentra los errores.",
                    "Si no puede leer una cifra, márquelo en la página. Nunca adivine.",
                ],
            ),
            steps_section(
                "Una revisión",
                [
                    "Compare los registros con la hoja firmada. Si no sabe cuál es correcto, pregunte al presidente.",
                    "Dé un motivo: lo leen el presidente y el público. Cambiar cifras requiere un segundo revisor.",
                ],
            ),
            steps_section(
                "Si algo va mal",
                [
                    "Si la página no responde, no la cierre. Lo intenta otra vez, y no se pierde nada de lo que escribió.",
                    "Si no sabe qué hacer, pregunte a un supervisor. Quien llama puede esperar un minuto.",
                    &press_advice,
                ],
            ),
        ],
        ..GuidePage::default()
    }
}
