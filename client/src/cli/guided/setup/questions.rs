//! Gets each answer from its option, from the last run, or from the person at the terminal.

use caucus::ElectionId;
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use files::dates::timestamp;
use files::text;
use jiff::tz::TimeZone;
use setup::deployment::host_of;
use tlog::UnixSeconds;

use super::answers::{
    Answers, Holder, check_holders, check_machines, is_address_of, unused_machine_url,
};
use crate::cli::administrator::node::install::parse_host;
use crate::cli::authority::parse_origin;
pub(super) use crate::cli::shared::dialogue::ask_or_parse;
use crate::cli::shared::dialogue::{Dialogue, bad_answer};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::time::{WrittenTime, hours_in_words, in_words};
use crate::cli::shared::zone_flag::parse_zone;
use crate::cli::shared::{CliError, CliResult, Output, Rows, args};

const DEFAULT_NIGHT_SECONDS: u64 = 6 * 60 * 60;

#[derive(Debug, Args)]
pub(super) struct AnswerOptions {
    /// A short name for the election, such as straw-poll-2028.
    #[arg(long, value_name = "NAME")]
    election: Option<String>,
    /// The time zone of the caucuses, such as America/Chicago.
    #[arg(long, value_name = "ZONE")]
    time_zone: Option<String>,
    /// When the caucuses begin, such as `2028-01-31 7:00 PM`.
    #[arg(long, value_name = "TIME")]
    opens: Option<String>,
    /// When they end [default: six hours later].
    #[arg(long, value_name = "TIME")]
    closes: Option<String>,
    /// The address of the pages on the cards, such as `https://report.example.org`.
    #[arg(long, value_name = "URL")]
    pages: Option<String>,
    /// A second address for the cards, on other machines, such as `https://report2.example.org` [default: the second
    /// machine's own name].
    #[arg(long, value_name = "URL")]
    second_pages: Option<String>,
    /// The address for the press and the public, such as `https://results.example.org`. It leads to every node, or to a
    /// cache [default: the third machine's own name].
    #[arg(long, value_name = "URL")]
    readers: Option<String>,
    /// Set up a drill: nothing counts, the chairs' keys are kept, and the next election replaces it on the machines.
    #[arg(long)]
    drill: bool,
    /// The telephone number for reports. It stands only on the cards and the telephone codes, so that strangers cannot jam it.
    #[arg(long, value_name = "NUMBER")]
    report_telephone: Option<String>,
    /// The host names of three or five machines, separated by commas.
    #[arg(long, value_name = "HOSTS")]
    machines: Option<String>,
    /// The host name of a machine that replaces a lost one. It need not exist yet.
    #[arg(long, value_name = "HOST")]
    spare: Option<String>,
    /// A person who holds keys; name three. `NAME=authority,admin` gives only these roles, of authority, admin,
    /// registrar, publisher, reviewer, operator and observer [default: all but observer].
    #[arg(long = "holder", value_name = "NAME")]
    holders: Vec<Holder>,
    /// Accept two holders for a role. If one of them forgets the passphrase, no act of that role can be signed.
    #[arg(long)]
    two_holders: bool,
    /// The paper size [default: letter].
    #[arg(long, value_enum)]
    paper: Option<PaperSize>,
}

impl AnswerOptions {
    /// Without a terminal, names all missing options at once.
    pub(super) fn expect_complete(&self, output: Output) -> CliResult<()> {
        let required = [
            (self.election.is_none(), "--election straw-poll-2028"),
            (self.time_zone.is_none(), "--time-zone America/Chicago"),
            (self.opens.is_none(), "--opens '2028-01-31 7:00 PM'"),
            (
                self.pages.is_none(),
                "--pages https://report.example.org --second-pages https://report2.example.org --readers https://results.example.org",
            ),
            (
                self.machines.is_none(),
                "--machines n1.example.org,n2.example.org,n3.example.org",
            ),
            (
                self.holders.is_empty(),
                "--holder NAME --holder NAME --holder NAME",
            ),
        ];
        let missing = required.into_iter().filter(|(is_missing, _)| *is_missing);
        let examples: Vec<&str> = missing.map(|(_, example)| example).collect();
        if examples.is_empty() || output.can_ask() {
            return Ok(());
        }
        let examples = examples.join("\n");
        let advice =
            format!("run the command at a terminal, or give options like these:\n{examples}");
        Err(CliError::usage("answers are missing; nothing was written").advise(advice))
    }

