//! `tally roster`: changes the roster on the night.

use caucus::{
    County, CountyId, Delegates, DistrictId, MAX_DELEGATES, PoolId, Roster, SheetId, Unit, UnitId,
    UnitKind,
};
use clap::{Args, Subcommand};
use receipt::Leaf;
use receipt::leaf::{RosterChange, RosterEdit};

use super::key::added_unit::AddedUnitCards;
use crate::cli::authority::amend::find_candidate;
use crate::cli::block_on;
use crate::cli::shared::contests::describe_sheets;
use crate::cli::shared::{
    ActArgs, ActCommand, CliError, CliResult, Output, ReasonFlag, SigningSession, names,
};

/// Add, close or merge precincts, or withdraw a candidate; two registrars sign.
#[derive(Debug, Subcommand)]
pub(crate) enum RosterCommand {
    Add(Box<ActCommand<AddUnit>>),
    Close(ActCommand<CloseUnit>),
    Merge(ActCommand<Merge>),
    Withdraw(ActCommand<Withdraw>),
}

/// Add a precinct or a satellite, and print its cards.
#[derive(Debug, Args)]
#[command(after_help = "\
With --print-cards the command also makes and enrols the precinct's secrets, and writes the same
pages as `tally key cards`. With one --key it writes numbered files beside the PDF; the second
registrar signs them with `tally sign`. If the precinct was added without cards, repeat the command
with this flag.

If only votes are counted, leave --voters out if the number of people who may vote is unknown.

Examples:
  tally roster add P-0190 --name 'Ames 2-4' --county story --delegates 5 --reason 'hall split' \\
      --key registrar-1.key --key registrar-2.key
  tally roster add S-0088 --name 'Tbilisi' --pool OOS --reason 'approved today' \\
      --key registrar-1.key --key registrar-2.key
  tally roster add ames-12 --name 'Ames 12' --county story --voters 840 --reason 'hall split' \\
      --print-cards ames-12.pdf --key registrar-1.key --key registrar-2.key")]
pub(crate) struct AddUnit {
    /// The new precinct's id.
    unit: UnitId,
    /// The precinct's name.
    #[arg(long)]
    name: String,
    /// The county of a precinct, by its id or name.
    #[arg(long, value_name = "ID", conflicts_with = "pool")]
    county: Option<String>,
    /// The district of a precinct whose county lies in several.
    #[arg(long, value_name = "ID", requires = "county")]
    district: Option<DistrictId>,
    /// The delegates that a precinct elects.
    #[arg(long, value_name = "NUMBER", value_parser = parse_delegates, requires = "county")]
    delegates: Option<Delegates>,
    /// How many people may vote in the precinct, if only votes are counted.
    #[arg(
        long,
        value_name = "NUMBER",
        requires = "county",
        conflicts_with = "delegates"
    )]
    voters: Option<u64>,
    /// The precinct's sheet, if precincts have different contests. `tally election show` lists the sheets.
    #[arg(long, value_name = "ID", requires = "county", conflicts_with = "pool")]
    sheet: Option<SheetId>,
    /// The pool of a satellite. Its delegates depend on its attendance.
    #[arg(long, value_name = "ID", required_unless_present = "county")]
    pool: Option<PoolId>,
    #[command(flatten)]
    cards: AddedUnitCards,
    #[command(flatten)]
    why: ReasonFlag,
}

/// Close a precinct that does not meet. Reports for it are still recorded, but do not count.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  tally roster close S-0012 --reason 'site flooded, nobody came' \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct CloseUnit {
    /// The precinct or satellite.
    unit: String,
    #[command(flatten)]
    why: ReasonFlag,
}

/// Merge a precinct with another one, because both meet together.
#[derive(Debug, Args)]
#[command(after_help = "\
This is refused if the first precinct has a current report: void that report first.

Example:
  tally roster merge P-0003 P-0004 --delegates 9 --reason 'one hall, one chair' \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Merge {
    /// The precinct that no longer reports by itself.
    from: String,
    /// The precinct that reports for both.
    into: String,
    /// The number of delegates that both elect together.
    #[arg(long, value_name = "NUMBER", value_parser = parse_delegates)]
    delegates: Option<Delegates>,
    /// How many people may vote in both, if only votes are counted.
    #[arg(long, value_name = "NUMBER", conflicts_with = "delegates")]
    voters: Option<u64>,
    #[command(flatten)]
    why: ReasonFlag,
}

