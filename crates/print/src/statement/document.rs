//! The sections of a statement in their order, and its status.

use crate::pdf::Paper;
use crate::pdf::statement::{Block, Statement};
use files::dates::{in_words, zone_name};
use jiff::tz::TimeZone;
use ledger::{Fault, Tables, View};
use receipt::{ElectionKind, Fingerprint, Manifest, ShortCode};
use results::canvass::Canvass;
use results::{Announcement, ElectionResult, LogHead, OfficialStatus, Progress, Visibility};

use crate::statement::covered_log::CoveredLog;
use crate::statement::differing_records::DifferingRecords;
use crate::statement::history::History;
use crate::statement::source::StatementFacts;
use crate::statement::{first_page, totals};

/// The most contests whose tables stand above the signatures.
const MAX_SIGNED_TABLES: usize = 2;

/// A statement before it is drawn.
#[derive(Debug)]
pub struct Document<'v, T> {
    source: StatementFacts<'v, T>,
    manifest: Manifest,
    fingerprint: Fingerprint,
    /// The comparison with the signed paper sheets.
    pub canvass: Canvass,
    /// Whether a large election gets its table by precinct too.
    pub lists_precincts: bool,
    /// The address at which people check the statement's code.
    pub site_url: Option<String>,
    /// What has happened since. A recovery after the certification may have lost a later one.
    covered: &'v CoveredLog,
    /// The outcomes at the end of the log, if a correction has overtaken the certification.
    new_outcomes: Option<Vec<Announcement>>,
}

impl<'v, T: Tables> Document<'v, T> {
    /// `view` shows the state after the `covered_log` part, or at the end of the log if that [is current](CoveredLog::is_current).
    pub fn read(
        view: &'v View<'v, T>,
        covered_log: &'v CoveredLog,
        zone: &'v TimeZone,
    ) -> Result<Option<Self>, Fault> {
        let latest = &covered_log.result;
        let is_latest = view.tree_size()? == latest.state.log_head.size;
        let result = if is_latest {
            Some(latest.clone())
        } else {
            ElectionResult::read(view, Visibility::Everything)?
        };
        let size = covered_log.size;
        let (Some(result), Some(manifest), Some(genesis), Some(root)) = (
            result,
            view.manifest_at(size)?,
            view.genesis()?,
            covered_log.root,
        ) else {
            return Ok(None);
        };
        let canvass = if is_latest {
            covered_log.canvass.clone()
        } else {
            Canvass::read(view, &result)?
        };
        let certification = result.state.certification;
        let source = StatementFacts::read(view, result, LogHead { size, root }, zone)?;
        let was_certified = certification.is_some_and(|it| !it.has_changed_since);
        let is_outdated = was_certified && latest.official == OfficialStatus::Corrected;
        Ok(Some(Self {
            source,
            manifest,
            fingerprint: Fingerprint::of(genesis),
            canvass,
            lists_precincts: false,
            site_url: None,
            covered: covered_log,
            new_outcomes: is_outdated.then(|| latest.announcements().cloned().collect()),
        }))
    }

    /// How many precincts the statement has in each state.
    pub fn progress(&self) -> Progress {
        self.source.result.progress
    }

    /// Whether and when the result was certified, and whether it was corrected or its log recovered.
    pub fn status(&self) -> String {
        let zone = self.source.zone;
        let mut lines = vec![match self.source.result.state.certification {
            None => "DRAFT: the publishers have not certified this result.".to_owned(),
            Some(it) if it.has_changed_since => {
                "DRAFT: figures changed before the certification was recorded.".to_owned()
            }
            // The note has the time of its first signature.
            Some(it) => format!("Certified as of {}.", in_words(it.signed_at, zone)),
        }];
        lines.extend(self.new_outcomes.as_ref().map(|outcomes| {
            let consequence = match outcomes.iter().filter(|it| !it.correction_text().is_empty()).count() {
                0 => "The corrections change no outcome".to_owned(),
                count => format!("The corrections change {}", caucus::count_with_noun(count, "outcome")),
            };
            format!("Corrected since certification. This statement shows what was certified, and is out of date. {consequence}.")
        }));
        lines.extend(self.later_records_text());
        lines.extend(self.covered.result.state.recovery.map(|recovery| {
            format!(
                "The log was recovered from a copy on {}. Reports, decisions and certifications that the copy lacked \
                 count only if they were sent or signed again.",
                in_words(recovery.signed_at, zone)
            )
        }));
        lines.join("\n")
    }

    /// What was recorded after the certification, and whether it leaves an outcome open.
    fn later_records_text(&self) -> Option<String> {
        const MAX_NAMED: usize = 4;
        let later_records = &self.covered.later_records;
        let mut names: Vec<String> = later_records.iter().take(MAX_NAMED).cloned().collect();
        let omitted_count = later_records.len() - names.len();
        names.extend((omitted_count > 0).then(|| format!("{omitted_count} more")));
        let contests = self
            .source
            .contests
            .iter()
            .zip(self.covered.result.announcements());
        let open_contests: Vec<_> = contests
            .filter(|(_, it)| it.can_change)
            .map(|(contest, _)| contest)
            .collect();
        let outcome = self.source.outcome_phrase(&open_contests);
        let consequence = (!open_contests.is_empty())
            .then(|| format!(" Open precincts could now change {outcome}."));
        let consequence = consequence.unwrap_or_default();
        let list = caucus::list_in_words(&names, "and");
        (!names.is_empty())
            .then(|| format!("Recorded since, and not in this statement: {list}.{consequence}"))
    }

