//! A reason names no person of headquarters' lists, and strangers cannot find out who is on them.

use headquarters::{ChairContact, Role};
use proto::v1::GetEffectRequest;
use testkit::ProgramOutput;
use tests::desks::Headquarters;
use tests::stage::Stage;

async fn run_as_publishers(stage: &Stage, words: &[&str]) -> ProgramOutput {
    let keys = stage.cluster.paths.folder.join("keys/publisher");
    let mut tally = stage.cluster.tally().folder(stage.folder()).args(words);
    for file in ["publisher-1.key", "publisher-2.key"] {
        tally = tally.arg("--key").arg(keys.join(file));
    }
    tally
        .args(["--outbox", "laptop", "--yes"])
        .run_async()
        .await
}

async fn hold(stage: &Stage, reason: &str, options: &[&str]) -> ProgramOutput {
    run_as_publishers(
        stage,
        &[&["hold", "--all", "--reason", reason], options].concat(),
    )
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::too_many_lines, reason = "one night, step by step")]
async fn listed_people_are_refused_before_a_signature_and_hidden_from_strangers() {
    let stage = Stage::open(4).await.unwrap();
    let people = [
        ("Olivia de la Cruz", Role::Operator),
        ("Reviewer 1", Role::Reviewer),
        ("County Chair of Polk", Role::Reviewer),
    ];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let rules = std::fs::read_to_string(stage.cluster.paths.folder.join("bundle/rules.txt"));
    let rules = caucus::ElectionRules::parse(&rules.unwrap()).unwrap();
    let mut names = rules.groups().iter().map(|group| group.name.as_str());
    let candidate = names
        .find(|name| name.contains(' '))
        .unwrap_or_else(|| rules.title());
    let (second_unit, _) = stage.unit(1).unwrap();
    let chairs = [
        (&unit, "Dr. Dana Q. Peña O’Brien"),
        (&second_unit, candidate),
    ]
    .map(|(unit, name)| {
        let name = name.to_owned();
        let phone = "(515) 555-2142".to_owned();
        (unit, ChairContact { name, phone })
    });
    headquarters
        .upload_chair_list(&stage.cluster, chairs.into_iter())
        .await
        .unwrap();

    for reason in [
        "Dana Pena's sheet",
        "asked PENA, DANA",
        "says Mrs. Cruz",
        "Olivia Cruz typed it",
        "see 555 2142",
        "dana@example.org",
    ] {
        for options in [&[][..], &["--sign-only", "half.note"], &["--dry-run"]] {
            let stderr = hold(&stage, reason, options).await.exits(4).stderr;
            assert!(
                stderr.contains("nothing was signed") && stderr.contains("public for ever"),
                "{stderr}"
            );
        }
    }
    assert!(!stage.folder().join("half.note").exists());
    for (reason, code) in [
        ("Pena's sheet", 4),
        ("Penas sheet", 4),
        ("O'Brien said so", 4),
        ("vale la pena", 0),
        ("Cruz checks", 0),
    ] {
        let words = ["hold", "--unit", unit.as_str(), "--reason", reason];
        run_as_publishers(&stage, &words).await.exits(code);
    }
    for reason in [
        "Dana called",
        "la hoja de la sede",
        "Reviewer 1 asks",
        "the chair of the county checks it",
        "950-1020 on 2028-02-07",
        candidate,
    ] {
        hold(&stage, reason, &[]).await.exits(0);
    }

    // This act is signed without the nodes, so only they can refuse it.
    let bundle = stage.cluster.paths.folder.join("bundle");
    let offline = [
        "--nodes",
        "127.0.0.1:1",
        "--bundle",
        bundle.to_str().unwrap(),
        "--sign-only",
        "offline.note",
    ];
    hold(&stage, "Dana Pena asks", &offline).await.exits(0);
    let note = std::fs::read(stage.folder().join("offline.note")).unwrap();
    let send = ["sign", "offline.note", "--outbox", "laptop", "--yes"];
    let sent = stage
        .cluster
        .tally()
        .folder(stage.folder())
        .args(send)
        .run_async()
        .await
        .exits(4);
    assert!(
        format!("{}{}", sent.stdout, sent.stderr).contains("public for ever"),
        "{}",
        sent.stderr
    );

    // A stranger gets the same preview as for any other name, also with a request that no key has signed.
    let note = tlog::SignedNote::parse(&note).unwrap();
    let request = GetEffectRequest {
        text: note.text().to_owned(),
        read_request: String::from_utf8_lossy(note.bytes()).into_owned(),
        ..GetEffectRequest::default()
    };
    let connections = &stage.cluster.connections;
    assert_eq!(connections.ask_any(&request).await.unwrap().refusal, "");
}