    pub(super) fn resolve(
        &self,
        dialogue: Dialogue,
        previous: Option<&Answers>,
        is_signed: bool,
    ) -> CliResult<Answers> {
        let preset = |option: &Option<String>, from_previous: fn(&Answers) -> String| {
            option.clone().or_else(|| previous.map(from_previous))
        };
        let question = "Short name of the election, such as straw-poll-2028";
        let election = preset(&self.election, |it| it.election.clone());
        let is_drill = self.drill || previous.is_some_and(|it| it.is_drill);
        let election =
            dialogue.ask_text(election, question, None, |text| parse_name(text, is_drill))?;
        let question = "Time zone of the caucuses, such as America/Chicago";
        let zone_name = preset(&self.time_zone, |it| it.time_zone.clone());
        let zone = dialogue.ask_text(zone_name, question, None, parse_zone)?;
        let [opens, closes] = self.ask_hours(dialogue, &zone, previous)?;
        let question = "Address of the pages on the cards, such as report.example.org";
        let pages = preset(&self.pages, |it| it.pages.clone());
        let pages = dialogue.ask_text(pages, question, None, parse_address)?;
        let question = "Host names of the three or five machines, separated by commas";
        let machines = preset(&self.machines, |it| it.machines.join(","));
        let machines = dialogue.ask_text(machines, question, None, parse_hosts)?;
        let second_pages = match previous {
            Some(signed) if is_signed && self.second_pages.is_none() => signed.second_pages.clone(),
            Some(_) | None => self.ask_second_pages(dialogue, previous, &pages, &machines)?,
        };
        let readers = preset(&self.readers, |it| it.readers.clone().unwrap_or_default());
        let card_urls: Vec<&String> = [&pages].into_iter().chain(&second_pages).collect();
        let question = format!(
            "Address for the press and the public; best is one that points to all machines, such as results.example.org (leave empty for one machine, {})",
            unused_machine_url(&machines, &card_urls).unwrap_or_default()
        );
        let readers = dialogue.ask_text(readers, &question, Some(""), |text| {
            parse_extra_address(text, &card_urls)
        })?;
        let spare = preset(&self.spare, |it| it.spare.clone().unwrap_or_default());
        let question =
            "Host name for a spare machine, which need not exist yet (leave empty for none)";
        let spare = dialogue.ask_text(spare, question, Some(""), |text| {
            parse_spare_host(text, &machines)
        })?;
        let paper = self.paper.or_else(|| previous.map(|it| it.paper));
        Ok(Answers {
            origin: log_name(&pages, &election),
            election,
            time_zone: zone.iana_name().unwrap_or("UTC").to_owned(),
            opens,
            closes,
            pages,
            second_pages,
            readers,
            is_drill,
            paper: paper.unwrap_or(PaperSize::Letter),
            machines,
            spare,
            holders: self.ask_holders(dialogue, previous)?,
            report_telephone: self.ask_report_telephone(dialogue, previous)?,
        })
    }

    fn ask_report_telephone(
        &self,
        dialogue: Dialogue,
        previous: Option<&Answers>,
    ) -> CliResult<Option<String>> {
        let earlier = previous.map(|it| it.report_telephone.clone().unwrap_or_default());
        let preset = self.report_telephone.clone().or(earlier);
        let question = "Telephone number for reports, which stands only on the chairs' cards (leave empty for none)";
        dialogue.ask_text(preset, question, Some(""), |text| {
            let number = (!text.is_empty()).then(|| args::parse_telephone(text));
            Ok(number.transpose()?.map(|it| it.to_string()))
        })
    }

    /// The second address of cards that are not printed yet. If it was a machine's own name, it follows the machines.
    fn ask_second_pages(
        &self,
        dialogue: Dialogue,
        previous: Option<&Answers>,
        first: &String,
        machines: &[String],
    ) -> CliResult<Option<String>> {
        let default = unused_machine_url(machines, &[first]);
        let earlier = previous.map(|previous| {
            let is_among =
                |address: &str, hosts: &[String]| hosts.iter().any(|it| is_address_of(address, it));
            let is_kept = |it: &String| is_among(it, machines) || !is_among(it, &previous.machines);
            let address = previous.second_pages.clone();
            address.filter(is_kept).unwrap_or_default()
        });
        let question = "Second address on the cards, for when the machine behind the first is dead";
        let preset = self.second_pages.clone().or(earlier);
        let second = dialogue.ask_text(preset, question, default.as_deref(), |text| {
            parse_extra_address(text, &[first])
        })?;
        Ok(second.or(default))
    }

    /// The beginning and the end, each with its distance from UTC.
    fn ask_hours(
        &self,
        dialogue: Dialogue,
        zone: &TimeZone,
        previous: Option<&Answers>,
    ) -> CliResult<[String; 2]> {
        let now = SystemClock::start().unix();
        let preset = self.opens.clone().or_else(|| Some(previous?.opens.clone()));
        let question = "When the caucuses begin, such as 2028-01-31 7:00 PM";
        let opens = dialogue.ask_text(preset, question, None, |text| {
            let opens = parse_time(text, zone)?;
            if previous.is_none() && default_end(opens) < now {
                return Err(format!("{} has passed", in_words(opens, zone)));
            }
            Ok(opens)
        })?;
        let same_opening = previous.filter(|it| parse_time(&it.opens, zone) == Ok(opens));
        let preset = self.closes.as_ref().or_else(|| Some(&same_opening?.closes));
        let closes = preset
            .map_or_else(|| Ok(default_end(opens)), |text| parse_time(text, zone))
            .map_err(bad_answer)?;
        if closes <= opens {
            return Err(bad_answer("--closes is not after --opens".to_owned()));
        }
        let text = |time| {
            let zoned = timestamp(time).to_zoned_datetime(zone.clone());
            zoned.strftime("%FT%T%:z").to_string()
        };
        Ok([opens, closes].map(text))
    }

