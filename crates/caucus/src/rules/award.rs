//! The lines of the rule file that say how delegates are awarded.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::column::ColumnId;
use crate::form::Sum;
use crate::id::{DistrictId, PoolId};
use crate::quantity::{Delegates, People};
use crate::tie::Chance;

/// How delegates are awarded.
///
/// INVARIANT: the viability and satellite steps begin at 1 and ascend strictly; pools ascend strictly by id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AwardRules {
    pub(super) variant: AwardVariant,
    pub(super) inputs: AwardInputs,
    pub(super) viability: Vec<ViabilityStep>,
    pub(super) rounding: Rounding,
    pub(super) half: HalfRounding,
    pub(super) satellites: Vec<SatelliteStep>,
    pub(super) pools: Vec<Pool>,
}

/// The columns that an award reads; the delegates are the form's result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AwardInputs {
    /// People counted when the doors closed.
    pub attendees: Sum,
    pub first: Sum,
    pub last: Sum,
}

crate::words! {
    /// The party rules that an award follows.
    pub AwardVariant {
        /// Those of Iowa's Democrats in 2020.
        Iowa2020 "iowa-2020",
        /// Those of Nevada's Democrats in 2020: each viable group gets a delegate, even if that makes more than
        /// planned, and cards settle ties.
        Nevada2020 "nevada-2020",
    }
}

/// How viability is decided from this many delegates on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ViabilityStep {
    /// The smallest number of delegates that it applies to.
    pub min_delegates: Delegates,
    pub rule: ViabilityRule,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum ViabilityRule {
    /// There are no groups: the whole room elects (R8).
    #[display("whole-room")]
    WholeRoom,
    /// A group needs this share of the attendees (R2).
    Share(Share),
}

/// A share of a whole, above 0 and at most 1, as the two numbers of the file (15/100 stays 15/100).
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
#[display("{numerator}/{denominator}")]
pub struct Share {
    numerator: u64,
    denominator: u64,
}

crate::words! {
    /// How the threshold is rounded (R2: up).
    pub Rounding {
        Up "up",
        Down "down",
    }

    /// How x.5 delegates are rounded (R5: up).
    pub HalfRounding {
        /// To x + 1.
        Up "up",
        /// To x.
        Down "down",
    }
}

/// A satellite's delegates from this many attendees on (R9).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SatelliteStep {
    /// The smallest attendance that it applies to.
    pub min_attendees: People,
    pub delegates: Delegates,
}

/// A satellite pool (R9): sites that share a fixed worth by attendance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pool {
    pub id: PoolId,
    /// What the pool is worth, in whole state delegate equivalents (P of R9).
    pub worth: Delegates,
    /// The congressional district it counts for; none for sites outside the state.
    pub district: Option<DistrictId>,
    pub name: String,
}

impl Share {
    /// A share above 0 and at most 1.
    pub fn new(numerator: u64, denominator: u64) -> Option<Self> {
        (1..=denominator).contains(&numerator).then_some(Self {
            numerator,
            denominator,
        })
    }

    pub const fn numerator(self) -> u64 {
        self.numerator
    }

    pub const fn denominator(self) -> u64 {
        self.denominator
    }
}

impl AwardRules {
    pub const fn variant(&self) -> AwardVariant {
        self.variant
    }

    /// The columns of a sheet that it reads.
    pub const fn inputs(&self) -> &AwardInputs {
        &self.inputs
    }

    pub const fn games_of_chance(&self) -> &'static [Chance] {
        match self.variant {
            AwardVariant::Iowa2020 => &[Chance::Coin, Chance::Straws],
            AwardVariant::Nevada2020 => &[Chance::Cards],
        }
    }
}

impl AwardInputs {
    pub(super) fn iowa_2020() -> Self {
        let one = |column| Sum(alloc::vec![column]);
        Self {
            attendees: one(ColumnId::ATTENDEES),
            first: one(ColumnId::FIRST),
            last: one(ColumnId::FINAL),
        }
    }
}

/// The lines of the rule file that define the award.
impl fmt::Display for AwardRules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for step in &self.viability {
            writeln!(f, "viability {} {}", step.min_delegates, step.rule)?;
        }
        writeln!(f, "rounding {}\nhalf {}", self.rounding, self.half)?;
        for step in &self.satellites {
            writeln!(f, "satellite {} {}", step.min_attendees, step.delegates)?;
        }
        for pool in &self.pools {
            let district = pool.district.as_ref().map_or("-", DistrictId::as_str);
            let Pool { id, name, .. } = pool;
            writeln!(f, "pool {id} {} {district} {name}", pool.worth)?;
        }
        Ok(())
    }
}
