//! Archives over HTTP: complete ones, continued ones and interrupted ones. An archive is never
//! overwritten with another log.

use std::path::Path;

use admin::auditor::log::archive::{Archive, ArchiveError, ArchiveUpdate};
use admin::auditor::log::folder::{CHECKPOINT_FILE, Folder};
use admin::auditor::log::{folder_bundle, verify};
use receipt::Election;
use testkit::Fixture;
use tlog::{EntryBundle, Tile, TreeSize};

use crate::log::made::{Writer, election, fixture, for_each_leaf, write_log};
use crate::log::serve::{FolderServer, serve};

fn open(path: &Path) -> Archive {
    Archive::open(Folder::at(path)).unwrap()
}

async fn follow(path: &Path, server: &FolderServer, election: &Election) -> Archive {
    let mut archive = open(path);
    archive
        .update_from(&server.source(), election)
        .await
        .unwrap();
    let bundle = server.source().bundle().await.unwrap();
    archive.write_bundle(&bundle, election).unwrap();
    archive
}

fn verify_folder(path: &Path, fixture: &Fixture) -> verify::ValidLog {
    let folder = Folder::at(path);
    let (bundle, election) = folder_bundle::open(&folder, Some(fixture.fingerprint())).unwrap();
    verify::verify(&folder, &bundle, &election).unwrap()
}

/// Every path below a folder, with the content of the file.
fn contents(path: &Path) -> Vec<(String, Vec<u8>)> {
    fn walk(root: &Path, path: &Path, found: &mut Vec<(String, Vec<u8>)>) {
        for entry in std::fs::read_dir(path).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                walk(root, &path, found);
            } else {
                let name = path.strip_prefix(root).unwrap().display().to_string();
                found.push((name, std::fs::read(&path).unwrap()));
            }
        }
    }
    let mut found = Vec::new();
    walk(path, path, &mut found);
    found.sort();
    found
}

#[tokio::test]
async fn an_archive_over_the_wire_is_file_for_file_what_is_served_and_outlives_the_server() {
    let fixture = fixture(20);
    let source_dir = tempfile::tempdir().unwrap();
    write_log(&fixture, 300, source_dir.path());
    let copy = tempfile::tempdir().unwrap();
    let server = serve(source_dir.path()).await;
    follow(copy.path(), &server, &election(&fixture)).await;
    drop(server);
    assert_eq!(contents(copy.path()), contents(source_dir.path()));
    let verified = verify_folder(copy.path(), &fixture);
    assert_eq!(verified.size, TreeSize::new(300));
    assert_eq!(verified.cosignatures.level, receipt::ReceiptLevel::Receipt);
}

/// A reader with an earlier checkpoint can continue to read its tree. Each partial file is kept
/// until the full one exists, and is then deleted. 300 leaves end with files of 44 entries, and 400
/// with files of 144.
#[tokio::test]
async fn an_archive_that_grew_still_has_the_trees_of_its_earlier_checkpoints() {
    let fixture = fixture(20);
    let election = election(&fixture);
    let copy = tempfile::tempdir().unwrap();
    let mut last = tempfile::tempdir().unwrap();
    let mut earlier: Vec<u64> = Vec::new();
    for count in [300, 400, 700, 700] {
        last = tempfile::tempdir().unwrap();
        write_log(&fixture, count, last.path());
        let server = serve(last.path()).await;
        follow(copy.path(), &server, &election).await;
        earlier.push(count);
        for size in earlier.iter().copied().map(TreeSize::new) {
            let tiles = Tile::all_of(size).into_iter().map(|tile| tile.path());
            let bundles = EntryBundle::all_of(size);
            let bundles = bundles.into_iter().map(|bundle| bundle.path());
            for path in tiles.chain(bundles) {
                let full = path.split(".p/").next().unwrap();
                let path = copy.path().join(&path);
                let full = copy.path().join(full);
                assert_ne!(path.is_file(), path != full && full.is_file(), "{path:?}");
            }
        }
    }
    // Except for the partial tiles, the archive has exactly the last published files.
    let published = contents(last.path());
    let mut kept_files = contents(copy.path());
    kept_files.retain(|file| !published.contains(file));
    let kept_files: Vec<&str> = kept_files.iter().map(|(path, _)| path.as_str()).collect();
    assert_eq!(kept_files, ["tile/1/000.p/1"]);
    verify_folder(copy.path(), &fixture);
}

