//! Reports a sheet for a chair, or for two operators: checks it, shows it, signs it, saves it and sends it. `submit`
//! and `correct` share this code.

use std::path::{Path, PathBuf};

use caucus::{Finding, RawWorksheet, Severity, Slot, Unit, Worksheet};
use clap::Args;
use cluster_client::outbox::State;
use cluster_client::shell;
use receipt::leaf::{Channel, Evidence, Figures, Submission};
use receipt::{Election, Leaf, Manifest, VoucherCode};
use tlog::{LeafHash, SignedNote, SignerKey, VerifierKey};

use super::draft::Draft;
use super::voucher::Voucher;
use super::{early_report, sheet_file};
use crate::cli::shared::prompts::{self, Terminal};
use crate::cli::shared::send::{FindingJson, SendResult};
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, SignerFlags, SigningSession, current_report,
    describe, findings, signers, unit_name, warn,
};

const SECRETARY_ADVICE: &str = "use `tally attest` for the secretary's own record of the sheet";

/// The flags for signing and sending a report; `submit` and `correct` share them.
#[derive(Debug, Args)]
pub(crate) struct SigningFlags {
    /// A photograph of the sheet. Only its hash is sent. Repeat it for each photograph.
    #[arg(long = "photo", visible_alias = "evidence", value_name = "FILE")]
    photos: Vec<PathBuf>,
    /// How the figures reached the two operators: by phone, or from a photo or the paper of the sheet.
    #[arg(long, value_parser = sheet_file::parse_channel)]
    channel: Option<Channel>,
    #[command(flatten)]
    voucher: Voucher,
    #[command(flatten)]
    signers: SignerFlags,
}

/// A report in preparation: the unit, the sheet, and the session that signs and sends it.
pub(crate) struct ReportSession {
    pub(crate) session: SigningSession,
    pub(crate) unit: Unit,
    /// Whether a report would wait for reviewers instead of counting at once.
    is_settled: bool,
    channel: Option<Channel>,
    voucher: Option<VoucherCode>,
    evidence: Vec<Evidence>,
    raw_sheet: Option<RawWorksheet>,
    draft: Option<Draft>,
}

impl ReportSession {
    pub(crate) async fn open(
        output: Output,
        signing_flags: SigningFlags,
        sheet: Option<&Path>,
        unit: Option<String>,
    ) -> CliResult<ReportSession> {
        let channel = signing_flags.channel;
        let voucher = signing_flags.voucher.read(output, channel, sheet)?;
        check_channel(channel, voucher.as_ref(), &signing_flags.photos)?;
        let session = signing_flags.signers.open(output).await?;
        let raw_sheet = sheet.map(sheet_file::read).transpose()?;
        let unit = match (channel, &raw_sheet) {
            (None, _) => chair_unit(&session).await?,
            (Some(_), Some(sheet)) => sheet_file::unit_of_sheet(&session, &sheet.unit).await?,
            (Some(_), None) => {
                let id = unit.map(|it| unit_name::unit_id(session.roster(), &it));
                sheet_file::require_unit(&session, id.transpose()?).await?
            }
        };
        Ok(ReportSession {
            is_settled: session.is_settled(&unit.id).await,
            evidence: sheet_file::hash_evidence(&signing_flags.photos)?,
            session,
            unit,
            channel,
            voucher,
            raw_sheet,
            draft: None,
        })
    }

    pub(crate) fn read_worksheet(&mut self) -> CliResult<Worksheet> {
        let raw = match self.raw_sheet.take() {
            Some(raw) => raw,
            None => self.ask()?,
        };
        let rules = self.session.rules();
        raw.check(&self.unit, rules).map_err(|problems| {
            let advice = "correct these cells and send the sheet again; nothing was sent";
            self.with_draft_advice(sheet_file::invalid_cells(&problems).advise(advice))
        })
    }

    fn ask(&mut self) -> CliResult<RawWorksheet> {
        let output = self.session.output;
        let mut terminal = Terminal::new(output)?;
        let draft = Draft::open(self.session.outbox.disk().path(), &self.unit.id)?;
        let old_answers = draft.load();
        if old_answers.is_some() {
            output.say(&format!(
                "earlier answers are in {}; press Enter to keep each of them",
                draft.path().display()
            ));
        }
        let rules = self.session.rules();
        let old_answers = old_answers.unwrap_or_default();
        let save = |raw: &RawWorksheet| draft.save(raw);
        let raw_sheet = prompts::ask_sheet(&mut terminal, &self.unit, rules, old_answers, save);
        self.draft = Some(draft);
        raw_sheet.map_err(|failure| self.with_draft_advice(failure))
    }

