//! The project's own JSON: everything that is published. The name of the format changes only if its meaning
//! changes.
//!
//! ```text
//! schema        "precinct-tally/results/v1" for the sheets of Iowa 2020, "precinct-tally/count/v1" for any
//!               other; within v1 nothing is renamed, taken away or given another meaning, and readers
//!               ignore members that they do not know
//! election title issuer day generated build rules_hash
//! contest contest_name   only if the election has several contests: the one of this file
//! mode          "live" or "rehearsal"
//! log           { size, root }: the log this was read from
//! result_status "unofficial", "certified" by two publishers, or "corrected" since
//! certified_at  when they certified them; null before
//! outcome       { stage, text, elected, elected_names, passed, is_final, not_final, can_change }; see `announcement.rs`
//! groups        [{ group, name, withdrawn: true (only if it has withdrawn) }]
//! areas         [{ level, place, name, within, units, reported, verified, held, withheld,
//!                  percent_reporting, percent_verified,
//!                  precincts_total, precincts_reported, precincts_confirmed, precincts_percent_reported,
//!                  fips_code (only if it is known),
//!                  results: { reported | recomputed | verified: [row] } }]
//! national      { reported | recomputed | verified: [{ part, group, delegates }] }
//! national_open only in a count with delegates: those that no group has, on the reported basis
//! national_being_checked   only if there are any: by part, the delegates that figures which cannot be right could move
//! units         [{ unit, level, name, within, published, standing, marks, findings,
//!                  within_district (only if its county lies in several districts),
//!                  head: { seq, leaf, leaf_hash } | null,
//!                  figures: { <column of the room>…, undecided, groups: [row and recomputed] } | null }]
//!
//! row           { group, <column>…, sde, sde_exact }; in Iowa 2020 first, final and delegates
//! recomputed    { <delegates>, sde, sde_exact }
//! ```
//!
//! Only an award has `undecided`, `sde` and `recomputed`. In a count an area has one more row,
//! whose group is null: the sums of the room's numbers. `sde` and the percentages are numbers with exactly
//! four and two decimals. `sde_exact` is the fraction, for readers that add equivalents up. Percentages are
//! rounded down, so that only all units give 100.00. `figures` is null for a unit that is silent or withheld.
//! An area in which nothing was counted on a basis has no row there. Lists ascend by id. The same publication
//! always gives the same bytes.

mod read;
mod write;

pub(crate) use read::verify;
pub(crate) use write::{Log, Unit, log_json, unit_json, write};

pub const SCHEMA: &str = "precinct-tally/results/v1";

/// The name of the format if the rule file has its own form.
const CUSTOM_FORM_SCHEMA: &str = "precinct-tally/count/v1";
