//! The built pages, as files inside a program. This module does not serve them.
//!
//! In a checkout they are the output of `ops/pages`, which a debug build reads from disk each time. `cargo install`
//! does not run that script, so `build.rs` builds them then.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use rust_embed::RustEmbed;
use tlog::{Hash, b64};

/// The script that is part of every page. It removes a card's secret from the address before anything else is loaded.
pub const REMOVE_SECRET_SCRIPT: &str = include_str!("../../../client/web/pages/secret.js");

/// The hash by which the policy allows this script.
static REMOVE_SECRET_HASH: LazyLock<String> =
    LazyLock::new(|| b64::encode_hash(&tlog::sha256(REMOVE_SECRET_SCRIPT.as_bytes())));

/// The content security policy of a page, wherever it is served: it may run its own scripts and connect to `origins`.
pub fn security_policy(origins: &[String]) -> String {
    let origins: String = origins.iter().flat_map(|it| [" ", it.as_str()]).collect();
    let policy = include_str!("../../../client/web/pages/policy.txt").trim();
    let policy = policy.replace("{{secret}}", &REMOVE_SECRET_HASH);
    policy.replace("{{nodes}}", &origins)
}

#[derive(Debug, Clone)]
pub struct PageFile {
    pub data: Cow<'static, [u8]>,
    /// The SHA-256 hash of the content.
    pub hash: Hash,
}

/// All files of the pages. There are none if the pages were not built.
#[derive(Debug)]
pub struct PageFiles;

impl PageFiles {
    /// The file with this name, such as `report.html` or `assets/icon.svg`.
    pub fn get(name: &str) -> Option<PageFile> {
        if !BUILT_BY_CARGO.is_empty() {
            return BUILT_BY_CARGO.get(name).cloned();
        }
        CheckoutFiles::get(name).map(|file| PageFile {
            hash: Hash::from_bytes(file.metadata.sha256_hash()),
            data: file.data,
        })
    }

    pub fn iter() -> impl Iterator<Item = Cow<'static, str>> {
        let checkout = BUILT_BY_CARGO.is_empty().then(CheckoutFiles::iter);
        let built_names = BUILT_BY_CARGO.keys().copied().map(Cow::Borrowed);
        built_names.chain(checkout.into_iter().flatten())
    }
}

#[derive(RustEmbed)]
#[folder = "../../client/web/dist"]
#[allow_missing = true]
struct CheckoutFiles;

/// The output of `build.rs`. A debug build embeds it too, because `cargo install` deletes its build folder.
static BUILT_BY_CARGO: LazyLock<BTreeMap<&str, PageFile>> = LazyLock::new(|| {
    let files: &[(&str, &'static [u8])] = &include!(concat!(env!("OUT_DIR"), "/files.rs"));
    let hashed = files.iter().map(|&(name, data)| {
        let hash = tlog::sha256(data);
        let data = Cow::Borrowed(data);
        (name, PageFile { data, hash })
    });
    hashed.collect()
});
