//! Tests with generated and real nights.

mod audit;
mod contradictions;
mod counts;
mod fixture;
mod mistakes;
mod national;
mod nevada;
mod release;