/// An interrupted archive is continued. Its valid files are kept, and the others are fetched again.
#[tokio::test]
async fn an_archive_that_was_cut_short_goes_on() {
    let fixture = fixture(20);
    let election = election(&fixture);
    let source_dir = tempfile::tempdir().unwrap();
    write_log(&fixture, 700, source_dir.path());
    let server = serve(source_dir.path()).await;
    let first = "tile/entries/000";
    let right = std::fs::read(source_dir.path().join(first)).unwrap();
    let mut wrong = right.clone();
    wrong[500] ^= 1;
    for leftover in [right, wrong] {
        let copy = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(copy.path().join("tile/entries")).unwrap();
        std::fs::write(copy.path().join(first), leftover).unwrap();
        follow(copy.path(), &server, &election).await;
        assert_eq!(contents(copy.path()), contents(source_dir.path()));
    }
}

/// A node that is behind does not change the archive.
#[tokio::test]
async fn a_source_that_is_behind_shows_the_same_log() {
    let fixture = fixture(20);
    let election = election(&fixture);
    let old = tempfile::tempdir().unwrap();
    let new = tempfile::tempdir().unwrap();
    write_log(&fixture, 100, old.path());
    write_log(&fixture, 300, new.path());
    let mut archive = open(new.path());
    let before = contents(new.path());
    let lagging_server = serve(old.path()).await;
    let follow_result = archive
        .update_from(&lagging_server.source(), &election)
        .await
        .unwrap();
    assert!(
        matches!(follow_result, ArchiveUpdate::NoNewLeaves { size } if size == TreeSize::new(100)),
        "{follow_result:?}"
    );
    assert_eq!(contents(new.path()), before);
}

/// Another log, with one early leaf missing and more leaves in total. It is signed like the
/// archived one, and must be refused.
#[tokio::test]
async fn another_log_is_never_written_over_the_one_in_the_folder() {
    let fixture = fixture(20);
    let election = election(&fixture);
    let own_folder = tempfile::tempdir().unwrap();
    let other = tempfile::tempdir().unwrap();
    write_log(&fixture, 100, own_folder.path());
    for count in [301, 101, 61] {
        let mut writer = Writer::at(other.path());
        let mut index = 0;
        for_each_leaf(&fixture, count, |entry| {
            if index != 30 {
                writer.push(entry);
            }
            index += 1;
        });
        writer.finish(&fixture);
        let server = serve(other.path()).await;
        let checkpoint = std::fs::read(own_folder.path().join(CHECKPOINT_FILE)).unwrap();
        let error = open(own_folder.path())
            .update_from(&server.source(), &election)
            .await
            .unwrap_err();
        let ArchiveError::Forked(fork) = error else {
            panic!("{error}")
        };
        assert_eq!(fork.ours.to_bytes(), checkpoint);
        assert_eq!(fork.theirs.checkpoint().size, TreeSize::new(count - 1));
        assert_eq!(
            std::fs::read(own_folder.path().join(CHECKPOINT_FILE)).unwrap(),
            checkpoint
        );
        verify_folder(own_folder.path(), &fixture);
    }
}

/// A checkpoint that only one node has cosigned is not archived.
#[tokio::test]
async fn a_checkpoint_without_a_majority_is_not_followed() {
    let fixture = fixture(20);
    let election = election(&fixture);
    let source_dir = tempfile::tempdir().unwrap();
    let signed = write_log(&fixture, 100, source_dir.path());
    let checkpoint = signed.checkpoint();
    let cosigned_by_one = fixture.checkpoint(checkpoint.size, checkpoint.root, &[1]);
    std::fs::write(
        source_dir.path().join(CHECKPOINT_FILE),
        cosigned_by_one.to_bytes(),
    )
    .unwrap();
    let server = serve(source_dir.path()).await;
    let copy = tempfile::tempdir().unwrap();
    let error = open(copy.path())
        .update_from(&server.source(), &election)
        .await
        .unwrap_err();
    assert!(matches!(error, ArchiveError::Checkpoint(_)), "{error}");
    assert!(contents(copy.path()).is_empty());
}