    /// The sections in their order. The last one names `paper` in the command that makes the file again.
    pub fn statement(&self, paper: Paper) -> Result<Statement, Fault> {
        let source = &self.source;
        let differing_records = DifferingRecords::read(source)?;
        let history = History::read(source)?;
        let opening_day = source.format_day(self.manifest.opens_at);
        let status = self.status();
        let mut blocks = vec![
            Block::Title(format!(
                "Statement of the result\n{}",
                source.result.rules.title()
            )),
            Block::Paragraph(format!("Reporting opened on {opening_day}. {status}")),
        ];
        let new_outcomes = self.new_outcomes.as_deref().unwrap_or_default();
        blocks.extend(first_page::outcome_section(source, new_outcomes));
        let contests = source.contests.iter();
        let tables = contests
            .clone()
            .flat_map(|it| totals::contest_tables(source, it));
        let evidence =
            first_page::evidence_section(source, &self.canvass, &differing_records, &history)?;
        let (code, signatures) = self.certification()?.unzip();
        let signed_part = evidence.into_iter().chain(signatures.into_iter().flatten());
        let signed_part = signed_part.chain([Block::PageBreak]);
        // The tables of a long ballot would push the signatures far from the outcomes.
        if source.contests.len() <= MAX_SIGNED_TABLES {
            blocks.extend(tables.chain(signed_part));
        } else {
            blocks.extend(signed_part.chain(tables));
        }
        blocks.extend(contests.flat_map(|it| totals::delegate_section(source, it)));
        let area_tables =
            totals::area_tables(source, self.lists_precincts, &differing_records.units())?;
        blocks.extend(area_tables);
        blocks.extend(differing_records.table(source)?);
        blocks.extend(first_page::unchecked_precincts(source, &self.canvass)?);
        blocks.extend(history.tables());
        blocks.extend(self.how_to_check(paper));
        let labels = [
            (self.manifest.kind == ElectionKind::Rehearsal).then_some("REHEARSAL"),
            code.is_none().then_some("DRAFT"),
            self.new_outcomes.as_ref().map(|_| "CORRECTED SINCE"),
        ];
        Ok(Statement {
            banner: labels.into_iter().flatten().collect::<Vec<_>>().join(", "),
            footer: code.map_or_else(
                || format!("Election {}.", self.fingerprint),
                |code| format!("Certification {code}."),
            ),
            blocks,
        })
    }

    /// The code of the certification, and its section. `None` for a draft.
    fn certification(&self) -> Result<Option<(String, [Block; 3])>, Fault> {
        let StatementFacts { view, result, .. } = &self.source;
        let Some(certification) = result
            .state
            .certification
            .filter(|it| !it.has_changed_since)
        else {
            return Ok(None);
        };
        let Some(change) = view.leaf_changes_from(certification.leaf, 1)?.pop() else {
            return Ok(None);
        };
        let code = ShortCode::of_leaf(&change.leaf.hash).to_string();
        let signers = change.signers.iter();
        let signers = signers.map(|key| {
            format!(
                "Name, date and signature of the publisher\nwith the key {}",
                key.name
            )
        });
        let page = self.site_url.as_ref().map_or_else(
            || "/check on the party's results site".to_owned(),
            |site| format!("{site}/check"),
        );
        let blocks = [
            Block::Heading("We certify this result".to_owned()),
            Block::SmallPrint(format!(
                "The signatures that count are in entry {} of the log. To check that this statement is genuine and still \
                 current, type {code} at {page}, or scan the code there.",
                change.leaf.index
            )),
            Block::Signatures {
                qr_text: code.clone(),
                signers: signers.collect(),
            },
        ];
        Ok(Some((code, blocks)))
    }

    fn how_to_check(&self, paper: Paper) -> [Block; 2] {
        let log = self.source.log_head;
        let precincts = self.lists_precincts.then_some(" --precincts");
        let readers = self.site_url.as_ref().map(|it| format!(" --readers {it}"));
        let text = format!(
            "Election {}, fingerprint {fingerprint}. Tally {} made this file from the first {} entries of the log. Their root hash is\n{}\n\
             Times are those that the signers state, in the zone {zone}. With the same version of Tally, these commands copy the log, verify every signature and make the \
             same file, until a later record marks it. The party has the address and certificate of its nodes.\n\
             tally log archive COPY --nodes HOST:PORT --ca ca.crt --fingerprint {fingerprint}\n\
             tally statement --from COPY --fingerprint {fingerprint} --time-zone {zone} --paper {paper}{precincts}{readers}",
            self.manifest.header.election,
            files::VERSION,
            log.size,
            log.root.to_hex(),
            fingerprint = self.fingerprint,
            zone = zone_name(self.source.zone),
            paper = paper.name(),
            readers = readers.unwrap_or_default(),
            precincts = precincts.unwrap_or_default(),
        );
        [
            Block::Heading("How to check this statement".to_owned()),
            Block::SmallPrint(text),
        ]
    }
}
