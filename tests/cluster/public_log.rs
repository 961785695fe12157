//! Reads the public log over HTTP as an outside client would, and verifies everything with hashes.

use futures::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::{Method, StatusCode};
use tests::stage::Stage;
use tlog::witness::AddCheckpoint;
use tlog::{
    EntryBundle, Frontier, Hash, LeafHash, SignedCheckpoint, SignedNote, TILE_WIDTH, Tile,
    TreeSize, leaf_hash, node_hash,
};

use crate::http_client::{HttpClient, IMMUTABLE, TEXT};

/// The hashes of the tile's nodes, computed from the leaves alone.
fn hashes_of(tile: &Tile, leaves: &[LeafHash]) -> Vec<Hash> {
    let node = |(level, index): (u8, u64)| {
        let width = 1_usize << level;
        let first = usize::try_from(index).unwrap() * width;
        let mut row: Vec<Hash> = leaves[first..first + width]
            .iter()
            .map(|leaf| *leaf.as_hash())
            .collect();
        while row.len() > 1 {
            row = row
                .chunks(2)
                .map(|pair| node_hash(&pair[0], &pair[1]))
                .collect();
        }
        row[0]
    };
    tile.nodes().map(node).collect()
}

fn roots_of(leaves: &[LeafHash]) -> Vec<Hash> {
    let mut frontier = Frontier::new();
    let mut roots = vec![frontier.root()];
    for leaf in leaves {
        frontier.push(*leaf);
        roots.push(frontier.root());
    }
    roots
}

/// The log has more than one full tile. On every node, every tile and bundle of every width must match the tree that
/// the checkpoint signs. Unpublished leaves are not served.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stranger_reads_the_whole_log_in_tiles() {
    const REPORTS: u64 = 259;
    let stage = Stage::open(REPORTS).await.unwrap();
    stream::iter(0..usize::try_from(REPORTS).unwrap())
        .map(|n| stage.send_report(n))
        .buffer_unordered(32)
        .try_collect::<Vec<_>>()
        .await
        .unwrap();
    let size = TreeSize::new(REPORTS + 1);
    stage.cluster.wait_for_same_tree(size.get()).await.unwrap();
    let clients: Vec<HttpClient> = stage
        .cluster
        .ordinals()
        .into_iter()
        .map(|ordinal| HttpClient::of(&stage, ordinal))
        .collect();

    let mut leaves: Vec<LeafHash> = Vec::new();
    for bundle in EntryBundle::all_of(size) {
        let bytes = clients[0].get(&format!("/{}", bundle.path())).await;
        let bytes = bytes.expect_ok("application/octet-stream", IMMUTABLE);
        leaves.extend(bundle.decode(&bytes).unwrap().into_iter().map(leaf_hash));
    }
    assert_eq!(u64::try_from(leaves.len()).unwrap(), size.get());
    let roots = roots_of(&leaves);

    for client in &clients {
        let checkpoint = client.get("/checkpoint").await.expect_ok(TEXT, "no-cache");
        let signed = SignedCheckpoint::parse(&checkpoint).unwrap();
        assert_eq!(signed.checkpoint().size, size);
        assert_eq!(Some(&signed.checkpoint().root), roots.last());
        for tile in Tile::all_of(size) {
            let bytes = client.get(&format!("/{}", tile.path())).await;
            let bytes = bytes.expect_ok("application/octet-stream", IMMUTABLE);
            assert_eq!(bytes, Tile::encode(&hashes_of(&tile, &leaves)), "{tile:?}");
        }
        for bundle in EntryBundle::all_of(size) {
            let bytes = client.get(&format!("/{}", bundle.path())).await;
            let bytes = bytes.expect_ok("application/octet-stream", IMMUTABLE);
            let entries = bundle.decode(&bytes).unwrap().into_iter();
            let first = usize::try_from(bundle.leaves().start).unwrap();
            assert!(
                entries.map(leaf_hash).eq(leaves
                    .iter()
                    .copied()
                    .skip(first)
                    .take(usize::from(bundle.width))),
                "{bundle:?}"
            );
        }
    }
    check_compression(&clients[0]).await;
    check_every_width(&clients[1], &leaves).await;
    check_missing_tiles(&clients[2], size).await;
    sizes_are_consistent(&clients[0], size, &roots).await;
}

