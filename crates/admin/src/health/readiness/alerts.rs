//! Whether alerts reach a person. The path from the nodes to Alertmanager is read from the two programs. Only a person
//! can prove the rest: a test alert carries a code, which the person on call reads back.

use cluster_client::clock::{Clock as _, SystemClock};
use files::dates::timestamp;
use headquarters::readiness::{Check, Topic};
use proto::v1::NodeStatus;
use reqwest::Url;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tlog::UnixSeconds;

use crate::health::monitoring::ApiClient;
use crate::health::observation::Comparison;

const HOUR: u64 = 3_600;

const CODE_VALID_HOURS: u64 = 24;

/// How long a test alert fires. It ends before the pager's route repeats it.
const TEST_ALERT_SECONDS: u64 = 180;

const SET_UP_ADVICE: &str = "set it up as docs/monitoring.md says; after a start, wait two minutes";
const TEST_ADVICE: &str =
    "warn the person on call, and run `tally doctor --readiness --prometheus URL --test-alert`";

#[derive(Debug)]
pub struct AlertCheck {
    pub prometheus: ApiClient,
    /// Its address from this machine, if that differs from the one that Prometheus uses.
    pub alertmanager: Option<Url>,
    pub sends_test: bool,
    /// The codes that the person on call has read back.
    pub read_back_codes: Vec<u32>,
    /// A name for this Prometheus, if several send alerts.
    pub sender: Option<String>,
}

impl AlertCheck {
    pub(super) async fn run(&self, node: &NodeStatus) -> Check {
        let mut check = self.check_path(node).await.unwrap_or_else(|cause| {
            let remedy =
                "start it as docs/monitoring.md says, or correct --prometheus and --alertmanager";
            Check::not_checked(Topic::Alerts, cause, remedy)
        });
        if self.sends_test && check.is_missing_now() {
            check.says.push_str("; no test alert was sent");
        }
        check
    }

    /// Follows an alert's path, and stops at the first gap.
    async fn check_path(&self, node: &NodeStatus) -> Result<Check, String> {
        let missing =
            |message: &str, remedy: &str| Ok(Check::missing(Topic::Alerts, message, remedy));
        let prometheus = &self.prometheus;
        let voters = node.members.iter().filter(|member| member.voter).count();
        let watched_count = prometheus.watched_node_count(node).await?;
        if usize::try_from(watched_count).is_ok_and(|watched_count| watched_count < voters) {
            let message =
                format!("Prometheus reads {watched_count} of this election's {voters} nodes");
            let remedy = "start every node, and list each in /etc/prometheus/tally/nodes.yml";
            return missing(&message, remedy);
        }
        if let Comparison::Differs(message) = prometheus.check_watchers().await {
            return missing(&message, "follow ops/runbooks/TallyWatcherMissing.md");
        }
        // Other sets of rules have a `Watchdog` too.
        let query = [("type", "alert")];
        let rules = prometheus.get_text("api/v1/rules", &query).await?;
        if !rules.contains("\"TallyNoLeader\"") {
            return missing("Prometheus lacks Tally's alert rules", SET_UP_ADVICE);
        }
        let Some(alertmanager) = prometheus.alertmanager(self.alertmanager.as_ref()).await? else {
            return missing("Prometheus knows no Alertmanager", SET_UP_ADVICE);
        };
        let watchdog = [("filter", "alertname=\"Watchdog\"")];
        let alerts: Vec<IgnoredAny> = alertmanager.get_json("api/v2/alerts", &watchdog).await?;
        if alerts.is_empty() {
            let message = "the alert `Watchdog`, which always fires, has not reached Alertmanager";
            return missing(message, SET_UP_ADVICE);
        }
        let silences: Vec<Silence> = alertmanager.get_json("api/v2/silences", &[]).await?;
        if let Some(Silence { id, .. }) = silences.iter().find(|it| it.may_hide_faults()) {
            let message = format!("the silence {id} in Alertmanager may hide alerts");
            let remedy = "end it with `amtool --alertmanager.url=URL silence expire ID`";
            return missing(&message, remedy);
        }
        let now = SystemClock::start().unix().get();
        let sender = self.sender.as_deref();
        if !self.sends_test {
            let codes = &self.read_back_codes;
            return Ok(check_codes(codes, &node.genesis, sender, now));
        }
        let alert = test_alert(node, sender, now);
        alertmanager.post("api/v2/alerts", &[alert]).await?;
        Ok(Check::not_checked(
            Topic::Alerts,
            "Alertmanager has taken a test alert with a code for the person on call",
            "ask for the code, and run `tally doctor --readiness --prometheus URL --alert-code CODE`; if none came, fix \
             the receiver `pager` as docs/monitoring.md says",
        ))
    }
}

#[derive(Deserialize)]
struct Silence {
    id: String,
    status: SilenceStatus,
    matchers: Vec<Matcher>,
}

