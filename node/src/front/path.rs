//! Reads the ids in the paths of routes.

use caucus::UnitId;
use tlog::Hash;

use super::problem::Problem;

pub(crate) fn unit_id(unit: &str) -> Result<UnitId, Problem> {
    UnitId::parse(unit)
        .map_err(|_| Problem::invalid(format!("`{unit}` cannot be the id of a unit")))
}

pub(crate) fn image_hash(image: &str) -> Result<Hash, Problem> {
    Hash::from_hex(image).ok_or_else(|| {
        Problem::invalid("an image is named by its SHA-256: 64 lower-case hex digits")
    })
}
