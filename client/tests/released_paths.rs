//! Imports every released path of the libraries. If one is missing, these tests do not compile: keep the old name as a
//! deprecated alias.
#![expect(
    unused_imports,
    deprecated,
    reason = "the imports only prove that the paths exist"
)]

include!("../../tests/released/gen/library_paths.rs");
