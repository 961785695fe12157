//! Files and text that come from people, or go to them.
//!
//! ```text
//! text       decodes what people save and type
//! printable  makes their text safe for a terminal, a page or a log
//! dates      writes moments for people
//! keyfile    secret keys, plain or encrypted with a passphrase
//! whole      writes a file or a folder whole, or not at all
//! ```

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
