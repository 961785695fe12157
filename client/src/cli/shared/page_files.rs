//! Whether this program contains the pages.

use assets::pages::PageFiles;

use super::warn;

/// Warns if this program has no pages. The node that was built with it then has none either.
pub(crate) fn warn_if_missing() {
    if PageFiles::get("report.html").is_none() {
        warn(
            "this build has no pages, so no card will open; install the package of `ops/package`, or run `ops/pages` in its checkout",
        );
    }
}
