//! The size of a generated night.

/// How large a generated night is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NightSize {
    pub precincts: u64,
    /// Counties: at least one, at most 99, at most one a precinct.
    pub counties: u64,
    pub satellites: u64,
    /// How many sheets in a thousand contradict the rules. In 2020 it was 126 of a thousand.
    pub slips_per_mille: u64,
}

impl NightSize {
    /// The size of 2020: 1,678 precincts in 99 counties and 87 satellites.
    pub const fn iowa_2020() -> Self {
        Self {
            precincts: 1678,
            counties: 99,
            satellites: 87,
            slips_per_mille: 126,
        }
    }

    /// This many units in the proportions of 2020, at least one of them a precinct.
    pub fn with_units(units: u64) -> Self {
        let iowa = Self::iowa_2020();
        let satellites = (units * iowa.satellites).div_ceil(iowa.precincts + iowa.satellites);
        let satellites = satellites.min(units.saturating_sub(1));
        let precincts = units.max(1) - satellites;
        let counties = (precincts * iowa.counties).div_ceil(iowa.precincts);
        Self {
            precincts,
            counties: counties.clamp(1, iowa.counties),
            satellites,
            ..iowa
        }
    }

    /// The same size with this share of sheets that contradict the rules.
    #[must_use]
    pub const fn with_slips_per_mille(self, slips_per_mille: u64) -> Self {
        Self {
            slips_per_mille,
            ..self
        }
    }
}