#[derive(Deserialize)]
struct SilenceStatus {
    state: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Matcher {
    name: String,
    value: String,
    is_regex: bool,
    is_equal: Option<bool>,
}

impl Silence {
    /// A silence is harmless if it has ended, or names one alert that is not about a fault of the cluster.
    fn may_hide_faults(&self) -> bool {
        let is_harmless = |it: &Matcher| {
            let is_tally_alert = it.value.starts_with("Tally") || it.value == "Watchdog";
            let names_one_alert =
                it.name == "alertname" && !it.is_regex && it.is_equal != Some(false);
            names_one_alert && (!is_tally_alert || it.value == "TallyCardsUnopened")
        };
        self.status.state != "expired" && !self.matchers.iter().any(is_harmless)
    }
}

fn test_alert(node: &NodeStatus, sender: Option<&str>, now: u64) -> Value {
    let code = alert_code(&node.genesis, sender, now / HOUR);
    let sender_suffix = sender_suffix(sender);
    let election = &node.election;
    let summary = format!("A test of the alerts of {election}{sender_suffix}. The code is {code}.");
    let description =
        "Nothing is wrong. Give the code to the person who checks that the election is ready.";
    let time = |seconds| timestamp(UnixSeconds::new(seconds)).to_string();
    json!({
        // With the same labels Alertmanager would not send a second test.
        "labels": { "alertname": "TallyTestAlert", "sent": now.to_string(), "severity": "page" },
        "annotations": { "description": description, "summary": summary },
        "startsAt": time(now),
        "endsAt": time(now.saturating_add(TEST_ALERT_SECONDS)),
    })
}

fn sender_suffix(sender: Option<&str>) -> String {
    sender.map_or_else(String::new, |name| format!(" from {name}"))
}

fn check_codes(codes: &[u32], genesis: &[u8], sender: Option<&str>, now: u64) -> Check {
    let mut hours = (0..CODE_VALID_HOURS).map(|ago| (now / HOUR).saturating_sub(ago));
    if hours.any(|hour| codes.contains(&alert_code(genesis, sender, hour))) {
        return Check::proven(
            Topic::Alerts,
            "alerts reach Alertmanager, and a person has read back a test alert of the last day",
            "that the receivers `desk` and `dead-mans-switch` work",
        );
    }
    let sender_suffix = sender_suffix(sender);
    let message = match codes {
        [] => "alerts reach Alertmanager, but no code of a test alert was given".to_owned(),
        [code] => format!("{code} is not the code of a test alert of the last day{sender_suffix}"),
        [..] => format!("none of the codes is that of a test alert of the last day{sender_suffix}"),
    };
    Check::not_checked(Topic::Alerts, message, TEST_ADVICE)
}

/// Six digits that follow from the election, the sender and the hour, so that nothing is stored between two runs. They
/// guard against mistakes, and are no secret.
fn alert_code(genesis: &[u8], sender: Option<&str>, hour: u64) -> u32 {
    let sender = sender.unwrap_or_default().as_bytes();
    let hash = tlog::sha256(&[genesis, &hour.to_be_bytes(), sender].concat());
    let prefix = hash.as_bytes().first_chunk().copied().unwrap_or_default();
    100_000 + u32::from_be_bytes(prefix) % 900_000
}

#[cfg(test)]
mod tests {
    use headquarters::readiness::State;

    use super::*;

    #[test]
    fn confirmation_takes_a_code_of_this_election_for_a_day() {
        let sent = [alert_code(b"live", None, 100)];
        let state = |codes, genesis, hour| check_codes(codes, genesis, None, hour * HOUR).state;
        assert_eq!(state(&sent, b"live", 123), State::Proven);
        assert_eq!(state(&sent, b"live", 124), State::NotChecked);
        assert_eq!(state(&sent, b"test", 100), State::NotChecked);
        assert_eq!(state(&[], b"live", 100), State::NotChecked);
    }

    #[test]
    fn confirmation_takes_no_code_of_another_sender() {
        let [n2, n3] = ["n2", "n3"].map(|sender| alert_code(b"live", Some(sender), 100));
        let state = |codes: &[u32]| check_codes(codes, b"live", Some("n2"), 100 * HOUR).state;
        assert_eq!(state(&[n3]), State::NotChecked);
        assert_eq!(state(&[n3, n2]), State::Proven);
    }

    #[test]
    fn silence_is_harmless_only_if_ended_or_about_another_alert() {
        for (state, name, value, is_equal, hides) in [
            ("active", "alertname", "TallyNoLeader", true, true),
            ("pending", "severity", "page", true, true),
            ("expired", "severity", "page", true, false),
            ("active", "alertname", "TallyCardsUnopened", true, false),
            ("active", "alertname", "PrinterJammed", true, false),
            ("active", "alertname", "PrinterJammed", false, true),
        ] {
            let matcher =
                json!({ "name": name, "value": value, "isRegex": false, "isEqual": is_equal });
            let silence = json!({ "id": "1", "status": { "state": state }, "matchers": [matcher] });
            let found = Silence::deserialize(&silence).unwrap().may_hide_faults();
            assert_eq!(found, hides, "{silence}");
        }
    }
}