/// Entries are compressed for a client that accepts it. Hashes are never compressed.
async fn check_compression(client: &HttpClient) {
    let accept_gzip = [("accept-encoding", "gzip, br")];
    let uncompressed = client.get("/tile/entries/000").await;
    let entries = client.ask(Method::GET, "/tile/entries/000", &accept_gzip, &[]);
    let entries = entries.await;
    assert_eq!(uncompressed.header("content-encoding"), "");
    assert_eq!(entries.header("content-encoding"), "gzip");
    assert_eq!(entries.header("vary"), "accept-encoding");
    assert!(entries.body.len() * 2 < uncompressed.body.len());
    let hashes = client
        .ask(Method::GET, "/tile/0/000", &accept_gzip, &[])
        .await;
    assert_eq!(hashes.header("content-encoding"), "");
}

/// Checks the first tile and the first bundle at each of their widths.
async fn check_every_width(client: &HttpClient, leaves: &[LeafHash]) {
    for width in 1..=TILE_WIDTH {
        let tile = Tile {
            level: 0,
            index: 0,
            width,
        };
        let bytes = client.get(&format!("/{}", tile.path())).await;
        let bytes = bytes.expect_ok("application/octet-stream", IMMUTABLE);
        let hashes = tile.decode(&bytes).unwrap();
        assert!(
            hashes.iter().eq(leaves
                .iter()
                .take(usize::from(width))
                .map(LeafHash::as_hash))
        );

        let bundle = EntryBundle { index: 0, width };
        let bytes = client.get(&format!("/{}", bundle.path())).await;
        let bytes = bytes.expect_ok("application/octet-stream", IMMUTABLE);
        let entries = bundle.decode(&bytes).unwrap();
        assert!(
            entries
                .into_iter()
                .map(leaf_hash)
                .eq(leaves.iter().copied().take(usize::from(width)))
        );
    }
}

/// Tiles that the published tree does not have, and paths that name no tile, return 404.
async fn check_missing_tiles(client: &HttpClient, size: TreeSize) {
    let wider = size.get() % u64::from(TILE_WIDTH) + 1;
    for path in [
        format!("/tile/0/001.p/{wider}"),
        format!("/tile/entries/001.p/{wider}"),
        "/tile/0/001".to_owned(),
        "/tile/1/000.p/2".to_owned(),
        "/tile/2/000.p/1".to_owned(),
        "/tile/entries/002.p/1".to_owned(),
    ] {
        let response = client.get(&path).await;
        response.assert_refused(StatusCode::NOT_FOUND, &format!("{size} leaves"));
        assert_eq!(
            response.header("access-control-allow-origin"),
            "*",
            "{path}"
        );
    }
    for path in [
        "/tile/0/0",
        "/tile/0/000.p/256",
        "/tile/0/000.p/0",
        "/tile/0/000.p/01",
        "/tile/0/x000/000",
        "/tile/00/000",
        "/tile/7/000",
        "/tile/0/000/",
        "/tile/entries/000.p/",
        "/tile/data/000",
        "/tile/0/..%2f000",
    ] {
        let response = client.get(path).await;
        response.assert_refused(StatusCode::NOT_FOUND, "no tile has that path");
    }
    for path in [
        "/tile",
        "/tile/",
        "/checkpoint/",
        "/v1",
        "/v1/nothing",
        "/metrics",
    ] {
        let response = client.get(path).await;
        response.assert_refused(StatusCode::NOT_FOUND, "there is nothing at");
    }
    let response = client.ask(Method::DELETE, "/checkpoint", &[], &[]).await;
    assert_eq!(response.status, StatusCode::METHOD_NOT_ALLOWED);
    assert_eq!(client.get("/livez").await.status, StatusCode::OK);
}

