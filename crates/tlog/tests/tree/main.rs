//! Tests of the tree through the public API: its properties, a comparison with a second implementation, and
//! test vectors of other projects.

#[cfg(test)]
mod properties;
#[cfg(test)]
mod reference;
#[cfg(test)]
mod tiles;
#[cfg(test)]
mod vectors;
