//! Commands of chairs: reports, receipts and the outbox.

pub(crate) mod draft;
mod early_report;
pub(crate) mod outbox;
pub(crate) mod receipt;
pub(crate) mod report;
pub(crate) mod sheet;
pub(crate) mod sheet_file;
pub(crate) mod submit;
pub(crate) mod voucher;
