//! Prepares the headquarters of a cluster that is kept: people with valid cards, and items in every queue.

use anyhow::Context;
use cluster_client::shell;
use headquarters::{ChairContact, ChairRequestKind, DeskAction, ImageInfo, Mail, Role};
use rehearsal::{can_photograph, photograph};
use serde::Serialize;
use testkit::Night;
use tlog::{b64, sha256};

use crate::cluster::Cluster;
use crate::desks::Headquarters;
use crate::programs;

const PEOPLE: [(&str, Role); 8] = [
    ("Olivia Operator", Role::Operator),
    ("Oscar Operator", Role::Operator),
    ("Rita Reviewer", Role::Reviewer),
    ("Ruth Reviewer", Role::Reviewer),
    ("Sam Supervisor", Role::Supervisor),
    ("Paula Publisher", Role::Publisher),
    ("Pedro Publisher", Role::Publisher),
    ("The mailbox", Role::Mailbox),
];

/// Chairs who wait to be called.
const CALLS: usize = 3;

/// The angle of each photograph that a chair has sent, clockwise in degrees.
const PHOTOGRAPHS: [i16; 8] = [94, -3, 263, 8, 184, 0, 78, -11];

/// Addresses that sign people in. Each person chooses a PIN of four digits on the first use.
#[derive(Debug, Serialize)]
pub(super) struct SignInLinks {
    pub(super) operators: Vec<String>,
    pub(super) reviewers: Vec<String>,
    pub(super) supervisor: String,
    /// Two publishers, who both sign what the results page shows.
    pub(super) publishers: Vec<String>,
    /// An operator whose card was listed in the format of the previous release.
    pub(super) unproven: String,
    /// The command with which two registrars admit the signing keys of people without a card of this release, after
    /// these have signed in.
    pub(super) admit: String,
}

/// Issues cards, and lets a few chairs call and send photographs.
pub(super) async fn populate(
    cluster: &Cluster,
    night: &Night,
    pages: &str,
) -> anyhow::Result<SignInLinks> {
    let mut headquarters = Headquarters::open(cluster, &PEOPLE).await?;
    headquarters.admit_signing_keys(cluster).await?;
    headquarters
        .add_unproven_person(cluster, "Olga Operator", Role::Operator)
        .await?;
    let chair_list = (1_000..).zip(cluster.keyed_election.units.keys());
    let chair_list = chair_list.map(|(number, unit): (u32, _)| {
        let unit_name = night.roster.unit(unit).map_or("", |it| &it.name);
        let name = format!("Chair of {unit_name}");
        let phone = format!("515 555 {number}");
        (unit, ChairContact { name, phone })
    });
    headquarters.upload_chair_list(cluster, chair_list).await?;
    for (number, report) in night.reports.iter().take(CALLS).enumerate() {
        let call = ChairRequestKind::Call {
            phone: format!("515 555 01{number:02}"),
            caller: format!("Chair of {}", night.unit(report).name),
        };
        headquarters
            .send_chair_request(cluster, &report.unit, call)
            .await?;
    }
    if can_photograph() {
        send_photographs(&headquarters, cluster, night).await?;
    } else {
        anstream::eprintln!(
            "the desks get no photographs, because `pdftoppm` is missing; install Poppler"
        );
    }
    let card = |number: usize| {
        let card = headquarters
            .cards
            .get(number)
            .context("a card is missing")?;
        anyhow::Ok(format!("{pages}/desk#card={}", card.code))
    };
    let folder = &cluster.paths.folder;
    let registrar = |number: u8| {
        let file = folder.join(format!("keys/registrar/registrar-{number}.key"));
        format!("--key {}", shell::quote_path(file))
    };
    Ok(SignInLinks {
        operators: vec![card(0)?, card(1)?],
        reviewers: vec![card(2)?, card(3)?],
        supervisor: card(4)?,
        publishers: vec![card(5)?, card(6)?],
        unproven: card(PEOPLE.len())?,
        admit: format!(
            "{} headquarters admit --yes {} {}",
            shell::quote_path(programs::path("tally")?),
            registrar(1),
            registrar(2)
        ),
    })
}

/// Lets chairs send photographs of their sheets. One more comes by mail, of a spare that names no precinct.
async fn send_photographs(
    headquarters: &Headquarters,
    cluster: &Cluster,
    night: &Night,
) -> anyhow::Result<()> {
    let first_page = |unit, figures, degrees| {
        let pages = photograph(&cluster.election, unit, figures, None, degrees)?;
        pages.into_iter().next().context("the sheet has no page")
    };
    let mut reports = night.reports.iter().skip(CALLS);
    for (degrees, report) in PHOTOGRAPHS.into_iter().zip(&mut reports) {
        let image = first_page(Some(night.unit(report)), &report.worksheet, degrees)?;
        headquarters
            .send_photograph(cluster, &report.unit, "image/jpeg", &image)
            .await?;
    }
    if let Some(report) = reports.next() {
        let image = first_page(None, &report.worksheet, 5)?;
        let mailbox = headquarters.sign_in(PEOPLE.len(), "mailbox").await?;
        mailbox.act(DeskAction::Mail(mail(&image))).await?;
        headquarters.desks.send_image(&image).await?;
        mailbox.act(DeskAction::SignOut).await?;
    }
    Ok(())
}

/// A message whose sender has not named the precinct.
fn mail(image: &[u8]) -> Mail {
    Mail {
        hash: b64::encode_hash(&sha256(image)),
        sender: "Ana Núñez <ana@example.org>".to_owned(),
        subject: "our results!".to_owned(),
        text: String::new(),
        unit: None,
        images: vec![ImageInfo::of("image/jpeg", image)],
        remarks: Vec::new(),
    }
}
