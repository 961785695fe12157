//! The content of the statement of the result: the document that publishers sign on paper. `print::pdf` draws it.
//!
//! [`CoveredLog`] finds the part of a log that a statement covers, and [`Document`] reads the state after that part. This
//! module uses no network, clock or file, so every copy of the log gives the same statement.

mod covered_log;
mod differing_records;
mod document;
mod first_page;
mod history;
mod source;
mod totals;

pub use covered_log::CoveredLog;
pub use document::Document;
