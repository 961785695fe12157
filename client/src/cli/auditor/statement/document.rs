//! The sections of a statement in their order, and the text of its first page.

use caucus::Basis;
use export::canvass::Canvass;
use export::{Night, Shown, with_commas};
use jiff::tz::TimeZone;
use ledger::{Fault, Memory, Release, View};
use pdf::statement::{Block, Statement};
use receipt::{ElectionKind, Fingerprint, Manifest, ShortCode};

use super::{lists, totals};
use crate::cli::shared::time::in_words;

/// The facts of a statement. None may come from a clock, a checkpoint or the machine's settings.
pub(super) struct Document<'v> {
    view: &'v View<'v, Memory>,
    manifest: Manifest,
    fingerprint: Fingerprint,
    /// The whole election. Its sums mix all contests.
    night: Night,
    /// One night for each contest, or again the whole election if it has none.
    parts: Vec<Night>,
    pub(super) canvass: Canvass,
}

impl<'v> Document<'v> {
    /// `None` before the first manifest.
    pub(super) fn read(view: &'v View<'v, Memory>) -> Result<Option<Self>, Fault> {
        let (Some(manifest), Some(genesis), Some(night), Some(canvass)) = (
            view.manifest_at(view.tree_size()?)?,
            view.genesis()?,
            Night::read(view, Shown::Everything, true)?,
            Canvass::read(view, Shown::Everything)?,
        ) else {
            return Ok(None);
        };
        let fingerprint = Fingerprint::of(genesis);
        let mut parts = Vec::new();
        for view in view.contests()? {
            parts.extend(Night::read(&view, Shown::Everything, true)?);
        }
        Ok(Some(Self {
            view,
            manifest,
            fingerprint,
            night,
            parts,
            canvass,
        }))
    }

    /// Whether totals changed while the publishers were signing. The totals here are then not the certified ones.
    pub(super) fn is_outdated(&self) -> bool {
        self.night.certification.is_some_and(|it| it.is_corrected)
    }

    /// Whether and when the result was certified.
    pub(super) fn status(&self) -> String {
        match self.night.certification {
            None => "DRAFT: the publishers have not certified this result.".to_owned(),
            Some(_) if self.is_outdated() => {
                "DRAFT: the totals changed before the certification was recorded.".to_owned()
            }
            Some(it) => format!("Certified on {}.", in_words(it.signed, &TimeZone::UTC)),
        }
    }

    pub(super) fn statement(&self) -> Result<Statement, Fault> {
        let Self {
            view,
            night,
            fingerprint,
            ..
        } = self;
        let parts = self.parts.iter();
        let parts = parts.filter_map(|part| Some((part, part.on(Basis::Reported)?)));
        let mut blocks = self.opening();
        for (part, results) in parts.clone() {
            blocks.extend(self.heading(part));
            blocks.extend(totals::overall(part, results));
        }
        blocks.extend(self.certification()?);
        blocks.extend(lists::unsettled(&self.canvass, night));
        blocks.extend(lists::changes_after_close(view, night)?);
        blocks.extend(lists::open_disputes(view, night)?);
        blocks.extend(parts.flat_map(|(part, results)| totals::by_county(part, results)));
        blocks.extend(self.method());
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
        let canvass = format!("{}\n{}", self.canvass.summary, self.canvass.lead.outlook);
        let caveat = if self.canvass.counts.missing > 0 {
            "\n\"Missing\" means that no signed sheet was typed. The list below says whether a report counts."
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
            Block::Paragraph(Self::coverage(&self.night)),
            Block::Paragraph(format!("Signed paper sheets: {canvass}{caveat}")),
        ]
    }

    /// The heading and sentences above a table of totals. A contest has its own precincts and its own outlook.
    fn heading(&self, part: &Night) -> Vec<Block> {
        let Some(contest) = part.rules.contest() else {
            return vec![Block::Heading("Totals".to_owned())];
        };
        let mut contests = self.canvass.contests.iter();
        let canvass = contests.find(|it| it.contest == contest.id.as_str());
        let outlook = canvass.map_or("", |it| &it.lead.outlook);
        vec![
            Block::Heading(format!("Totals: {}", contest.name)),
            Block::Paragraph(format!("{}\n{outlook}", Self::coverage(part))),
        ]
    }

    /// Which reports the totals include.
    fn coverage(night: &Night) -> String {
        let units = night.units.iter().flatten();
        let units = units.filter(|it| !it.row.unit.is_canary());
        let counted = units
            .clone()
            .filter(|it| it.row.report != export::Report::Silent);
        let held = counted.clone().filter(|it| !it.held_for.is_empty()).count();
        let withheld = counted
            .clone()
            .filter(|it| it.release != Release::Released)
            .count();
        let [counted, all] = [counted.count(), units.count()].map(|it| with_commas(&it));
        let mut sentences = vec![format!(
            "The totals include the reports of {counted} of {all} precincts."
        )];
        for (count, state) in [(held, "Under review"), (withheld, "Not published")] {
            if count > 0 {
                sentences.push(format!("{state}: {} of them.", with_commas(&count)));
            }
        }
        sentences.join(" ")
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

    fn method(&self) -> [Block; 2] {
        let text = format!(
            "Tally {} made this file from the first {} entries of the log. Their root hash is\n{}\n\
             With the same release and paper size, these commands copy the log, verify every signature and make the \
             same file. The party has the address and certificate of its nodes.\n\
             tally log archive COPY --nodes HOST:PORT --ca ca.crt --fingerprint {fingerprint}\n\
             tally statement --from COPY --fingerprint {fingerprint}",
            env!("CARGO_PKG_VERSION"),
            self.night.log.size,
            self.night.log.root.to_hex(),
            fingerprint = self.fingerprint,
        );
        [
            Block::Heading("How to check this statement".to_owned()),
            Block::Paragraph(text),
        ]
    }
}
