//! Serves the manual and the PDFs of a rehearsal, because a browser cannot open the files of a container or of WSL.

use std::path::PathBuf;

use axum::Router;
use axum::response::Html;
use axum::routing::get;
use cluster_client::random::{Random as _, SystemRandom};
use tower_http::services::ServeDir;

use super::rehearsal::Rehearsal;
use crate::cli::shared::installed_docs;

pub(super) const MANUAL_PATH: &str = "manual";

#[derive(Debug)]
pub(super) struct Documents {
    /// The manual's first page, if it is on this computer.
    pub(super) manual: Option<PathBuf>,
    /// The cards are secret, so the path of the PDFs is random. Only the terminal shows it.
    pub(super) print_path: String,
    print_folder: PathBuf,
}

impl Documents {
    pub(super) fn of(rehearsal: &Rehearsal) -> Self {
        let secret = u128::from_be_bytes(SystemRandom.id());
        Self {
            manual: installed_docs::manual_index(),
            print_path: format!("print-{secret:032x}"),
            print_folder: rehearsal.folder.path("print"),
        }
    }

    pub(super) fn routes(&self) -> Router {
        let list = get(async || Html(include_str!("print.html")));
        let print = Router::new()
            .route("/index.html", list)
            .fallback_service(ServeDir::new(&self.print_folder));
        let routes = Router::new().nest_service(&format!("/{}", self.print_path), print);
        match self.manual.as_ref().and_then(|page| page.parent()) {
            Some(folder) => routes.nest_service(&format!("/{MANUAL_PATH}"), ServeDir::new(folder)),
            None => routes,
        }
    }
}
