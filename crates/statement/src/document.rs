//! The sections of a statement in their order, and the text of its first page.

use caucus::Ranking;
use client_core::clock::{in_words, zone_name};
use export::canvass::Canvass;
use export::{Night, Progress, Shown, Summary, with_commas};
use jiff::tz::TimeZone;
use ledger::{Fault, Memory, Recovery, View};
use pdf::Paper;
use pdf::statement::{Block, Statement};
use receipt::{ElectionKind, Fingerprint, Manifest, ShortCode};

use crate::{lists, totals};

/// The facts of a statement. None may come from a clock, a checkpoint or the machine's settings.
#[derive(Debug)]
pub struct Document<'v> {
    view: &'v View<'v, Memory>,
    zone: &'v TimeZone,
    manifest: Manifest,
    fingerprint: Fingerprint,
    /// The whole election. Its sums mix all contests.
    night: Night,
    /// One for each contest, or one in all if the election has none.
    parts: Vec<Part>,
    /// The comparison with the signed paper sheets.
    pub canvass: Canvass,
    /// The newest recovery of the log. One after the certification may have lost a later one.
    pub recovery: Option<Recovery>,
}

/// One count, with all reports.
#[derive(Debug)]
struct Part {
    summary: Summary,
    ranking: Ranking,
    coverage: String,
}

impl<'v> Document<'v> {
    /// `None` before the first manifest.
    pub fn read(view: &'v View<'v, Memory>, zone: &'v TimeZone) -> Result<Option<Self>, Fault> {
        let (Some(manifest), Some(genesis), Some(night), Some(canvass)) = (
            view.manifest_at(view.tree_size()?)?,
            view.genesis()?,
            Night::read(view, Shown::Everything, true)?,
            Canvass::read(view, Shown::Everything)?,
        ) else {
            return Ok(None);
        };
        let all = Summary::of_contests(view, Shown::Everything)?.into_iter();
        let parts = all.zip(Summary::of_contests(view, Shown::Released)?);
        let parts = parts.filter_map(|(summary, public)| {
            Some(Part {
                ranking: summary.ranking()?,
                coverage: coverage(summary.progress(), public.progress()),
                summary,
            })
        });
        Ok(Some(Self {
            view,
            zone,
            manifest,
            fingerprint: Fingerprint::of(genesis),
            night,
            parts: parts.collect(),
            canvass,
            recovery: view.recovery()?,
        }))
    }

    /// Whether figures changed while the publishers were signing. The totals here are then not the certified ones.
    fn is_outdated(&self) -> bool {
        self.night.certification.is_some_and(|it| it.is_corrected)
    }

    /// Whether and when the result was certified, and whether the log was recovered.
    pub fn status(&self) -> String {
        let status = match self.night.certification {
            None => "DRAFT: the publishers have not certified this result.".to_owned(),
            Some(_) if self.is_outdated() => {
                "DRAFT: figures changed before the certification was recorded.".to_owned()
            }
            // The note has the time of its first signature.
            Some(it) => format!("Certified as of {}.", in_words(it.signed, self.zone)),
        };
        let Some(recovery) = self.recovery else {
            return status;
        };
        format!(
            "{status}\nThe log was recovered from a copy on {}. Reports, decisions and certifications that the copy \
             lacked count only if they were sent or signed again.",
            in_words(recovery.signed, self.zone)
        )
    }

    /// The sections in their order. The last one names `paper` in the command that makes the file again.
    pub fn statement(&self, paper: Paper) -> Result<Statement, Fault> {
        let Self {
            view,
            zone,
            night,
            fingerprint,
            ..
        } = self;
        let mut blocks = self.opening();
        for part in &self.parts {
            blocks.extend(self.heading(part));
            blocks.extend(totals::overall(&part.summary, &part.ranking));
        }
        blocks.extend(self.certification()?);
        blocks.extend(lists::unsettled(&self.canvass, night));
        blocks.extend(lists::changes_after_close(view, night, zone)?);
        blocks.extend(lists::open_disputes(view, night)?);
        blocks.extend(lists::amendments(view, night, zone)?);
        for Part {
            summary, ranking, ..
        } in &self.parts
        {
            let roster = night.roster.part(&night.rules, summary.rules());
            blocks.extend(totals::by_county(&roster, summary, ranking.lines()));
        }
        blocks.extend(self.method(paper));
        let is_draft = night.certification.is_none() || self.is_outdated();
        let banner = match (self.manifest.kind, is_draft) {
            (ElectionKind::Live, false) => "",
            (ElectionKind::Live, true) => "DRAFT",
            (ElectionKind::Rehearsal, false) => "REHEARSAL",
            (ElectionKind::Rehearsal, true) => "REHEARSAL, DRAFT",
        };
        Ok(Statement {
            banner: banner.to_owned(),
            footer: format!("Election {fingerprint}, {} log entries.", night.log.size),
            blocks,
        })
    }

