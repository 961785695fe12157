//! Telephone calls with chairs.

pub(crate) mod questions;
pub(crate) mod queue;
pub(crate) mod telephone;
pub(crate) mod telephone_code;
