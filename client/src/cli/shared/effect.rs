//! The real effect of an act, as the nodes compute it: before the signature what changes and what stays, afterwards the
//! state. The desk shows the same answer of the nodes.

use std::fmt::Display;

use caucus::Standing;
use client_core::clock::timestamp;
use client_core::connection::Connections;
use export::Official;
use note::UnixSeconds;
use proto::v1::{self, ActEffect, EarlyReport, Exception, NightState, UnitEffect};
use receipt::Leaf;
use receipt::leaf::{Amendment, Close, Gate, Role, Scope};

use super::describe::row;
use super::{Output, warn};

/// How many early reports a sentence names.
const MOST_NAMED: usize = 10;

/// Most acts need two signers of one role.
const PAIRED_ROLES: [&str; 5] = ["admin", "operator", "publisher", "registrar", "reviewer"];

/// Asks the nodes for the effect of the act with this text, or for the state if it is empty. `None` if no node answers,
/// or all run an earlier release.
pub(crate) async fn fetch(connections: &Connections, text: &str) -> Option<ActEffect> {
    let answer = connections.any(|channel| async {
        let request = v1::GetEffectRequest {
            text: text.to_owned(),
        };
        let mut client = v1::effects_client::EffectsClient::new(channel);
        client.get_effect(connections.request(request)).await
    });
    answer.await.ok()
}

/// Makes later requests carry the reading key's signature, if `leaf` publishes or withholds. Under an embargo nodes
/// answer about these acts without it, but leave out the totals. Requests are signed only after a refusal, and the effect
/// of a close is refused.
pub(crate) async fn sign_in(connections: &Connections, leaf: &Leaf) {
    if let Some(Gate { header, reason, .. }) = gate(leaf).cloned() {
        fetch(connections, &Leaf::Close(Close { header, reason }).text()).await;
    }
}

/// Prints the state after acts that were signed earlier, and warns of the scopes that each has left as they were.
pub(crate) async fn say_state(output: Output, connections: &Connections, acts: &[Leaf]) {
    let is_wide = |leaf: &Leaf| gate(leaf).is_some_and(|it| !matches!(it.scope, Scope::Unit(_)));
    let mut left = acts.len();
    for leaf in acts {
        left = left.saturating_sub(1);
        if left > 0 && !is_wide(leaf) {
            continue;
        }
        let Some(answer) = &fetch(connections, &leaf.text()).await else {
            return;
        };
        let effect = Effect::alone(leaf, answer);
        effect.staying().iter().for_each(|staying| warn(staying));
        if left == 0 {
            output.say(&effect.state().join("\n"));
        }
    }
}

/// As [`Effect::overtaken`], for an act that was signed earlier.
pub(crate) async fn overtaken(connections: &Connections, leaf: &Leaf) -> Option<String> {
    let replaces = matches!(leaf, Leaf::Enrol(enrol) if enrol.replaces.is_some());
    if gate(leaf).is_none() && !replaces {
        return None;
    }
    let answer = &fetch(connections, &leaf.text()).await?;
    Effect::alone(leaf, answer).overtaken()
}

/// The gate of a publish or hold.
pub(crate) const fn gate(leaf: &Leaf) -> Option<&Gate> {
    if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf {
        Some(gate)
    } else {
        None
    }
}

/// The nodes' answer about an act.
pub(crate) struct Effect<'e> {
    pub(crate) leaf: &'e Leaf,
    pub(crate) answer: &'e ActEffect,
    /// The scopes of the same acts that are signed together with it.
    pub(crate) together: &'e [Scope],
}

impl<'e> Effect<'e> {
    /// The effect of an act that is signed without others.
    pub(crate) const fn alone(leaf: &'e Leaf, answer: &'e ActEffect) -> Self {
        Self {
            leaf,
            answer,
            together: &[],
        }
    }

