//! Gives each true sheet a channel and a time, and plants the mistakes.

use std::iter::{once, repeat_n};

use caucus::{Cell, ElectionRules, MAX_WRITTEN_COUNT, Unit, Worksheet};

use crate::plan::{Channel, Mistake, Photograph, Plan, Player, UnitPlan};
use crate::random::Random;
use crate::sheets::{SeatRace, first_error, plant_slip};

/// How often each of [`Mistake::ALL`] is planted after the first of each kind.
const FREQUENCIES: [u64; 6] = [20, 4, 1, 1, 2, 2];

/// How many units cause work at headquarters. No unit is in two of these counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Workload {
    pub mistakes: usize,
    pub calls: usize,
    /// Units that send only a photograph.
    pub photographs: usize,
}

impl Workload {
    /// One unit in six has a mistake, as in Iowa in 2020. Its 1,765 units get about 40 calls and 100 photographs.
    pub const fn usual(units: usize) -> Self {
        Self {
            mistakes: (units + 4) / 6,
            calls: (units + 40) / 45,
            photographs: (units + 14) / 18,
        }
    }

    /// The given numbers, and the usual ones for the others. Those take only the units that the given numbers leave.
    pub fn with_defaults(
        units: usize,
        mistakes: Option<usize>,
        calls: Option<usize>,
        photographs: Option<usize>,
    ) -> Self {
        let explicit = [mistakes, calls, photographs].into_iter().flatten();
        let mut unassigned_count = explicit.fold(units, usize::saturating_sub);
        let mut take = |wanted_count: usize| {
            let count = wanted_count.min(unassigned_count);
            unassigned_count -= count;
            count
        };
        let usual = Self::usual(units);
        Self {
            mistakes: mistakes.unwrap_or_else(|| take(usual.mistakes)),
            calls: calls.unwrap_or_else(|| take(usual.calls)),
            photographs: photographs.unwrap_or_else(|| take(usual.photographs)),
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{} mistakes, {} calls and {} photographs need one precinct each, and the drill has {units}", workload.mistakes, workload.calls, workload.photographs)]
pub struct TooFewUnits {
    workload: Workload,
    units: usize,
}

/// The choices from which a plan follows.
#[derive(Debug)]
pub struct Planner<'a> {
    pub rules: &'a ElectionRules,
    pub seed: u64,
    pub minutes: u16,
    pub workload: Workload,
    /// The people who take calls in turn; at least one.
    pub players: &'a [Player],
    /// Whether photographs can be drawn. If not, the secretary and a player know the true sheet of a wrong report.
    pub can_photograph: bool,
}

impl Planner<'_> {
    /// The plan for these true sheets, which are in the order of the roster.
    pub fn plan(&self, sheets: &[(Unit, Worksheet)]) -> Result<Plan, TooFewUnits> {
        let workload = self.workload;
        let units = sheets.len();
        let counts = [workload.mistakes, workload.calls, workload.photographs];
        if counts.into_iter().fold(0, usize::saturating_add) > units {
            return Err(TooFewUnits { workload, units });
        }
        let mut draft = DraftPlan {
            planner: self,
            sheets,
            races: SeatRace::all(self.rules, sheets),
            random: Random::fork(self.seed, "parts"),
            unassigned: sheets.iter().enumerate().collect(),
            unfit_kinds: Vec::new(),
            units: Vec::new(),
        };
        draft.random.shuffle(&mut draft.unassigned);
        for number in 0..workload.mistakes {
            let kind = if number < Mistake::ALL.len() {
                Some(number)
            } else {
                draft.random.weighted_index(&FREQUENCIES)
            };
            draft.plant(kind.unwrap_or_default());
        }
        let mut channels = repeat_n(Channel::Call, workload.calls)
            .chain(repeat_n(Channel::Photograph, workload.photographs));
        while let Some((_, sheet)) = draft.unassigned.pop() {
            let (_, paper) = &sheet;
            let channel = channels.next().unwrap_or_else(|| Channel::Page {
                typed: paper.clone(),
                second_entry: draft.random.chance_per_mille(500),
            });
            draft.add(sheet, channel, None);
        }
        let mut plan = Plan {
            seed: self.seed,
            minutes: self.minutes,
            units: draft.units,
        };
        schedule(&mut draft.random, &mut plan);
        let to_call = plan.units.iter_mut().filter(|unit| needs_player(unit));
        for (unit, player) in to_call.zip(self.players.iter().cycle()) {
            unit.player = Some(player.clone());
        }
        Ok(plan)
    }
}

/// Half of the units arrive evenly and half around the middle, so three tenths come in the busiest sixth of the drill.
fn schedule(random: &mut Random, plan: &mut Plan) {
    let span = u64::try_from(plan.last_arrival().as_millis()).unwrap_or_default();
    for unit in &mut plan.units {
        let uniform_ms = random.below(span);
        unit.at_ms = if random.chance_per_mille(500) {
            uniform_ms
        } else {
            uniform_ms.midpoint(random.below(span))
        };
    }
    // The first report comes at once, so that people see that the drill has begun.
    let units = plan.units.iter_mut();
    let reports = units.filter(|unit| matches!(unit.channel, Channel::Page { .. }));
    if let Some(first) = reports.min_by_key(|unit| unit.at_ms) {
        first.at_ms = 0;
    }
    plan.units.sort_by_key(|unit| unit.at_ms);
}

/// Whether headquarters learns the true sheet only by telephone.
fn needs_player(unit: &UnitPlan) -> bool {
    match unit.channel {
        Channel::Call | Channel::Nothing => true,
        Channel::Photograph => unit.mistake.is_some(),
        Channel::Page { .. } => {
            unit.photograph.is_none() && unit.mistake.is_some_and(Mistake::needs_review)
        }
    }
}

/// A plan in the making: the units that have their channel, and the others.
struct DraftPlan<'a> {
    planner: &'a Planner<'a>,
    sheets: &'a [(Unit, Worksheet)],
    races: Vec<SeatRace<'a>>,
    random: Random,
    /// In random order, each with its index in `sheets`.
    unassigned: Vec<(usize, &'a (Unit, Worksheet))>,
    /// Kinds that fit none of the free units.
    unfit_kinds: Vec<Mistake>,
    units: Vec<UnitPlan>,
}

impl<'a> DraftPlan<'a> {
    /// Plants the mistake with this index in [`Mistake::ALL`], or the next kind that fits a unit. Silence always fits.
    fn plant(&mut self, index: usize) {
        let kinds = Mistake::ALL.into_iter().cycle().skip(index);
        for mistake in kinds.take(Mistake::ALL.len()) {
            if self.unfit_kinds.contains(&mistake) {
                continue;
            }
            let mut positions = (0..self.unassigned.len()).rev();
            let suitable_unit =
                positions.find_map(|position| Some((position, self.channel(mistake, position)?)));
            if let Some((position, channel)) = suitable_unit {
                let (_, sheet) = self.unassigned.remove(position);
                return self.add(sheet, channel, Some(mistake));
            }
            self.unfit_kinds.push(mistake);
        }
    }