    fn opening(&self) -> Vec<Block> {
        let (election, fingerprint) = (&self.manifest.header.election, self.fingerprint);
        let canvass = format!("{}\n{}", self.canvass.summary, self.canvass.lead.in_words());
        let caveat = if self.canvass.counts.missing > 0 {
            "\n\"Missing\" means that no signed sheet was typed. The precinct's report counts all the same, if it has one."
        } else {
            ""
        };
        vec![
            Block::Title(format!(
                "Statement of the result\n{}",
                self.night.rules.title()
            )),
            Block::Paragraph(format!(
                "Election {election}, fingerprint {fingerprint}\n{}",
                self.status()
            )),
            Block::Paragraph(format!("Signed paper sheets: {canvass}{caveat}")),
        ]
    }

    /// The heading and sentences above a table of totals. A contest has its own precincts and its own outlook.
    fn heading(&self, part: &Part) -> [Block; 2] {
        let (mut heading, mut lines) = ("Totals".to_owned(), vec![part.coverage.clone()]);
        if let Some(contest) = part.summary.rules().contest() {
            heading = format!("Totals: {}", contest.name);
            let mut contests = self.canvass.contests.iter();
            let canvass = contests.find(|it| it.contest == contest.id.as_str());
            lines.extend(canvass.map(|it| it.lead.in_words()));
        }
        [Block::Heading(heading), Block::Paragraph(lines.join("\n"))]
    }

    fn certification(&self) -> Result<Vec<Block>, Fault> {
        let certification = self.night.certification.filter(|it| !it.is_corrected);
        let signed = certification
            .map(|it| self.view.changes(it.by, 1))
            .transpose()?;
        let Some(signed) = signed.unwrap_or_default().pop() else {
            return Ok(Vec::new());
        };
        let code = ShortCode::of_leaf(&signed.leaf.hash).to_string();
        let signers = signed.signers.iter();
        let signers = signers.map(|key| {
            format!(
                "Name, date and signature of the publisher with the key {}",
                key.name
            )
        });
        Ok(vec![
            Block::Heading(format!("Certification {code}")),
            Block::Paragraph(format!(
                "The signatures that count are in entry {} of the log. To see the signed totals, type or scan this code on the \
                 party's results site, at /check.",
                signed.leaf.index
            )),
            Block::Signatures {
                code,
                signers: signers.collect(),
            },
        ])
    }

    fn method(&self, paper: Paper) -> [Block; 2] {
        let text = format!(
            "Tally {} made this file from the first {} entries of the log. Their root hash is\n{}\n\
             Times are in the zone {zone}. With the same version of Tally, these commands copy the log, verify every signature and make the \
             same file. The party has the address and certificate of its nodes.\n\
             tally log archive COPY --nodes HOST:PORT --ca ca.crt --fingerprint {fingerprint}\n\
             tally statement --from COPY --fingerprint {fingerprint} --time-zone {zone} --paper {paper}",
            client_core::VERSION,
            self.night.log.size,
            self.night.log.root.to_hex(),
            fingerprint = self.fingerprint,
            zone = zone_name(self.zone),
            paper = paper.name(),
        );
        [
            Block::Heading("How to check this statement".to_owned()),
            Block::Paragraph(text),
        ]
    }
}

/// Which reports the totals include. They also have those that are not published.
fn coverage(all: Progress, public: Progress) -> String {
    let unpublished = match public.unpublished {
        0 => String::new(),
        count => format!(
            " Not published when the totals were taken: {} of them.",
            with_commas(&count)
        ),
    };
    let impossible = match all.impossible {
        0 => String::new(),
        count => format!(
            " The figures of {} of them cannot be right.",
            with_commas(&count)
        ),
    };
    format!(
        "The totals include the reports of {} of {} precincts: {} confirmed, {} reported once, {} under review.{unpublished}{impossible}",
        with_commas(&all.included()),
        with_commas(&all.units),
        with_commas(&all.confirmed),
        with_commas(&all.reported_once),
        with_commas(&all.under_review),
    )
}