    fn with_draft_advice(&self, failure: CliError) -> CliError {
        let Some(path) = self.draft.as_ref().map(Draft::path) else {
            return failure;
        };
        failure.advise(format!(
            "your answers are saved in {}\n\
             `tally submit` asks again and offers them; `tally submit {}` sends them unchanged",
            path.display(),
            shell::quote_path(&path)
        ))
    }

    /// Finds a note in the outbox with the same figures for this unit, so that running the same command twice does not
    /// make a second report. Fails if the outbox has a report with other figures. Voided reports and old
    /// trials do not count.
    pub(crate) async fn find_same_report(
        &self,
        worksheet: &Worksheet,
    ) -> CliResult<Option<SignedNote>> {
        let options = &self.session.options;
        if options.dry_run || options.sign_only.is_some() {
            return Ok(None);
        }
        let mut other_report = None;
        let entries = self.session.outbox.list();
        for entry in entries.or_fail(Exit::Failed, "cannot read the outbox")? {
            let Some((note, submission)) = self.parse_own_report(&entry.note) else {
                continue;
            };
            let signed_at = submission.header.time;
            if early_report::is_trial_time(&self.session.election, signed_at)
                && signed_at < Manifest::end_of_trials(self.session.new_header().time)
            {
                continue;
            }
            // If a report was refused and its key was replaced since, do not send it again with the new key.
            let is_refused = matches!(entry.state, State::Refused(_));
            if is_refused && !self.has_same_signers(&note) {
                continue;
            }
            let is_receipted = matches!(entry.state, State::Receipted { .. });
            if is_receipted && !self.is_settled && self.has_no_report().await {
                continue;
            }
            let figures = &submission.figures;
            if submission.channel == self.channel
                && submission.voucher == self.voucher
                && figures.worksheet == *worksheet
                && figures.evidence == self.evidence
            {
                return Ok(Some(note));
            }
            if !is_refused {
                other_report = Some((entry.name, is_receipted));
            }
        }
        let Some((name, is_receipted)) = other_report else {
            return Ok(None);
        };
        let unit = describe::unit(&self.session.election, &self.unit.id);
        let what = format!("the outbox already has a report of {unit} with other figures");
        let advice = if is_receipted && !self.session.output.json {
            "that report has its receipt; if the new figures are right, send them with `tally correct`"
        } else {
            "`tally outbox send` sends the saved report; if the new figures are right, send \
             them afterwards with `tally correct`"
        };
        Err(CliError::new(Exit::Conflict, what)
            .why(format!("see `{name}` in `tally outbox list`"))
            .advise(advice))
    }

    /// Whether the nodes confirm that the unit has no current report.
    async fn has_no_report(&self) -> bool {
        let Some(connections) = self.session.reachable_connections() else {
            return false;
        };
        let current = current_report::find(connections, &self.unit.id).await;
        matches!(current, Ok(None))
    }

    fn has_same_signers(&self, note: &SignedNote) -> bool {
        self.session.keys.iter().all(|key| {
            let mut lines = note.signatures().iter();
            lines.any(|line| key.verifier().is_claimed_by(line))
        })
    }

    fn parse_own_report(&self, bytes: &[u8]) -> Option<(SignedNote, Submission)> {
        let note = SignedNote::parse(bytes).ok()?;
        let Ok(Leaf::Submission(submission)) = Leaf::parse(&note) else {
            return None;
        };
        let is_own = submission.header.genesis == Some(*self.session.election.genesis())
            && submission.unit == self.unit.id;
        is_own.then_some((note, *submission))
    }

    pub(crate) async fn sign_and_send(
        &mut self,
        seq: u64,
        supersedes: Option<LeafHash>,
        worksheet: &Worksheet,
    ) -> CliResult<Option<SendResult>> {
        let leaf = Leaf::from(Submission {
            header: self.session.new_header(),
            unit: self.unit.id.clone(),
            seq,
            supersedes,
            channel: self.channel,
            voucher: self.voucher.clone(),
            figures: Figures {
                worksheet: worksheet.clone(),
                evidence: self.evidence.clone(),
            },
        });
        self.session.check_signers(&leaf, &[])?;
        if self.channel.is_some() {
            self.session.print_leaf(&leaf);
        }
        early_report::confirm_if_early(&self.session).await?;
        let findings = self.confirm(worksheet)?;
        let Some(mut result) = self.session.sign_and_send(&leaf).await? else {
            return Ok(None);
        };
        // The report is in the outbox now, even if sending failed.
        if let Some(draft) = self.draft.take() {
            draft.delete();
        }
        let findings = findings.iter().map(|finding| FindingJson {
            code: finding.code.as_str(),
            sentence: finding.for_chair(),
        });
        result.findings = findings.collect();
        Ok(Some(result))
    }

