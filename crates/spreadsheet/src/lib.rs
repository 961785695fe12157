//! Reads a table from any spreadsheet: as a workbook, or with commas, semicolons or tabs, a title above the header,
//! empty rows, or `1,060` for 1060. Input that does not fit returns a [`TableError`], which names the file, line and
//! field and explains how to fix it.

mod error;
pub mod past_results;
mod sum_label;
mod table;

pub use error::{ExceededLimit, FieldError, TableError, WorkbookError, has_exponent};
pub use sum_label::{is_sum_label, is_sum_of_area, is_sum_word};
pub use table::{HeaderMatch, Row, Table, column_letters, is_table, short_list, table_path};
