//! Photographs and disk space. Only announced photographs are stored. When there is no space for photographs, reports
//! are still accepted. A photograph that cannot be written does not stop a node.

use std::fs;

use admin::desks::DeskError;
use headquarters::{ChairRequestKind, ImageInfo};
use proto::raft::StoreImageRequest;
use proto::raft::peer_client::PeerClient;
use tests::desks::Headquarters;
use tests::stage::Stage;
use tlog::{b64, sha256};
use tonic::Code;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};

const PICTURE: &[u8] = b"\xff\xd8\xffa picture of a sheet";

/// Sends a picture as the chair of the first precinct. Returns the answer.
async fn send_picture(stage: &Stage, headquarters: &Headquarters) -> Result<(), String> {
    let (unit, _) = stage.unit(0).unwrap();
    let images = vec![ImageInfo::of("image/jpeg", PICTURE)];
    let reply =
        headquarters.send_chair_request(&stage.cluster, &unit, ChairRequestKind::Photo { images });
    reply.await.unwrap();
    match headquarters.desks.send_image(PICTURE).await {
        Ok(_) => Ok(()),
        Err(DeskError::Unavailable(why)) => Err(why),
        Err(refused) => panic!("{refused}"),
    }
}

/// Connects to the first node as the second one.
fn first_node_client(stage: &Stage) -> PeerClient<Channel> {
    let folder = stage.cluster.node_folder(2).unwrap();
    let read = |name: &str| fs::read(folder.join(name)).unwrap();
    let tls = ClientTlsConfig::new()
        .ca_certificate(Certificate::from_pem(read("ca.crt")))
        .domain_name("n1.tally.internal")
        .identity(Identity::from_pem(read("peer.crt"), read("peer.key")));
    let peers = stage.cluster.keyed_election.plan.nodes[0]
        .peer_address
        .to_string();
    let endpoint = Endpoint::from_shared(format!("https://{peers}")).unwrap();
    PeerClient::new(endpoint.tls_config(tls).unwrap().connect_lazy())
}

/// The incarnation of a node's data directory, as it is in the metadata of its calls.
fn incarnation_of(stage: &Stage, ordinal: u64) -> String {
    let file = stage
        .cluster
        .node_folder(ordinal)
        .unwrap()
        .join("data/identity");
    let identity = fs::read_to_string(file).unwrap();
    let incarnation = identity
        .lines()
        .find_map(|line| line.strip_prefix("incarnation "));
    incarnation.unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_takes_from_another_only_what_the_log_has_announced() {
    let stage = Stage::open(2).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &[]).await.unwrap();
    let mut node = first_node_client(&stage);
    let genesis = b64::encode_hash(stage.cluster.election.genesis());
    let incarnations = [1, 2].map(|ordinal| incarnation_of(&stage, ordinal));
    let mut store = async |bytes: &[u8], hashed: &[u8]| {
        let mut request = tonic::Request::new(StoreImageRequest {
            hash: sha256(hashed).as_bytes().to_vec().into(),
            bytes: bytes.to_vec().into(),
        });
        for (key, value) in [
            ("tally-genesis", &*genesis),
            ("tally-from", "2"),
            ("tally-to", "1"),
            ("tally-from-life", &*incarnations[1]),
            ("tally-to-life", &*incarnations[0]),
        ] {
            request.metadata_mut().insert(key, value.parse().unwrap());
        }
        node.store_image(request)
            .await
            .map(drop)
            .map_err(|refused| refused.code())
    };
    assert_eq!(store(PICTURE, PICTURE).await, Err(Code::InvalidArgument));
    let (unit, _) = stage.unit(0).unwrap();
    let images = vec![ImageInfo::of("image/jpeg", PICTURE)];
    let reply =
        headquarters.send_chair_request(&stage.cluster, &unit, ChairRequestKind::Photo { images });
    reply.await.unwrap();
    assert_eq!(
        store(b"another size", PICTURE).await,
        Err(Code::InvalidArgument)
    );
    assert_eq!(store(PICTURE, PICTURE).await, Ok(()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_file_that_is_no_picture_is_refused_whatever_type_it_claims() {
    let stage = Stage::open(2).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &[]).await.unwrap();
    let (unit, _) = stage.unit(0).unwrap();
    let sent =
        headquarters.send_photograph(&stage.cluster, &unit, "image/jpeg", b"<html>a page</html>");
    let why = sent.await.unwrap_err().to_string();
    assert!(why.contains("not a picture"), "{why}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_go_on_where_photographs_have_no_room() {
    let stage = Stage::prepare(2, 3).unwrap();
    stage
        .append_config("[limits]\nfree_bytes_for_reports = 9000000000000000000\n")
        .unwrap();
    let stage = stage.start().await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &[]).await.unwrap();
    let why = send_picture(&stage, &headquarters).await.unwrap_err();
    assert!(
        why.contains("no space for photographs, but reports are still accepted"),
        "{why}"
    );
    stage.send_report(0).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_photograph_that_cannot_be_written_ends_no_node() {
    let stage = Stage::open(2).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &[]).await.unwrap();
    for ordinal in stage.cluster.ordinals() {
        // A file replaces the folder for images, so that every write fails, even for root.
        let images = stage
            .cluster
            .node_folder(ordinal)
            .unwrap()
            .join("data/images");
        fs::remove_dir_all(&images).unwrap();
        fs::write(&images, "").unwrap();
    }
    let why = send_picture(&stage, &headquarters).await.unwrap_err();
    assert!(why.contains("could not store the image"), "{why}");
    stage.send_report(0).await.unwrap();
    let running_count = stage.cluster.statuses().await.into_iter().flatten().count();
    assert_eq!(running_count, 3);
}
