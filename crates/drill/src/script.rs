//! Turns a plan into the steps of its chairs.

use std::time::Duration;

use caucus::{UnitId, Worksheet};

use crate::plan::{Channel, Mistake, Plan, Player, UnitPlan};

/// One thing that a scripted chair or secretary does.
#[derive(Debug, Clone, Copy)]
pub struct Step<'p> {
    /// Its place among all steps.
    pub number: usize,
    /// When it is due, from the start.
    pub at: Duration,
    pub unit: &'p UnitId,
    pub action: Action<'p>,
}

#[derive(Debug, Clone, Copy)]
pub enum Action<'p> {
    /// The chair reports. A later report of the same unit is a correction.
    Report(&'p Worksheet),
    SecondEntry(&'p Worksheet),
    /// The chair uploads her photographs.
    Photograph,
    Call(&'p Player),
    /// The chair should have reported now.
    Silence,
}

impl Action<'_> {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Report(_) => "report",
            Self::SecondEntry(_) => "second entry",
            Self::Photograph => "photograph",
            Self::Call(_) => "call",
            Self::Silence => "silence",
        }
    }
}

impl Plan {
    /// All steps, in the order of their times.
    pub fn steps(&self) -> Vec<Step<'_>> {
        let mut steps = Vec::new();
        for unit_plan in &self.units {
            let unit = &unit_plan.unit.id;
            let start = Duration::from_millis(unit_plan.at_ms);
            for (delay, action) in self.actions(unit_plan) {
                steps.push((start + delay, unit, action));
            }
        }
        steps.sort_by_key(|(at, ..)| *at);
        let step = |(number, (at, unit, action))| Step {
            number,
            at,
            unit,
            action,
        };
        steps.into_iter().enumerate().map(step).collect()
    }

    /// A unit's actions, each with its delay. In an hour's drill, a secretary takes 2 minutes and a correction 15.
    fn actions<'p>(&self, unit_plan: &'p UnitPlan) -> Vec<(Duration, Action<'p>)> {
        let mut actions = Vec::new();
        let at_once = |action| (Duration::ZERO, action);
        match &unit_plan.channel {
            Channel::Page {
                typed,
                second_entry,
            } => {
                actions.push(at_once(Action::Report(typed)));
                if *second_entry {
                    actions.push((self.duration() / 30, Action::SecondEntry(&unit_plan.paper)));
                }
            }
            Channel::Call => {
                actions.extend(unit_plan.player.as_ref().map(Action::Call).map(at_once));
            }
            Channel::Nothing => actions.push(at_once(Action::Silence)),
            Channel::Photograph => {}
        }
        actions.extend(unit_plan.photograph.map(|_| at_once(Action::Photograph)));
        if unit_plan.mistake == Some(Mistake::Correction) {
            actions.push((self.duration() / 4, Action::Report(&unit_plan.paper)));
        }
        actions
    }
}
