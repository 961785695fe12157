//! `tally publish`, `tally hold` and `tally close`: decide which results the pages and feeds show, and which are late.

use caucus::{County, CountyId, Roster};
use clap::Args;
use receipt::Leaf;
use receipt::leaf::{Gate, Scope};

use crate::cli::shared::act::NarrowerScopes;
use crate::cli::shared::{ActArgs, CliError, CliResult, ReasonFlag, SigningSession};

/// Show results on the result pages and feeds; two publishers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The pages and feeds show no results before the first `tally publish`. Counties and precincts that
were left out by name stay left out: the command names them, and asks whether to publish them too.
With --yes they stay, unless you give --lift-holds.

Publishing a county or precinct shows its figures and its records. --all also opens the log: every
report becomes readable, also those that stay left out of the totals. An election with --no-embargo
has an open log from the start. Under an embargo of version 1.3 or earlier, only --all is accepted.

If a publisher is ill or absent, two registrars add another one: see `tally enrol --help`.

Examples:
  tally publish --all --reason 'first results' --key publisher-1.key --key publisher-2.key
  tally publish --county polk --reason 'checked' --sign-only polk.note --key publisher-1.key")]
pub(crate) struct Publish {
    #[command(flatten)]
    scope: ScopeArgs,
    #[command(flatten)]
    why: ReasonFlag,
    /// Also publish the counties and precincts that were left out by name.
    #[arg(long)]
    lift_holds: bool,
    /// With --yes: publish although the planned time of the first results has not come.
    #[arg(long)]
    early: bool,
}

/// Withhold all results, or leave a part out of the totals; two publishers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
--all withholds every figure and closes the log again, until you publish. What people have read stays
known. The log stays open in an election with --no-embargo, or of version 1.3 or earlier.

--county and --unit leave a part out of the totals. While the log is open, anybody can still read it.

A hold also ends earlier publications of counties and precincts in its scope. In an election of
version 1.3 or earlier it signs one more hold for each; --sign-only writes them all into one file.

Examples:
  tally hold --all --reason 'a fault is being checked' --key publisher-1.key --key publisher-2.key
  tally hold --unit P-0001 --reason 'rows exchanged, the chair is called' \\
      --key publisher-1.key --key publisher-2.key")]
pub(crate) struct Hold {
    #[command(flatten)]
    scope: ScopeArgs,
    #[command(flatten)]
    why: ReasonFlag,
}

/// The scope of the act.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct ScopeArgs {
    /// All precincts.
    #[arg(long)]
    all: bool,
    /// One county, by its id or name.
    #[arg(long, value_name = "ID")]
    county: Option<String>,
    /// One precinct or satellite.
    #[arg(long, value_name = "ID")]
    unit: Option<String>,
}

impl ActArgs for Publish {
    const READS_FIGURES: bool = false;

    fn narrower_scopes(&self) -> NarrowerScopes {
        if self.lift_holds {
            NarrowerScopes::Override
        } else {
            NarrowerScopes::Ask
        }
    }

    fn may_be_early(&self) -> bool {
        self.early
    }

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        Ok(Leaf::Publish(self.scope.gate(session, self.why).await?))
    }
}

impl ActArgs for Hold {
    const READS_FIGURES: bool = false;

    fn narrower_scopes(&self) -> NarrowerScopes {
        NarrowerScopes::Override
    }

    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        Ok(Leaf::Hold(self.scope.gate(session, self.why).await?))
    }
}

impl ScopeArgs {
    async fn gate(self, session: &SigningSession, why: ReasonFlag) -> CliResult<Gate> {
        let roster = session.election.latest_version().roster();
        let scope = match (self.county, self.unit) {
            (Some(name), _) => Scope::County(require_county_in(roster, &name)?),
            (None, Some(unit)) => Scope::Unit(session.unit_id(&unit).await?),
            (None, None) => Scope::All,
        };
        Ok(Gate {
            scope,
            header: session.new_header(),
            reason: why.reason,
        })
    }
}

pub(crate) fn require_county_in(roster: &Roster, name: &str) -> CliResult<CountyId> {
    find_county(roster, name).ok_or_else(|| {
        let labels: Vec<String> = roster.counties().map(county_label).collect();
        CliError::unknown_name("county", &name.to_owned(), labels.iter())
    })
}

/// Finds a county by its id or name in any usual form: `polk`, `Polk`, `Polk County`.
fn find_county(roster: &Roster, name: &str) -> Option<CountyId> {
    let normalise = |text: &str| {
        let text = text.trim().to_lowercase();
        text.strip_suffix(" county").unwrap_or(&text).to_owned()
    };
    let name = normalise(name);
    let has_id = |county: &&County| normalise(county.id.as_str()) == name;
    let has_name = |county: &&County| normalise(&county.name) == name;
    let section = roster.sections().find(has_id);
    let by_id = section.and_then(|it| roster.county(&it.id));
    let county = by_id.or_else(|| roster.counties().find(has_name))?;
    Some(county.id.clone())
}

fn county_label(county: &County) -> String {
    if county.name == county.id.as_str() {
        county.name.clone()
    } else {
        format!("{} ({})", county.id, county.name)
    }
}

/// Mark all reports from now on as late; two publishers sign.
#[derive(Debug, Args)]
#[command(after_help = "\
Late reports are still recorded and counted, and are marked as late.

Example:
  tally close --reason 'all sites have reported' --key publisher-1.key --key publisher-2.key")]
pub(crate) struct Close {
    #[command(flatten)]
    why: ReasonFlag,
}

impl ActArgs for Close {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        Ok(Leaf::Close(receipt::leaf::Close {
            header: session.new_header(),
            reason: self.why.reason,
        }))
    }
}