/// Withdraw a candidate. Sheets still list her, and her votes are still recorded and shown.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  tally roster withdraw yang --reason 'announced at 18:20' \\
      --key registrar-1.key --key registrar-2.key")]
pub(crate) struct Withdraw {
    /// The candidate's name or id. An id may name its contest, such as `governor.ash`.
    #[arg(value_name = "CANDIDATE")]
    candidate: String,
    #[command(flatten)]
    why: ReasonFlag,
}

impl RosterCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            RosterCommand::Add(add) => add_unit(*add, output),
            RosterCommand::Close(close) => close.run(output),
            RosterCommand::Merge(merge) => merge.run(output),
            RosterCommand::Withdraw(withdraw) => withdraw.run(output),
        }
    }
}

fn add_unit(command: ActCommand<AddUnit>, output: Output) -> CliResult {
    let Some(pdf) = command.act.cards.print_cards.clone() else {
        return command.run(output);
    };
    let ActCommand { act, mut signers } = command;
    signers.write_to_file_if_one_signer(&pdf);
    block_on(async {
        let session = signers.open(output).await?;
        let unit = act.checked_unit(&session)?;
        let reason = &act.why.reason;
        act.cards.issue(&session, &pdf, &unit, reason).await
    })
}

impl ActArgs for AddUnit {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = self.checked_unit(session)?;
        let remark = "the precinct gets no cards; --print-cards FILE makes them, now or later";
        session.output.say(remark);
        Ok(roster_leaf(session, self.why, RosterEdit::Add(unit)))
    }
}

impl AddUnit {
    fn checked_sheet(&self, session: &SigningSession) -> CliResult<Option<SheetId>> {
        let rules = session.rules();
        let what = match (&self.sheet, rules.sheets().next()) {
            (None, None) => return Ok(None),
            (Some(id), _) if rules.sheet(id).is_some() => return Ok(Some(id.clone())),
            (Some(_), None) => {
                let what = "all precincts of this election have the same sheet";
                return Err(CliError::usage(what).advise("leave --sheet out"));
            }
            (Some(id), Some(_)) => format!("there is no sheet `{id}`"),
            (None, Some(_)) => "the precinct's sheet was not given".to_owned(),
        };
        Err(CliError::usage(what)
            .why_each(describe_sheets(rules, session.roster()))
            .advise("give --sheet with the one of these that has the precinct's contests"))
    }

    /// The line of the roster that has this county in the precinct's district.
    fn find_section(&self, roster: &Roster, name: &str) -> CliResult<CountyId> {
        let county = super::publish::require_county_in(roster, name)?;
        let sections: Vec<_> = roster.sections_of(&county).collect();
        let is_only_section = sections.len() == 1 && self.district.is_none();
        let is_named = |it: &&&County| match &self.district {
            Some(_) => it.district == self.district,
            None => {
                is_only_section
                    || it.district.is_none()
                    || it.id != county && it.id.as_str() == name
            }
        };
        let section = sections.iter().find(is_named);
        section.map(|it| it.id.clone()).ok_or_else(|| {
            let districts = sections.iter().filter_map(|it| it.district.as_ref());
            let what = format!("the precinct needs one of the districts of `{name}`");
            CliError::usage(what).why_each(districts.map(|it| format!("--district {it}")))
        })
    }