    /// What the act will change.
    pub(crate) fn changes(&self) -> Vec<String> {
        let answer = self.answer;
        if answer.recorded {
            return vec!["The log has this act already; sending it again changes nothing.".into()];
        }
        let (Some(before), Some(after), true) =
            (&answer.before, self.after(), answer.refusal.is_empty())
        else {
            return Vec::new();
        };
        let mut rows = night_changes(before, &after);
        if gate(self.leaf).is_some() && before.published == after.published {
            rows.push(row("published", format!("stays at {}", published(&after))));
        }
        rows.extend(self.unit_rows());
        // The nodes add up one act. With others that are signed together, its totals would not be the published ones.
        if !answer.exceptions.iter().any(|it| self.is_covered(it)) {
            rows.extend(answer.totals.iter().map(total_row));
            let changed = answer.leads.iter().filter(|it| self.shows_change(it));
            rows.extend(changed.map(lead_row));
            rows.extend(answer.summaries.iter().filter_map(headline_row));
            if gate(self.leaf).is_some() && !answer.leads.is_empty() && after.under_review > 0 {
                let units = format!("{} of all precincts", after.under_review);
                rows.push(row(
                    "under review",
                    units + "; if published, they count above",
                ));
            }
        } else if !answer.summaries.is_empty() {
            rows.push(row(
                "total",
                "not computed for several acts; `tally results` shows them afterwards",
            ));
        }
        if rows.is_empty() {
            rows.push(row("results", "no figure changes"));
        }
        rows.insert(0, "Effect, as the nodes compute it:".to_owned());
        rows
    }

    /// Headlines say who leads after a publisher's act. A reviewer also reads who led before.
    fn shows_change(&self, lead: &v1::LeadEffect) -> bool {
        lead.before != lead.after && self.leaf.unit().is_some()
    }

    /// The state after the act was recorded.
    pub(crate) fn state(&self) -> Vec<String> {
        let Some(night) = &self.answer.before else {
            return Vec::new();
        };
        let mut rows = vec!["The state now:".to_owned()];
        rows.extend(self.unit_rows());
        let (reported, units, review) = (night.reported, night.units, night.under_review);
        let progress = format!("{reported} of {units} precincts, {review} under review");
        rows.push(row("reported", progress));
        rows.push(row("published", published(night)));
        rows.push(row("night", phase(night)));
        // Only elections with an embargo have this role.
        if night.keys.contains_key(Role::Reader.as_str()) {
            rows.push(row("embargo", embargo(night)));
        }
        rows.extend(self.staying().map(|staying| format!("  {staying}")));
        rows
    }

