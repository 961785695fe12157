//! Nodes that may be behind, or are empty, and their readers.

use std::time::Duration;

use reqwest::{Client, RequestBuilder, StatusCode};
use tests::stage::Stage;

const WAIT_LIMIT: Duration = Duration::from_secs(30);

/// The only calls with figures that a node answers whatever its age.
const RECEIPT_ROUTES: [&str; 2] = ["/v1/receipts/{handle}", "/tally.v1.Receipts/GetReceipt"];

const STREAMS: [&str; 3] = [
    "/v1/results/events",
    "/v1/page/events",
    "/tally.v1.Results/WatchResults",
];

/// The methods whose request has the field `local`, with its number.
const LOCAL_FIELDS: [(&str, u32); 5] = [
    ("/GetResults", 2),
    ("/GetOutlook", 1),
    ("/GetExport", 2),
    ("/GetCanvass", 1),
    ("/GetUnit", 2),
];

/// A visitor of one node who follows no redirect.
struct Reader<'s> {
    stage: &'s Stage,
    client: Client,
    base_url: String,
}

impl<'s> Reader<'s> {
    fn of(stage: &'s Stage, ordinal: u64) -> Self {
        let pem = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
        let client = Client::builder()
            .tls_certs_only([reqwest::Certificate::from_pem(&pem).unwrap()])
            .redirect(reqwest::redirect::Policy::none());
        let mut nodes = stage.cluster.keyed_election.plan.nodes.iter();
        let node = nodes.find(|it| it.ordinal == ordinal).unwrap();
        Self {
            stage,
            client: client.build().unwrap(),
            base_url: format!("https://{}", node.api_address),
        }
    }

    fn get(&self, path: &str) -> RequestBuilder {
        self.client.get(format!("{}{path}", self.base_url))
    }

    fn call(&self, route: &str, is_local: bool) -> RequestBuilder {
        let unit = self.stage.unit_id(0).unwrap().to_string();
        if !route.starts_with("/tally.") {
            let path = route.replace("{unit}", &unit).replace("{format}", "press");
            return self.get(&format!("{path}?local={is_local}"));
        }
        let mut message = Vec::new();
        for (method, text) in [("/GetExport", "press".to_owned()), ("/GetUnit", unit)] {
            if route.ends_with(method) {
                prost::encoding::string::encode(1, &text, &mut message);
            }
        }
        let mut request = self.client.post(format!("{}{route}", self.base_url));
        match LOCAL_FIELDS.iter().find(|(it, _)| route.ends_with(it)) {
            Some((_, field)) => prost::encoding::bool::encode(*field, &is_local, &mut message),
            None => request = request.header(proto::LOCAL_HEADER, is_local.to_string()),
        }
        let length = u32::try_from(message.len()).unwrap().to_be_bytes();
        let frame = [&[0][..], &length, &message].concat();
        request
            .header("content-type", "application/grpc")
            .body(frame)
    }

    async fn is_refused(&self, route: &str, is_local: bool) -> bool {
        let answer = self.call(route, is_local).send().await.unwrap();
        let code = answer.headers().get("grpc-status");
        answer.status() == StatusCode::SERVICE_UNAVAILABLE || code.is_some_and(|it| it == "14")
    }

    async fn wait_for(&self, path: &str, status: StatusCode) {
        let has_status = async || {
            let answer = self.get(path).send().await.ok()?;
            (answer.status() == status).then_some(())
        };
        let wait = self.stage.cluster.wait(path, WAIT_LIMIT, has_status);
        wait.await.unwrap();
    }

    /// Makes every call that can show figures. A test of the node keeps that list equal to its routes and methods.
    async fn expect_refusals(&self) {
        let lines = include_str!("embargo/decisions.txt").lines();
        let lines = lines.filter(|line| !line.starts_with('#') && !line.starts_with("NoFigures"));
        let routes = lines.map(|line| line.split(' ').nth(2).unwrap());
        let calls = routes.map(async |route| {
            let is_refused = self.is_refused(route, false).await;
            assert_eq!(is_refused, !RECEIPT_ROUTES.contains(&route), "{route}");
            // The effect of an act is of use only if a majority can record it.
            let is_refused = self.is_refused(route, true).await;
            assert_eq!(is_refused, route.ends_with("/GetEffect"), "{route}, local");
        });
        assert!(futures::future::join_all(calls).await.len() > 40);
        for path in ["/v1/status", "/livez", "/checkpoint", "/v1/headquarters"] {
            let answer = self.get(path).send().await.unwrap();
            assert_eq!(answer.status(), StatusCode::OK, "{path}");
        }
    }

