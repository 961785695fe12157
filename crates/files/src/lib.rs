//! Files and text that come from people, or go to them.

pub mod dates;
pub mod keyfile;
pub mod printable;
pub mod text;
pub mod whole;

/// The build of the programs: the version and, in a package, the day and the commit. Nodes report it in
/// the same form.
pub const VERSION: &str = match option_env!("TALLY_BUILD") {
    Some(build) => build,
    None => env!("CARGO_PKG_VERSION"),
};