    /// What a signer would not expect, and must read even with `--quiet`.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let answer = self.answer;
        if !answer.refusal.is_empty() {
            return vec![format!("the nodes will refuse this: {}", answer.refusal)];
        }
        let closes = self.closes_to_certify().then(|| {
            "the night is open, and certifying closes it for good: later reports are marked as late"
                .to_owned()
        });
        let mut warnings: Vec<String> = closes.into_iter().chain(self.staying()).collect();
        let broken = answer.broken_rules.iter();
        warnings.extend(broken.map(|rule| format!("the new figures break a rule: {rule}")));
        warnings.extend(self.of_embargo().map(str::to_owned));
        warnings.extend(self.overtaken());
        warnings.extend(self.unreported());
        warnings.extend(self.unreviewed());
        warnings.extend(self.merged_after_report());
        warnings.extend(early(&answer.early).map(|early| format!("{early}; {EARLY_REMEDY}")));
        if let (Some(before), Some(after)) = (&answer.before, &answer.after) {
            let keys = |night: &NightState, role: &str| night.keys.get(role).copied();
            let too_few = PAIRED_ROLES
                .into_iter()
                .filter(|role| keys(after, role) < keys(before, role).min(Some(2)));
            warnings.extend(too_few.map(|role| {
                format!("fewer than two {role}s' keys will be left, and their acts need two")
            }));
        }
        warnings
    }

    fn of_embargo(&self) -> Option<&'static str> {
        let (before, after) = (self.answer.before.as_ref()?, self.answer.after.as_ref()?);
        let derives_totals = matches!(self.leaf, Leaf::Hold(_) | Leaf::Close(_));
        let readers = |night: &NightState| night.keys.get(Role::Reader.as_str()).copied();
        match (before.embargoed, after.embargoed) {
            (true, false) => Some(ENDS_EMBARGO),
            (true, true) if derives_totals => Some(
                "this puts a public hash of the totals into the log; in a very small election the totals can be guessed from it in spite of the embargo",
            ),
            (true, true) if readers(after) == Some(0) && readers(before) > Some(0) => {
                Some("no reader will be left, and the backup service needs one under the embargo")
            }
            (true, true) | (false, _) => None,
        }
    }

    /// Says how the act contradicts what was done since it was made.
    pub(crate) fn overtaken(&self) -> Option<String> {
        let answer = self.answer;
        if answer.undoes > 0 {
            let time = timestamp(UnixSeconds::new(answer.undoes));
            if let Some(unit) = self.leaf.unit() {
                return Some(format!(
                    "{unit} got a new record at {time}, after this act was made; the act would overrule it, so read `tally trace {unit}` with the first signer"
                ));
            }
            let later = if matches!(self.leaf, Leaf::Hold(_)) {
                "published"
            } else {
                "withheld"
            };
            return Some(format!(
                "these results were {later} at {time}, after this act was made; it would undo that"
            ));
        }
        let keys = answer.other_keys.join(", ");
        (!keys.is_empty()).then(|| {
            format!("the same place has the key {keys}, which stays valid beside the new one; `tally revoke --key-id ID` ends a key")
        })
    }

    /// Whether the act certifies the results of a night that is still open.
    pub(crate) fn closes_to_certify(&self) -> bool {
        let is_open = self.answer.before.as_ref().is_some_and(|it| !it.closed);
        is_open && matches!(self.leaf, Leaf::Close(close) if close.certified().is_some())
    }

    /// Counts the units that are missing at a close or at the end of an embargo. `tally certify` names them itself.
    fn unreported(&self) -> Option<String> {
        let night = self.answer.before.as_ref().filter(|night| !night.closed)?;
        let risk = if matches!(self.leaf, Leaf::Close(close) if close.certified().is_none()) {
            "a close is for good, and their reports will be marked as late"
        } else if night.embargoed && !self.answer.after.as_ref()?.embargoed {
            "their rooms may still be voting"
        } else {
            return None;
        };
        let (missing, units) = (night.units.saturating_sub(night.reported), night.units);
        (missing > 0).then(|| format!("{missing} of {units} precincts have not reported; {risk}"))
    }

    /// Counts the units that are under review at the end of an embargo.
    fn unreviewed(&self) -> Option<String> {
        let (before, after) = (self.answer.before.as_ref()?, self.answer.after.as_ref()?);
        let (review, reported) = (after.under_review, after.reported);
        (before.embargoed && !after.embargoed && review > 0).then(|| {
            format!("under review: {review} of {reported} reported precincts; their figures may be wrong, and become public too")
        })
    }

    /// Names a precinct that has reported before another is merged with it.
    fn merged_after_report(&self) -> Option<String> {
        let Leaf::Roster(change) = self.leaf else {
            return None;
        };
        let Amendment::Merge { from, into, .. } = &change.amendment else {
            return None;
        };
        let mut units = self.answer.units.iter();
        units.find(|it| it.unit == into.as_str() && it.report_before > 0)?;
        Some(format!(
            "{into} has reported already, and its report will stand for {from} too; if it lacks that room's figures, its chair must correct it"
        ))
    }

    fn is_covered(&self, exception: &Exception) -> bool {
        let mut together = self.together.iter();
        together.any(|scope| scope.to_string() == exception.scope)
    }

    /// The state after all acts that are signed together.
    fn after(&self) -> Option<NightState> {
        let mut after = self.answer.after.clone()?;
        let covered = self.answer.exceptions.iter();
        for exception in covered.filter(|exception| self.is_covered(exception)) {
            after.published = if matches!(self.leaf, Leaf::Hold(_)) {
                after.published.saturating_sub(exception.reported)
            } else {
                after.published.saturating_add(exception.reported)
            };
        }
        Some(after)
    }

    /// Names the scopes that keep the opposite decision.
    fn staying(&self) -> Option<String> {
        let staying = self.answer.exceptions.iter();
        let names: Vec<String> = staying
            .filter(|exception| !self.is_covered(exception))
            .map(exception)
            .collect();
        let (stays, remedy) = if matches!(self.leaf, Leaf::Hold(_)) {
            ("still public", "run `tally hold` again to withhold them")
        } else {
            ("still withheld", "`tally publish --lift-holds` shows them")
        };
        let names = (!names.is_empty()).then(|| names.join(", "))?;
        Some(format!("{stays}, by name: {names}; {remedy}"))
    }

    fn unit_rows(&self) -> Vec<String> {
        let listed = &self.answer.units;
        let mut rows: Vec<String> = listed.iter().map(|it| row("precinct", unit(it))).collect();
        let listed = u64::try_from(listed.len()).unwrap_or(u64::MAX);
        let more = self.answer.unit_count.saturating_sub(listed);
        rows.extend((more > 0).then(|| row("", format!("and {more} more precincts"))));
        rows
    }
}

/// What publishers read before the first publish of everything.
pub(crate) const ENDS_EMBARGO: &str =
    "This ends the embargo. Every report becomes public and cannot be hidden again.";

/// What to do about early reports.
pub(crate) const EARLY_REMEDY: &str =
    "ask each chair, and take a trial report out with `tally void`";