    /// The age that the node admits. No cache may keep such an answer.
    async fn age_ms(&self) -> u64 {
        let answer = self.get("/v1/page/totals?local=true").send().await.unwrap();
        assert_eq!(answer.headers()["cache-control"], "no-cache");
        let age = &answer.headers()["tally-leader-heard-ms-ago"];
        age.to_str().unwrap().parse().unwrap()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_without_a_majority_gives_figures_only_to_callers_who_say_local() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    let receipt = stage.send_report(0).await.unwrap().receipt;
    cluster.wait_for_same_tree(2).await.unwrap();
    let leader = cluster.leader().await.unwrap();
    let reader = Reader::of(&stage, leader);
    let address = &reader.base_url;
    let verify = cluster.tally().arg_line("log verify --nodes").arg(address);
    let printed = verify.run().printed();
    let warning = "not checked whether this is the newest log: --nodes names only 1 of 3 nodes";
    assert!(printed.contains(warning), "{printed}");
    let streams = STREAMS.map(|route| reader.call(route, false).send());
    let streams = futures::future::try_join_all(streams).await.unwrap();
    let mut others = cluster.ordinals();
    others.retain(|it| *it != leader);
    for other in &others {
        cluster.kill(*other).await.unwrap();
    }
    for stream in streams {
        assert_eq!(stream.status(), StatusCode::OK);
        let end_result = tokio::time::timeout(WAIT_LIMIT, stream.bytes()).await;
        assert!(!end_result.unwrap().unwrap().is_empty());
    }
    reader.expect_refusals().await;
    let age_ms = reader.age_ms().await;
    assert!(age_ms > 4_000, "{age_ms}");

    // A restart makes the figures no younger.
    cluster.stop(leader).await.unwrap();
    cluster.start_node(leader).unwrap();
    reader.wait_for("/livez", StatusCode::OK).await;
    assert!(reader.age_ms().await > age_ms);
    reader.expect_refusals().await;
    let path = format!("/v1/receipts/{}", receipt.leaf_hash().to_hex());
    reader.wait_for(&path, StatusCode::OK).await;
    let run = |line| cluster.tally().folder(stage.folder()).arg_line(line).run();
    let saved = run("backup save --out last.tar");
    let warning = "not checked whether the backup is complete: only 1 of 3 nodes answered";
    assert!(saved.stderr.contains(warning), "{}", saved.stderr);
    saved.exits(0);
    let refused = run("log archive copy").printed();
    assert!(refused.contains("may be behind"), "{refused}");
    assert!(refused.contains("now: run `tally status`"), "{refused}");
    assert!(!stage.folder().join("copy").exists());
    assert!(!refused.contains("--local"), "{refused}");
    let refused = run("results").printed();
    assert!(refused.contains("add --local"), "{refused}");

    cluster.start_node(others[0]).unwrap();
    reader.wait_for("/v1/exports/press", StatusCode::OK).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn change_of_leader_refuses_no_reader() {
    let stage = Stage::open(2).await.unwrap();
    let cluster = &stage.cluster;
    stage.send_report(0).await.unwrap();
    cluster.wait_for_same_tree(2).await.unwrap();
    let leader = cluster.leader().await.unwrap();
    let others = cluster.ordinals().into_iter().filter(|it| *it != leader);
    let readers: Vec<_> = others.map(|it| Reader::of(&stage, it)).collect();
    for reader in &readers {
        reader.wait_for("/v1/results", StatusCode::OK).await;
    }
    cluster.kill(leader).await.unwrap();
    // This lasts longer than a confirmation of the old leader.
    for _ in 0..60 {
        for reader in &readers {
            assert!(!reader.is_refused("/v1/results", false).await);
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_node_redirects_visitors_to_a_ready_node_of_its_election() {
    let stage = Stage::open(2).await.unwrap();
    let other_election = Stage::prepare(3, 1).unwrap().start().await.unwrap();
    let cluster = &stage.cluster;
    stage.send_report(0).await.unwrap();
    cluster.kill(1).await.unwrap();
    let folder = cluster.node_folder(1).unwrap();
    std::fs::remove_dir_all(folder.join("data")).unwrap();
    let stranger = Reader::of(&other_election, 1);
    stranger.wait_for("/readyz", StatusCode::OK).await;
    for (file, prepended_text) in [
        ("nodes.txt", stranger.base_url),
        (
            "ca.crt",
            std::fs::read_to_string(&other_election.cluster.paths.ca_file).unwrap(),
        ),
    ] {
        let text = std::fs::read_to_string(folder.join(file)).unwrap();
        std::fs::write(folder.join(file), format!("{prepended_text}\n{text}")).unwrap();
    }
    cluster.start_node(1).unwrap();
    let [empty, healthy] = [1, 2].map(|it| Reader::of(&stage, it));
    healthy.wait_for("/readyz", StatusCode::OK).await;
    empty.wait_for("/", StatusCode::TEMPORARY_REDIRECT).await;
    let pages = ["/", "/report", "/check", "/desk", "/feeds"];
    for path in pages.into_iter().chain(["/v1/exports/press?local=false"]) {
        let answer = empty.get(path).send().await.unwrap();
        assert_eq!(answer.status(), StatusCode::TEMPORARY_REDIRECT, "{path}");
        assert_eq!(
            answer.headers()["location"],
            healthy.base_url.clone() + path
        );
        assert_eq!(answer.headers()["cache-control"], "no-store");
        for (name, value) in [("via", "1.1 cache"), ("sec-fetch-mode", "cors")] {
            let answer = empty.get(path).header(name, value).send().await.unwrap();
            assert_eq!(answer.status(), StatusCode::SERVICE_UNAVAILABLE, "{path}");
        }
    }

    // Without a majority no node is ready, so no visitor is sent in a circle.
    cluster.kill(3).await.unwrap();
    for reader in [&healthy, &empty] {
        let path = "/v1/exports/press";
        reader.wait_for(path, StatusCode::SERVICE_UNAVAILABLE).await;
    }
}
