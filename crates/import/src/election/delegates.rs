//! Reads what cells and options say about the national delegates of a contest.

use caucus::{DelegateRounding, DelegateRule, DistrictId};
use files::text::{self, has_listed_word, is_listed_word, words, words_without};

use super::winning::Threshold;

const CONDITION_WORDS: &str = "if unless";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DelegateSettings {
    /// The delegates, as `40`, `25 at large, 3 in each district` or `none`.
    pub allocation: Option<String>,
    pub rule_name: Option<RuleName>,
    /// The share that a candidate needs for any delegate.
    pub threshold: Option<Threshold>,
    pub takes_all_threshold: Option<Threshold>,
    pub rounding: Option<DelegateRounding>,
}

/// Whose rule divides the delegates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RuleName {
    /// [`DelegateRule::democratic`].
    Democratic,
    /// The other settings give the rule.
    Other,
}

impl RuleName {
    /// The error has the words that are understood.
    pub fn parse(text: &str) -> Result<Self, String> {
        match words_without(text, "the party partys rule rules")
            .concat()
            .as_str()
        {
            "democratic" | "democrats" => Ok(Self::Democratic),
            "other" | "another" | "none" => Ok(Self::Other),
            _ => Err(format!(
                "Tally has no rule `{text}`; write `democratic`, or `other` and then its threshold and rounding"
            )),
        }
    }

    /// The same parts under this rule. Another rule keeps what its settings can change.
    fn apply_to(self, mut rule: DelegateRule) -> DelegateRule {
        let democratic = DelegateRule::democratic();
        rule.lowers_threshold = self == Self::Democratic;
        rule.passes_on_withdrawn = self == Self::Democratic;
        if self == Self::Democratic {
            rule.threshold = democratic.threshold;
            rule.takes_all_share = democratic.takes_all_share;
            rule.rounding = democratic.rounding;
        }
        rule
    }
}

impl DelegateSettings {
    /// Reads the cells of one row, which may be empty.
    pub fn from_cells(cells: [&str; 5]) -> Result<Self, String> {
        let [allocation, rule_name, threshold, takes_all, rounding] =
            cells.map(|it| Some(it).filter(|it| !it.is_empty()));
        let others = Self {
            allocation: allocation
                .map(|it| text::without_exponent(it).unwrap_or_else(|| it.to_owned())),
            rule_name: rule_name.map(RuleName::parse).transpose()?,
            threshold: threshold.map(Self::parse_share).transpose()?,
            takes_all_threshold: None,
            rounding: rounding.map(Self::parse_rounding).transpose()?,
        };
        let from_takes_all = takes_all.map(Self::parse_takes_all).transpose()?;
        Ok(from_takes_all.unwrap_or_default().or(others))
    }

    /// Reads who takes all delegates: a share, `never`, `most votes` or `most votes in each district`.
    pub fn parse_takes_all(text: &str) -> Result<Self, String> {
        let fillers = "the a simple with candidate winner takes take all wins and in by per each every for of whole vote votes congressional";
        let mut words = words_without(text, fillers);
        let by_part = "district districts cd part";
        let rounding = if has_listed_word(&words, by_part) {
            DelegateRounding::MostVotesByPart
        } else {
            DelegateRounding::MostVotes
        };
        words.retain(|it| !is_listed_word(it, by_part) && !is_listed_word(it, "state statewide"));
        let rounding = is_listed_word(&words.concat(), "plurality most highest firstplace")
            .then_some(rounding);
        let takes_all = match Self::parse_share(text) {
            _ if rounding.is_some() => Threshold::Plurality,
            Ok(Threshold::Share(share)) if share.votes_needed(2) < 2 => {
                return Err(format!(
                    "two candidates could reach `{text}`; the share that takes all must be more than half"
                ));
            }
            Ok(share) => share,
            Err(why) if has_listed_word(&words, CONDITION_WORDS) => return Err(why),
            Err(_) => {
                return Err(format!(
                    "`{text}` does not say who takes all; write `most votes`, `most votes in each district`, a share of the whole state's \
                 votes such as `majority` or `60%`, or `never`"
                ));
            }
        };
        Ok(Self {
            takes_all_threshold: Some(takes_all),
            rounding,
            ..Self::default()
        })
    }