/// Names the reports from before the election opened; `None` if there is none.
pub(crate) fn early(reports: &[EarlyReport]) -> Option<String> {
    let named = reports.iter().take(MOST_NAMED).map(|report| {
        let time = timestamp(UnixSeconds::new(report.time));
        format!("{} ({}) at {time}", report.name, report.unit)
    });
    let more = reports.len().saturating_sub(MOST_NAMED);
    let more = (more > 0).then(|| format!("and {more} more"));
    let named: Vec<String> = named.chain(more).collect();
    let named = (!named.is_empty()).then(|| named.join(", "))?;
    Some(format!(
        "these reports came before the election opened, and they count: {named}"
    ))
}

/// A scope that was published or withheld by name.
pub(crate) fn exception(exception: &Exception) -> String {
    let Exception {
        scope,
        name,
        reported,
    } = exception;
    format!("{name} ({scope}, {reported} reported)")
}

fn total_row(total: &v1::TotalEffect) -> String {
    let (name, before, after) = (&total.name, &total.before, &total.after);
    let national = match (total.national_before, total.national_after) {
        (old, new) if old == new && before == after => {
            return row("total", format!("{name} {after}"));
        }
        (before, after) if before == after => String::new(),
        (before, after) => format!("; national delegates {after} instead of {before}"),
    };
    row(
        "total",
        format!("{name} {after} instead of {before}{national}"),
    )
}

fn headline_row(summary: &v1::Summary) -> Option<String> {
    let headline = &summary.ranking.as_ref()?.headline;
    Some(match summary.contest_name.as_str() {
        "" => row("headline", headline),
        contest => row("headline", format!("{contest}: {headline}")),
    })
}

fn lead_row(lead: &v1::LeadEffect) -> String {
    let [before, after] = [&lead.before, &lead.after].map(|names| match names.as_slice() {
        [] => "no candidate".to_owned(),
        names => caucus::listed(names, "and"),
    });
    let area = if lead.area.is_empty() {
        "the election"
    } else {
        &lead.area
    };
    row("lead", format!("{after} instead of {before}, in {area}"))
}

fn night_changes(before: &NightState, after: &NightState) -> Vec<String> {
    let counts = [
        ("on the roster", before.units, after.units),
        ("reported", before.reported, after.reported),
        ("confirmed", before.verified, after.verified),
        ("under review", before.under_review, after.under_review),
    ];
    let changed = counts.into_iter().filter(|(_, old, new)| old != new);
    let mut rows: Vec<String> = changed
        .map(|(name, old, new)| row(name, format!("{old} -> {new} precincts")))
        .collect();
    if before.published != after.published {
        let change = format!("{} -> {}", before.published, published(after));
        rows.push(row("published", change));
    }
    if phase(before) != phase(after) {
        rows.push(row("night", change(phase(before), phase(after))));
    }
    if before.embargoed != after.embargoed {
        rows.push(row("embargo", change(embargo(before), embargo(after))));
    }
    for (role, new) in &after.keys {
        let old = before.keys.get(role).filter(|old| *old != new);
        rows.extend(old.map(|old| row(&format!("{role} keys"), change(old, new))));
    }
    rows
}

fn published(night: &NightState) -> String {
    format!(
        "{} of {} reported precincts",
        night.published, night.reported
    )
}

const fn embargo(night: &NightState) -> &'static str {
    if night.embargoed {
        "in force"
    } else {
        "ended; anybody can read every report"
    }
}

fn phase(night: &NightState) -> &'static str {
    match (night.closed, night.certification.as_str()) {
        (false, _) => "open",
        _ if Official::parse(&night.official) == Some(Official::Withheld) => {
            "closed, and unofficial while results are withheld"
        }
        (true, "certified") => "closed and certified",
        (true, "corrected") => "closed, and corrected since certification",
        (true, _) => "closed",
    }
}

fn unit(unit: &UnitEffect) -> String {
    let state = |standing: &str, report: u64| match Standing::parse(standing) {
        None => "not on the roster".to_owned(),
        Some(standing @ Standing::Silent) => standing.in_words().to_owned(),
        Some(standing) => format!("leaf {report}, {}", standing.in_words()),
    };
    let before = state(&unit.standing_before, unit.report_before);
    let after = state(&unit.standing_after, unit.report_after);
    let shown = match (unit.report_after, unit.published) {
        (0, _) => "",
        (_, true) => "; published",
        (_, false) => "; not published",
    };
    let change = change(&before, &after);
    format!("{} ({}): {change}{shown}", unit.name, unit.unit)
}

fn change<T: Display + PartialEq + Copy>(before: T, after: T) -> String {
    if before == after {
        after.to_string()
    } else {
        format!("{before} -> {after}")
    }
}
