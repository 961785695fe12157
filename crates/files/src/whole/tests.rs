//! Files and folders appear whole or not at all.

use super::*;

fn names_in(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.collect();
    names.sort();
    names
}

fn folder_with(target: &Path, names: &[&str]) -> Unfinished {
    let folder = Unfinished::begin_folder(target, Access::Everyone).unwrap();
    for name in names {
        write_in_unfinished(&folder.path().join(name), "new", Access::Everyone).unwrap();
    }
    folder
}

#[test]
fn write_new_keeps_an_existing_file_and_replace_does_not() {
    let root = tempfile::tempdir().unwrap();
    let path = root.path().join("a.key");
    write_new(&path, b"one", Access::Owner).unwrap();
    let error = write_new(&path, b"two", Access::Owner).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::AlreadyExists);
    assert!(has_bytes(&path, b"one"));
    replace(&path, b"three", Access::Owner).unwrap();
    assert!(has_bytes(&path, b"three"));
    assert_eq!(path.metadata().unwrap().mode() & 0o777, 0o600);
    assert_eq!(names_in(root.path()), ["a.key"]);
}

#[test]
fn write_new_takes_neither_bytes_nor_mode_from_a_killed_run() {
    let root = tempfile::tempdir().unwrap();
    fs::write(root.path().join(".a.key.unfinished"), "a longer half").unwrap();
    let path = root.path().join("a.key");
    write_new(&path, b"one", Access::Owner).unwrap();
    assert!(has_bytes(&path, b"one"));
    assert_eq!(path.metadata().unwrap().mode() & 0o777, 0o600);
    assert_eq!(names_in(root.path()), ["a.key"]);
}

#[test]
fn empty_folder_clears_what_a_killed_run_left() {
    for leftover in [".out.unfinished/half", "out/.unfinished/half"] {
        let root = tempfile::tempdir().unwrap();
        write_in_unfinished(&root.path().join(leftover), "", Access::Everyone).unwrap();
        let target = root.path().join("out");
        let folder = Unfinished::begin_empty_folder(&target, Access::Everyone).unwrap();
        write_in_unfinished(&folder.path().join("a/b"), "", Access::Everyone).unwrap();
        folder.finish().unwrap();
        assert_eq!(names_in(root.path()), ["out"]);
        assert_eq!(names_in(&target), ["a"]);
    }
}

#[test]
fn empty_folder_keeps_a_mount_point_and_refuses_other_contents() {
    let root = tempfile::tempdir().unwrap();
    fs::create_dir(root.path().join("lost+found")).unwrap();
    let inode = root.path().metadata().unwrap().ino();
    let folder = Unfinished::begin_empty_folder(root.path(), Access::Everyone).unwrap();
    write_in_unfinished(&folder.path().join("a"), "", Access::Everyone).unwrap();
    folder.finish().unwrap();
    assert_eq!(root.path().metadata().unwrap().ino(), inode);
    let error = Unfinished::begin_empty_folder(root.path(), Access::Everyone).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::DirectoryNotEmpty);
    assert_eq!(names_in(root.path()), ["a", "lost+found"]);
}

#[test]
fn folder_refuses_a_second_writer_and_keeps_the_files_of_the_first() {
    let root = tempfile::tempdir().unwrap();
    let target = root.path().join("out");
    for name in ["into-new", "into-existing"] {
        let first = folder_with(&target, &[name]);
        let error = Unfinished::begin_folder(&target, Access::Everyone).unwrap_err();
        assert_eq!(error.kind(), ErrorKind::ResourceBusy);
        first.finish().unwrap();
    }
    assert_eq!(names_in(&target), ["into-existing", "into-new"]);
}

#[test]
fn write_new_of_many_threads_has_one_winner() {
    let root = tempfile::tempdir().unwrap();
    for round in 0..50 {
        let path = &root.path().join(round.to_string());
        let write = |byte| write_new(path, &[byte; 5000], Access::Everyone).map(|()| byte);
        let winners: Vec<u8> = std::thread::scope(|scope| {
            let threads = [1, 2, 3, 4].map(|byte| scope.spawn(move || write(byte)));
            let results = threads.into_iter().map(|it| it.join().unwrap());
            results.flatten().collect()
        });
        assert_eq!(winners.len(), 1);
        assert!(has_bytes(path, &[winners[0]; 5000]));
    }
}

#[test]
fn finish_all_names_nothing_if_one_name_is_taken() {
    let root = tempfile::tempdir().unwrap();
    let file =
        |name| Unfinished::begin_file(&root.path().join(name), b"new", Access::Owner).unwrap();
    let parts = [
        folder_with(root.path(), &["a", "b/c"]),
        file("d"),
        file("e"),
    ];
    fs::write(root.path().join("e"), "old").unwrap();
    let error = Unfinished::finish_all(&parts).unwrap_err();
    assert_eq!(error.kind(), ErrorKind::AlreadyExists);
    drop(parts);
    assert_eq!(names_in(root.path()), ["e"]);
    assert!(has_bytes(&root.path().join("e"), b"old"));
}

#[test]
fn replace_exchanges_inner_folders_and_keeps_other_entries() {
    let root = tempfile::tempdir().unwrap();
    for name in ["results/stale", "index.html", "other"] {
        write_in_unfinished(&root.path().join(name), "old", Access::Everyone).unwrap();
    }
    let folder = folder_with(root.path(), &["results/fresh", "index.html"]);
    assert_eq!(names_in(&root.path().join("results")), ["stale"]);
    folder.replace().unwrap();
    assert_eq!(names_in(root.path()), ["index.html", "other", "results"]);
    assert_eq!(names_in(&root.path().join("results")), ["fresh"]);
    assert!(has_bytes(&root.path().join("index.html"), b"new"));
}