    fn ask_holders(
        &self,
        dialogue: Dialogue,
        previous: Option<&Answers>,
    ) -> CliResult<Vec<Holder>> {
        let earlier = previous.map(|it| &it.holders);
        let option = Some(&self.holders).filter(|holders| !holders.is_empty());
        if let Some(holders) = option.or(earlier) {
            let two_suffice = self.two_holders || earlier == Some(holders);
            check_holders(holders, two_suffice).map_err(bad_answer)?;
            return Ok(holders.clone());
        }
        let question = "Three people who hold the keys, separated by commas (any two can act)";
        dialogue.ask_text(None, question, None, |text| {
            let holders = text.split(',').map(str::parse);
            let holders = holders.collect::<Result<Vec<_>, _>>()?;
            check_holders(&holders, self.two_holders).map(|()| holders)
        })
    }
}

pub(super) fn opening_time(answers: &Answers) -> CliResult<(UnixSeconds, TimeZone)> {
    let zone = parse_zone(&answers.time_zone).map_err(bad_answer)?;
    Ok((parse_time(&answers.opens, &zone).map_err(bad_answer)?, zone))
}

/// The answers as they were understood.
pub(super) fn summary(answers: &Answers) -> String {
    let hours = parse_zone(&answers.time_zone).and_then(|zone| {
        let opens = parse_time(&answers.opens, &zone)?;
        let closes = parse_time(&answers.closes, &zone)?;
        Ok(hours_in_words(opens, closes, &zone))
    });
    let holders: Vec<&str> = answers.holders.iter().map(|it| it.name.as_str()).collect();
    Rows::default()
        .row("election", answers.election.as_str())
        .row("hours", hours.ok())
        .row("pages", answers.pages.as_str())
        .row("second pages", answers.second_pages.as_deref())
        .row("readers", answers.card_addresses().readers_address)
        .row("report telephone", answers.report_telephone.as_deref())
        .row("machines", answers.machines.as_slice())
        .row("spare", answers.spare.as_deref())
        .row("key holders", holders.join(", "))
        .text()
}

fn parse_time(text: &str, zone: &TimeZone) -> Result<UnixSeconds, String> {
    let time = text.parse::<WrittenTime>()?;
    time.resolve(zone).map_err(|failure| failure.what)
}

fn default_end(opens: UnixSeconds) -> UnixSeconds {
    UnixSeconds::new(opens.get().saturating_add(DEFAULT_NIGHT_SECONDS))
}

/// A drill has a name of its own, so that neither a person nor a page takes its cards for the election's.
fn parse_name(text: &str, is_drill: bool) -> Result<String, String> {
    let mut name = text::words(text).join("-");
    if is_drill && !name.is_empty() && !name.contains("drill") {
        name += "-drill";
    }
    if name == "rehearsal" {
        return Err("this election will count, so give it another name".to_owned());
    }
    let parsed = ElectionId::parse(&name).map(|_| name);
    parsed.map_err(|_| "write 1 to 32 Latin letters, digits and hyphens".to_owned())
}

fn parse_address(text: &str) -> Result<String, String> {
    let url = if text.contains("://") {
        text.to_owned()
    } else {
        format!("https://{text}")
    };
    let address = reqwest::Url::parse(&url)
        .ok()
        .filter(|it| it.scheme() == "https" && it.path() == "/")
        .ok_or("write an address with https and no path, such as https://report.example.org")?;
    Ok(address.origin().ascii_serialization())
}

fn parse_extra_address(text: &str, used_addresses: &[&String]) -> Result<Option<String>, String> {
    let address = (!text.is_empty()).then(|| parse_address(text));
    let address = address.transpose()?;
    let host = address.as_deref().and_then(host_of);
    if used_addresses.iter().any(|it| host_of(it) == host) {
        return Err("each address needs a name of its own".to_owned());
    }
    Ok(address)
}

/// A log's name should be unique, so it begins with the party's host name if that fits.
fn log_name(pages: &str, election: &str) -> String {
    host_of(pages)
        .map(|host| format!("{host}/{election}"))
        .filter(|name| parse_origin(name).is_ok())
        .unwrap_or_else(|| format!("tally/{election}"))
}

fn parse_hosts(text: &str) -> Result<Vec<String>, String> {
    let words = text.split([',', ' ']).filter(|word| !word.is_empty());
    let hosts = words.map(parse_host).collect::<Result<Vec<_>, _>>()?;
    check_machines(&hosts).map(|()| hosts)
}

fn parse_spare_host(text: &str, machines: &[String]) -> Result<Option<String>, String> {
    if machines.iter().any(|it| it.eq_ignore_ascii_case(text)) {
        return Err("the spare needs its own machine".to_owned());
    }
    (!text.is_empty()).then(|| parse_host(text)).transpose()
}
