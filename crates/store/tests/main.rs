//! Tests in which a real process is killed or loses its power.

mod kill;
mod power;