    /// What a free unit sends with this mistake; `None` if its sheet does not allow it.
    fn channel(&mut self, mistake: Mistake, position: usize) -> Option<Channel> {
        let (index, (unit, paper)) = *self.unassigned.get(position)?;
        let can_photograph = self.planner.can_photograph;
        let typed_sheet = match mistake {
            Mistake::Silent => return Some(Channel::Nothing),
            Mistake::Illegible => {
                return (can_photograph && !paper.is_zero()).then_some(Channel::Photograph);
            }
            Mistake::Contradiction => self.contradict(unit, paper)?,
            // All swaps harm the leader, so that they do not cancel out.
            Mistake::Swapped => self
                .races_from(index)
                .find(|race| race.margin_on(paper) > 0)?
                .swapped(paper),
            Mistake::Correction => self
                .races_from(index)
                .map(|race| race.swapped(paper))
                .find(|figures| figures != paper)?,
            Mistake::WrongPrecinct => {
                let mut next = self.sheets.iter().skip(index + 1);
                let (_, neighbours_paper) =
                    next.find(|(other, _)| other.sheet_id() == unit.sheet_id())?;
                neighbours_paper.clone()
            }
        };
        let second_entry =
            mistake.needs_review() && (!can_photograph || self.random.chance_per_mille(500));
        (typed_sheet != *paper).then_some(Channel::Page {
            typed: typed_sheet,
            second_entry,
        })
    }

    /// All races. Each unit begins with another one, so that every contest gets mistakes.
    fn races_from(&self, index: usize) -> impl Iterator<Item = &SeatRace<'a>> {
        self.races.iter().cycle().skip(index).take(self.races.len())
    }

    /// One of the slips of 2020. If the form checks none of them, a figure gets two more digits. With contests it is
    /// always a figure of one contest.
    fn contradict(&mut self, unit: &Unit, paper: &Worksheet) -> Option<Worksheet> {
        let rules = self.planner.rules;
        let mut mistaken_sheet = paper.clone();
        let mut cells = paper.cells().to_vec();
        if rules.has_contests() {
            cells.retain(|(cell, _)| cell.group.is_some());
            self.random.shuffle(&mut cells);
        } else {
            plant_slip(&mut self.random, rules, unit, &mut mistaken_sheet);
        }
        let enlarge = |(cell, number): &(Cell, u64)| {
            let enlarged_cell = (cell.clone(), number.saturating_mul(100));
            paper.clone().with([enlarged_cell])
        };
        let mut wrong_sheets = once(mistaken_sheet).chain(cells.iter().map(enlarge));
        wrong_sheets.find(|sheet| {
            let mut numbers = sheet.cells().iter().map(|(_, number)| *number);
            first_error(unit, rules, sheet).is_some() && numbers.all(|it| it <= MAX_WRITTEN_COUNT)
        })
    }

    fn add(
        &mut self,
        (unit, paper): &(Unit, Worksheet),
        channel: Channel,
        mistake: Option<Mistake>,
    ) {
        let has_photograph = channel == Channel::Photograph
            || self.planner.can_photograph && mistake.is_some_and(Mistake::needs_review);
        // A third of the sheets lie sideways.
        let angle = self.random.pick(&[0, -3, 6, -9, 94, 263]);
        let angle = angle.filter(|_| has_photograph);
        self.units.push(UnitPlan {
            unit: unit.clone(),
            paper: paper.clone(),
            at_ms: 0,
            channel,
            mistake,
            photograph: angle.map(|&degrees| Photograph { degrees }),
            player: None,
        });
    }
}