    /// Reads a share of the votes. The error has the forms that are understood.
    pub fn parse_share(text: &str) -> Result<Threshold, String> {
        match Threshold::parse(text) {
            _ if ["never", "no", "0", "00", "na"].contains(&words(text).concat().as_str()) => {
                Ok(Threshold::Plurality)
            }
            Ok(share) if share.is_of_votes() => Ok(share),
            _ if has_listed_word(&words(text), CONDITION_WORDS) => Err(format!(
                "`{text}` has a condition, and Tally cannot apply one; without it the delegates may be wrong, \
                 so read \"What Tally cannot apply\" in the manual's page on delegates; for the Democratic Party's lower \
                 threshold, give --delegate-rule democratic"
            )),
            Ok(_) | Err(_) => Err(format!(
                "`{text}` is not a share of the votes; write `15%`, `more than 12.5%`, `1/3`, `majority` or `none`"
            )),
        }
    }

    /// The error has the words that are understood.
    pub fn parse_rounding(text: &str) -> Result<DelegateRounding, String> {
        DelegateRounding::parse(&words(text).join("-")).ok_or_else(|| {
            format!("`{text}` is not a way of rounding; write `largest-fraction` or `up-from-top`")
        })
    }

    /// These settings, and the `other` ones where these have none.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self {
            allocation: self.allocation.or(other.allocation),
            rule_name: self.rule_name.or(other.rule_name),
            threshold: self.threshold.or(other.threshold),
            takes_all_threshold: self.takes_all_threshold.or(other.takes_all_threshold),
            rounding: self.rounding.or(other.rounding),
        }
    }

    /// Both statements together, unless they contradict each other.
    pub(super) fn merge(self, other: Self) -> Result<Self, String> {
        let merged = self.clone().or(other.clone());
        if merged != other.or(self) {
            return Err("the rows differ about the national delegates; write the same in all rows, or rename the \
                        column if it means something else"
                .to_owned());
        }
        Ok(merged)
    }

    /// In a contest with delegates, a column that is only called `threshold` has theirs.
    pub(super) fn move_threshold_from(&mut self, threshold: &mut Option<Threshold>) {
        if self.allocation.is_some() && self.threshold.is_none() {
            self.threshold = threshold.take_if(|it| it.is_of_votes());
        }
    }

    /// The `old_rule` rule with these settings. `districts` are those of the contest's precincts.
    pub fn apply_to_rule(
        &self,
        old_rule: Option<&DelegateRule>,
        districts: &[&DistrictId],
    ) -> Result<Option<DelegateRule>, String> {
        let is_none = |text: &str| ["", "none", "0"].contains(&words(text).concat().as_str());
        let mut rule = match (self.allocation.as_deref(), old_rule.cloned()) {
            (Some(text), _) if is_none(text) => return Ok(None),
            (Some(text), rule) => rule
                .unwrap_or_default()
                .with_parsed_seats(text, districts)
                .map_err(|why| {
                    format!(
                        "{why}. All parts follow one rule, so leave out officers who follow another"
                    )
                })?,
            (None, Some(rule)) => rule,
            (None, None) if *self == Self::default() => return Ok(None),
            (None, None) => {
                return Err("a rule for delegates lacks their number; give --delegates, or a column `delegates`".to_owned());
            }
        };
        if let Some(name) = self.rule_name {
            rule = name.apply_to(rule);
        }
        let was_democratic = rule.is_democratic();
        let share = |new: Option<Threshold>, old| new.map_or(old, Threshold::required_share);
        rule.threshold = share(self.threshold, rule.threshold);
        rule.takes_all_share = share(self.takes_all_threshold, rule.takes_all_share);
        // Another answer about who takes all replaces `most votes`.
        let old_rounding = Some(rule.rounding)
            .filter(|it| it.is_proportional() || self.takes_all_threshold.is_none());
        rule.rounding = self.rounding.or(old_rounding).unwrap_or_default();
        if was_democratic && !rule.is_democratic() {
            return Err("the Democratic Party's rule needs at least 15%, gives the rest to the largest fractions, and \
                        lets no winner take all; leave out the option or column that says otherwise, or write \
                        `other` as the delegate rule"
                .to_owned());
        }
        if rule.rounding == DelegateRounding::MostVotesByPart
            && rule.districts.iter().all(|(id, _)| id.is_statewide())
        {
            return Err("no district has delegates of its own; give them as `3 in each district`, or write `most votes` for the whole state".to_owned());
        }
        Ok(Some(rule))
    }
}
