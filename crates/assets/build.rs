//! Builds the pages with npm for `cargo install` and for release builds, unless `ops/pages` has built them. It writes
//! only to `OUT_DIR`. For a debug build in a developer's checkout it builds nothing.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

const ADVICE: &str = "install Node.js 26 or later with npm, check that npm reaches its registry, and \
                      run `cargo install` again with --force";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=build.rs");
    let root = Path::new("../..");
    let out_dir = PathBuf::from(env::var("OUT_DIR").map_err(io::Error::other)?);
    // Cargo puts this file into its own checkouts.
    let is_from_git = root.join(".cargo-ok").exists();
    let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
    let mut names = Vec::new();
    if (is_from_git || is_release) && !root.join("client/web/dist").exists() {
        match build(&root.join("client"), &out_dir.join("client")) {
            Ok(built_names) => names = built_names,
            Err(error) => {
                let is_fatal = is_from_git && cfg!(feature = "required");
                let level = if is_fatal { "error" } else { "warning" };
                for line in format!("cannot build the pages: {error}\n{ADVICE}").lines() {
                    println!("cargo::{level}={line}");
                }
                // This file never exists, so the next build tries again.
                println!("cargo::rerun-if-changed=pages-not-built");
            }
        }
    }
    let rows = names.iter().map(|name| {
        format!(r#"({name:?}, include_bytes!(concat!("client/web/dist/", {name:?})))"#)
    });
    let rows = rows.collect::<Vec<_>>().join(",\n");
    fs::write(out_dir.join("files.rs"), format!("[{rows}]"))
}

/// Builds the pages in a copy of their sources, and returns the names of their files.
fn build(client: &Path, copy: &Path) -> io::Result<Vec<String>> {
    if copy.exists() {
        fs::remove_dir_all(copy)?;
    }
    for name in [files(client, "web/")?, files(client, "verifier/")?].concat() {
        let from = client.join(&name);
        let to = copy.join(&name);
        println!("cargo::rerun-if-changed={}", from.display());
        fs::create_dir_all(to.parent().unwrap_or(copy))?;
        fs::copy(from, to)?;
    }
    let web = copy.join("web");
    npm(&web, "ci --omit=dev --ignore-scripts --no-audit --no-fund")?;
    npm(&web, "run build")?;
    files(&web.join("dist"), "")
}

/// The sorted paths of all files below `folder`, relative to `base`, without installed packages.
fn files(base: &Path, folder: &str) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(base.join(folder))? {
        let entry = entry?;
        let name = format!("{folder}{}", entry.file_name().display());
        if !entry.path().is_dir() {
            names.push(name);
        } else if entry.file_name() != "node_modules" {
            names.extend(files(base, &format!("{name}/"))?);
        }
    }
    names.sort();
    Ok(names)
}

fn npm(folder: &Path, arguments: &str) -> io::Result<()> {
    let output = Command::new("npm")
        .args(arguments.split(' '))
        .current_dir(folder)
        .output();
    let output = output.map_err(|error| io::Error::other(format!("cannot run `npm`: {error}")))?;
    if output.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(io::Error::other(format!(
        "`npm {arguments}` failed:\n{}",
        stderr.trim()
    )))
}