/// The newest tree is proven to start with the tree of every earlier size.
async fn sizes_are_consistent(client: &HttpClient, size: TreeSize, roots: &[Hash]) {
    for from in (0..=size.get())
        .step_by(7)
        .chain([1, 255, 256, 257, size.get()])
    {
        let response = client.get(&format!("/v1/consistency?from={from}")).await;
        let body = AddCheckpoint::parse(&response.expect_ok(TEXT, "no-cache")).unwrap();
        assert_eq!(body.old_size.get(), from);
        assert_eq!(body.checkpoint.checkpoint().size, size);
        let old = roots[usize::try_from(from).unwrap()];
        let new = body.checkpoint.checkpoint().root;
        if from == 0 {
            assert_eq!(body.proof.hashes, []);
        } else {
            body.proof
                .verify(TreeSize::new(from), size, &old, &new)
                .unwrap();
            let wrong_root = tlog::sha256(b"another root");
            body.proof
                .verify(TreeSize::new(from), size, &wrong_root, &new)
                .unwrap_err();
        }
    }
    let path = format!("/v1/consistency?from=1&to={size}");
    let response = client.get(&path).await;
    let body = AddCheckpoint::parse(&response.expect_ok(TEXT, "no-cache")).unwrap();
    assert_eq!(body.checkpoint.checkpoint().size, size);
    let size_beyond_log = size.get() + 1;
    for (query, status, words) in [
        ("", StatusCode::BAD_REQUEST, "`from` is missing".to_owned()),
        (
            "?from=",
            StatusCode::BAD_REQUEST,
            "`from` is a number".to_owned(),
        ),
        (
            "?from=01",
            StatusCode::BAD_REQUEST,
            "`from` is a number".to_owned(),
        ),
        (
            "?from=1&to=-1",
            StatusCode::BAD_REQUEST,
            "`to` is a number".to_owned(),
        ),
        (
            &format!("?from={size_beyond_log}"),
            StatusCode::BAD_REQUEST,
            format!("beyond `to`, {size}"),
        ),
        (
            &format!("?from=1&to={size_beyond_log}"),
            StatusCode::NOT_FOUND,
            "no checkpoint of that size".to_owned(),
        ),
    ] {
        let response = client.get(&format!("/v1/consistency{query}")).await;
        response.assert_refused(status, &words);
    }
}

/// A verifier can fetch everything else that it needs: each manifest by its version, and each file by its hash.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stranger_fetches_what_to_verify_with() {
    let stage = Stage::open(3).await.unwrap();
    stage.send_report(0).await.unwrap();
    stage.cluster.wait_for_same_tree(2).await.unwrap();
    let client = HttpClient::of(&stage, 2);
    let keyed_election = &stage.cluster.keyed_election;

    let list = client.get("/v1/manifests").await;
    let genesis = keyed_election.genesis.to_hex();
    let expected = serde_json::json!([{ "version": 1, "leaf": 0, "hash": genesis }]);
    assert_eq!(list.json(), expected);
    list.expect_ok("application/json", "no-cache");
    let note = client
        .get("/v1/manifests/1")
        .await
        .expect_ok(TEXT, "no-cache");
    assert_eq!(note, keyed_election.manifest_note.bytes());
    assert_eq!(
        SignedNote::parse_within(&note, tlog::Limits::MANIFEST)
            .unwrap()
            .text_hash(),
        keyed_election.genesis
    );
    let response = client.get("/v1/manifests/2").await;
    response.assert_refused(StatusCode::NOT_FOUND, "version 2");
    let response = client.get("/v1/manifests/one").await;
    response.assert_refused(StatusCode::BAD_REQUEST, "a number");

    assert!(keyed_election.bundle.files.len() >= 5);
    for (hash, bytes) in &keyed_election.bundle.files {
        let response = client.get(&format!("/v1/files/{}", hash.to_hex())).await;
        assert_eq!(&response.expect_ok(TEXT, IMMUTABLE), bytes);
    }
    let unknown_hash = tlog::sha256(b"no file").to_hex();
    let response = client.get(&format!("/v1/files/{unknown_hash}")).await;
    response.assert_refused(StatusCode::NOT_FOUND, "no manifest binds");
    let response = client.get("/v1/files/roster.txt").await;
    response.assert_refused(StatusCode::BAD_REQUEST, "64 lower-case hex digits");
}