    /// Shows the findings and asks whether to send the sheet. Without a terminal, a sheet that contradicts the rules is
    /// sent only with `--yes`.
    fn confirm(&self, worksheet: &Worksheet) -> CliResult<Vec<Finding>> {
        let output = self.session.prompt_output();
        let options = &self.session.options;
        let rules = self.session.rules();
        let findings = caucus::findings(&self.unit, rules, worksheet);
        let has_error = findings.iter().any(|it| it.severity() == Severity::Error);
        let wording = self.session.wording();
        let finding_line = |finding: &Finding| findings::finding_line(finding, &wording);
        let skips_question = options.yes || options.dry_run;
        if has_error && !skips_question && !output.can_ask() {
            let failure = CliError::usage("the sheet contradicts the rules; nothing was sent");
            return Err(failure.why_each(findings.iter().map(finding_line)).advise(
                "correct the sheet; if the paper has the same figures, send it with --yes",
            ));
        }
        // For operators the whole leaf has been shown already, and a dry run ends with it.
        if self.channel.is_none() && !options.dry_run {
            output.say(&describe::sheet_summary(rules, &self.unit, worksheet));
        }
        let labels = std::iter::once("worked out").chain(std::iter::repeat(""));
        for (label, award_step) in labels.zip(caucus::explain_award(rules, &self.unit, worksheet)) {
            output.say(&describe::row(label, wording.replace_ids(&award_step)));
        }
        for finding in &findings {
            output.say(&format!("  {}", finding_line(finding)));
        }
        if self.is_settled {
            warn(current_report::SETTLED_WARNING);
        }
        let question = if has_error {
            "Send it anyway? Headquarters will see the same remarks.".to_owned()
        } else {
            format!("Send this for {} ({})?", self.unit.name, self.unit.id)
        };
        if !skips_question && output.can_ask() && !output.ask_yes_no(&question)? {
            let failure = CliError::new(Exit::Interrupted, "nothing was sent");
            return Err(self.with_draft_advice(failure));
        }
        Ok(findings)
    }

    /// Asks whether to send a rival report again as a correction of the current one.
    pub(crate) fn wants_correction(&self, result: &SendResult) -> CliResult<bool> {
        if self.is_settled || !self.session.output.can_ask() {
            return Ok(false);
        }
        self.session.output.say(&result.message);
        let question = "Send your figures as a correction of the report that counts?";
        self.session.output.ask_yes_no(question)
    }
}

fn check_channel(
    channel: Option<Channel>,
    voucher: Option<&VoucherCode>,
    photos: &[PathBuf],
) -> CliResult<()> {
    let (what, advice) = match channel {
        Some(Channel::Phone) if voucher.is_none() => (
            "a report by phone needs the chair's voucher",
            "ask the chair for the code on the sealed card; type it at the prompt, or give \
             --voucher-file FILE; if she has none, two reviewers call her back from their desks",
        ),
        Some(Channel::Paper | Channel::Photo) if photos.is_empty() => (
            "a report from a photo or the paper needs the file that shows it",
            "give the photograph or scan with --evidence FILE",
        ),
        None | Some(Channel::Paper | Channel::Phone | Channel::Photo) => return Ok(()),
        Some(Channel::Room) => ("a report cannot have the channel `room`", SECRETARY_ADVICE),
    };
    Err(CliError::usage(what).advise(advice))
}

/// The unit of the only key, which must be a chair's.
async fn chair_unit(session: &SigningSession) -> CliResult<Unit> {
    let [key] = session.keys.as_slice() else {
        return Err(CliError::usage("a chair's report has one signature")
            .advise("give one --key; two operators must also give --channel"));
    };
    let unit = match signers::slot_of(&session.election, key.verifier().name().as_str()) {
        Some((id, Slot::S)) => {
            let what = format!("this is the key of the secretary of {id}; only the chair reports");
            return Err(CliError::usage(what).advise(SECRETARY_ADVICE));
        }
        Some((id, Slot::A | Slot::B)) => session.current_unit(&id).await,
        None => None,
    };
    unit.ok_or_else(|| foreign_key_failure(key.verifier()))
}

/// The unit in the name of a chair's key: `<election>/<unit>/<slot>`.
pub(crate) fn unit_of_key(key: &SignerKey, election: &Election) -> CliResult<Unit> {
    let name = key.verifier().name().as_str();
    let slot = signers::slot_of(election, name);
    let unit = slot.and_then(|(unit, _)| election.latest_version().roster().unit(&unit));
    unit.cloned()
        .ok_or_else(|| foreign_key_failure(key.verifier()))
}

fn foreign_key_failure(key: &VerifierKey) -> CliError {
    let name = key.name().as_str();
    CliError::usage("this key does not report for a precinct of this election")
        .why(format!("its name is `{name}`"))
        .advise("use the chair's key of your own precinct; `tally key show FILE` shows whose it is")
}