    fn checked_unit(&self, session: &SigningSession) -> CliResult<Unit> {
        let kind = match (&self.county, self.pool.clone()) {
            (Some(county), _) => UnitKind::Precinct {
                county: self.find_section(session.roster(), county)?,
                size: precinct_size(session, self.delegates, self.voters)?,
                sheet: self.checked_sheet(session)?,
            },
            (None, Some(pool)) => UnitKind::Satellite { pool },
            (None, None) => {
                return Err(CliError::usage("neither a county nor a pool was given")
                    .advise("give --county for a precinct, or --pool for a satellite"));
            }
        };
        let unit = Unit {
            id: self.unit.clone(),
            kind,
            name: self.name.clone(),
        };
        if let Some(fault) = names::card_name_fault(&unit.name) {
            return Err(CliError::usage("this name cannot be used").why(fault));
        }
        // Names in a roster file may have any letters, but this act is a note, and notes are ASCII.
        if !unit.name.is_ascii() {
            let what = format!("`{}` cannot be signed on the night", unit.name);
            let why = "an act can have only ASCII letters";
            let advice =
                "write the name without accents; a roster made before the night may have them";
            return Err(CliError::usage(what).why(why).advise(advice));
        }
        // The act has a line of the roster file, so the line must be valid.
        Unit::parse_line(&unit.to_line()).map_err(|what| {
            CliError::usage("this cannot be written as a line of the roster")
                .why(what)
                .advise("a name is printable, without spaces at its ends, at most 120 characters")
        })?;
        let advice = "`tally election show --units` lists counties, pools and precincts";
        if session.roster().unit(&unit.id).is_some() {
            let what = format!("`{}` is already on the roster", unit.id);
            return Err(CliError::usage(what).advise(advice));
        }
        if let UnitKind::Satellite { pool } = &unit.kind
            && session.rules().pool(pool).is_none()
        {
            return Err(CliError::usage(format!("there is no pool `{pool}`")).advise(advice));
        }
        Ok(unit)
    }
}

impl ActArgs for CloseUnit {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let unit = session.unit_id(&self.unit).await?;
        Ok(roster_leaf(session, self.why, RosterEdit::Close(unit)))
    }
}

impl ActArgs for Merge {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let from = session.unit_id(&self.from).await?;
        let into = session.unit_id(&self.into).await?;
        if from == into {
            return Err(CliError::usage("a precinct cannot be merged with itself")
                .advise("give the precinct that no longer reports, then the one that does"));
        }
        if session.rules().sheets().next().is_some() {
            let units = [
                session.current_unit(&from).await,
                session.current_unit(&into).await,
            ];
            if let [Some(one), Some(other)] = units.each_ref().map(|it| it.as_ref()?.sheet_id())
                && one != other
            {
                let why = format!("`{from}` has the sheet `{one}`, and `{into}` has `{other}`");
                let what = "precincts with different contests cannot be merged";
                let advice = "let each report its own sheet, even if they meet in one room";
                return Err(CliError::usage(what).why(why).advise(advice));
            }
        }
        let size = precinct_size(session, self.delegates, self.voters)?.unwrap_or_default();
        let merge = RosterEdit::Merge {
            from,
            into,
            delegates: Delegates::new(size).unwrap_or_default(),
        };
        Ok(roster_leaf(session, self.why, merge))
    }
}

impl ActArgs for Withdraw {
    async fn leaf(self, session: &SigningSession) -> CliResult<Leaf> {
        let group = find_candidate(session.rules(), None, &self.candidate)?;
        Ok(roster_leaf(session, self.why, RosterEdit::Withdraw(group)))
    }
}

fn roster_leaf(session: &SigningSession, why: ReasonFlag, edit: RosterEdit) -> Leaf {
    Leaf::Roster(RosterChange {
        header: session.new_header(),
        edit,
        reason: why.reason,
    })
}

/// The size of a precinct in the roster: its delegates or, if only votes are counted, the number of people who may vote
/// there, if known.
fn precinct_size(
    session: &SigningSession,
    delegates: Option<Delegates>,
    voters: Option<u64>,
) -> CliResult<Option<u64>> {
    let has_awards = session.rules().award().is_some();
    match (has_awards, delegates, voters) {
        (true, Some(delegates), _) => Ok(Some(delegates.get())),
        (true, None, _) => {
            Err(CliError::usage("the number of delegates was not given").advise("give --delegates"))
        }
        (false, Some(_), _) => {
            let what = "this election counts votes and elects no delegates";
            let advice = "give --voters instead, or leave it out if the number is unknown";
            Err(CliError::usage(what).advise(advice))
        }
        (false, None, voters) => Ok(voters),
    }
}

fn parse_delegates(text: &str) -> Result<Delegates, String> {
    Delegates::parse(text)
        .filter(|count| (1..=MAX_DELEGATES).contains(&count.get()))
        .ok_or_else(|| format!("a number from 1 to {MAX_DELEGATES}"))
}
