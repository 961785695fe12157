//! All that is printed. `pdf` draws cards, sheets and the statement, whose content comes from `statement`.

pub mod pdf;
pub mod statement;
