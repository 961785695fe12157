//! Reads workbooks and tables at their limits.

mod joined;
mod limits;
mod made;
mod marks;
mod workbooks;
