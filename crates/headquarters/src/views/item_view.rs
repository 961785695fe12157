//! An item as the person at a desk sees it.

use std::collections::BTreeMap;

use ledger::{Fault, Tables};
use receipt::Leaf;
use serde::{Deserialize, Serialize};

use crate::chairs::phone_list::ChairView;
use crate::queries::Headquarters;
use crate::queue::{ItemId, Queue};
use crate::state::item::{ILLEGIBLE, Image, Item, ItemContent, Question, Remark, TypedCells};
use crate::state::person::PersonNumber;

/// An item as displayed to the person who works on it, without other people's readings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "WorkItem"))]
pub struct ItemView {
    /// Its number.
    pub id: ItemId,
    /// Its queue.
    pub queue: Queue,
    /// When it arrived, in Unix milliseconds.
    pub came: u64,
    /// What kind of work it is, with its details.
    pub matter: ItemContent,
    /// The precinct that it is about, as far as known.
    pub unit: Option<String>,
    /// What was typed so far.
    pub typed: Option<TypedCells>,
    /// Name of the second person who listens to this call, if there is one.
    pub listener: Option<String>,
    /// Whether this person has read the whole sheet.
    pub read: bool,
    /// Who made the newest reading, if it has a signed report. An operator signs figures that differ
    /// from another reading only after the chair has confirmed them.
    #[serde(default)]
    pub last_signed_by: Option<PersonNumber>,
    /// The leaf hash, in hexadecimal, of the report that this signed report corrects. Empty if it is a first report.
    #[serde(default)]
    pub corrects: Option<String>,
    /// How many other people have read it.
    pub read_by_others: usize,
    /// The names of the figures that others have read differently.
    pub differs_in: Vec<String>,
    /// These figures with both readings. They are disclosed only after both people have read the whole sheet.
    #[serde(default)]
    pub differences: Vec<Difference>,
    /// The code that the caller has read out. Her report includes it.
    #[serde(default)]
    pub voucher: Option<String>,
    /// Whether somebody has passed it to a supervisor.
    #[serde(default)]
    pub for_supervisor: bool,
    /// Every sheet in the picture; empty if it shows one.
    #[serde(default)]
    pub sheets: Vec<SheetView>,
    /// The chair's answers about illegible figures.
    #[serde(default)]
    pub answers: BTreeMap<String, String>,
    /// The report of another person with the same figures, which this person must also sign.
    pub to_sign: Option<String>,
    /// Notes and questions about it.
    pub remarks: Vec<RemarkView>,
    /// The code word that the operator says first when calling a chair, so that she can trust the caller.
    #[serde(default)]
    pub word: Option<String>,
    /// The chair of the precinct, for people who may have to call her.
    #[serde(default)]
    pub chair: Option<ChairView>,
    /// Questions that she has sent from her page.
    #[serde(default)]
    pub asked: Vec<String>,
}

/// A figure that two people have read differently.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Difference {
    /// The figure's name.
    pub name: String,
    /// This person's reading.
    pub own: Option<String>,
    /// The other person's reading.
    pub other: Option<String>,
    /// The other person's name.
    pub by: String,
}

/// One of several sheets in a picture.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "SheetInPicture"))]
pub struct SheetView {
    /// Its item.
    pub id: ItemId,
    /// Its precinct, as far as known.
    pub unit: Option<String>,
    /// Whether it has a result.
    pub has_ended: bool,
}

/// A remark with its author's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "WorkRemark"))]
pub struct RemarkView {
    /// The author's name; empty for the system.
    pub by: String,
    /// The text.
    pub text: String,
    /// When, in Unix milliseconds, if that was recorded.
    #[serde(default)]
    pub at: Option<u64>,
    /// The question to the chair, if the remark is one.
    #[serde(default)]
    pub question: Option<QuestionView>,
}

/// A question to the chair, with the pictures that it is about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "ChairQuestion"))]
pub struct QuestionView {
    /// The item that waits for the answer.
    pub about: ItemId,
    /// The names of the illegible figures. Empty if the answer is free text.
    pub cells: Vec<String>,
    /// The photographs of the sheet.
    pub images: Vec<Image>,
}

impl<T: Tables> Headquarters<'_, T> {
    pub fn current_item_of(&self, person: PersonNumber) -> Result<Option<ItemView>, Fault> {
        let item = self.rows.current_item(person)?;
        item.map(|item| self.item_view(item, person)).transpose()
    }

    fn item_view(&self, item: Item, person: PersonNumber) -> Result<ItemView, Fault> {
        // The listener's reading is stored with the call.
        let call = match item.content {
            ItemContent::Listen { call, .. } => self.rows.find_open_item(call)?,
            ItemContent::Call { .. } | ItemContent::Photo { .. } | ItemContent::Review { .. } => {
                None
            }
        };
        let sheet_item = call.as_ref().unwrap_or(&item);
        let has_read = sheet_item.reading_of(person).is_some();
        let readings = &sheet_item.readings;
        let last_signed = readings.last().filter(|last| last.note.is_some());
        let remarks = item.remarks.iter().map(|remark| self.remark_view(remark));
        let remarks = remarks.collect::<Result<_, _>>()?;
        let listen_item = self.rows.listen_item_of(item.id)?;
        let listener = listen_item.and_then(|item| item.holder);
        let listener = self.rows.name_of(listener.map(|holder| holder.person))?;
        let differences = match sheet_item.agreeing_reading(person) {
            Some(_) => Vec::new(),
            None => self.differences(sheet_item, person)?,
        };
        let mut content = item.content.clone();
        self.rows
            .apply_saved_display_settings(content.images_mut())?;
        let sheets = item.sheets.iter().map(|id| self.sheet_view(*id));
        let sheets = sheets.collect::<Result<_, _>>()?;
        let chair = item.unit_id().map(|unit| self.rows.chair_view(&unit));
        Ok(ItemView {
            id: item.id,
            queue: item.queue(),
            came: item.arrived_at,
            unit: item.unit.clone(),
            typed: visible_cells(&item, person),
            listener,
            read: has_read,
            last_signed_by: last_signed.map(|reading| reading.by),
            corrects: last_signed.and_then(|reading| superseded_hash(reading.note.as_deref()?)),
            read_by_others: readings.len().saturating_sub(usize::from(has_read)),
            differs_in: differences.iter().map(|it| it.name.clone()).collect(),
            differences,
            voucher: sheet_item.voucher.clone(),
            for_supervisor: sheet_item.for_supervisor,
            sheets,
            answers: item.answers.clone(),
            to_sign: sheet_item.note_to_sign(person).map(ToOwned::to_owned),
            remarks,
            word: item.call_word().map(ToOwned::to_owned),
            chair: chair.transpose()?,
            asked: item.chair_questions,
            matter: content,
        })
    }

    fn sheet_view(&self, id: ItemId) -> Result<SheetView, Fault> {
        let sheet_item = self.rows.open_or_ended_item(id)?;
        Ok(SheetView {
            id,
            has_ended: sheet_item.as_ref().is_none_or(|it| it.end.is_some()),
            unit: sheet_item.and_then(|sheet_item| sheet_item.unit),
        })
    }

    fn question_view(&self, question: &Question) -> Result<QuestionView, Fault> {
        let subject = self.rows.open_or_ended_item(question.about)?;
        let mut images =
            subject.map_or_else(Vec::new, |mut item| item.content.images_mut().to_vec());
        self.rows.apply_saved_display_settings(&mut images)?;
        Ok(QuestionView {
            about: question.about,
            cells: question.cells.clone(),
            images,
        })
    }

    /// The figures in which this person's reading differs from the other one.
    fn differences(&self, item: &Item, person: PersonNumber) -> Result<Vec<Difference>, Fault> {
        let closest = item.closest_other_reading(person);
        let Some((own_reading, other)) = item.reading_of(person).zip(closest) else {
            return Ok(Vec::new());
        };
        let other_reader = self.rows.name_of(Some(other.by))?.unwrap_or_default();
        let names = own_reading.differing_cells(other).into_iter();
        let differences = names.map(|name| Difference {
            own: own_reading.figures.get(&name).cloned(),
            other: other.figures.get(&name).cloned(),
            by: other_reader.clone(),
            name,
        });
        Ok(differences.collect())
    }

    pub(crate) fn remark_view(&self, remark: &Remark) -> Result<RemarkView, Fault> {
        let question = remark.question.as_ref();
        Ok(RemarkView {
            by: self.rows.name_of(remark.by)?.unwrap_or_default(),
            text: remark.text.clone(),
            at: remark.at,
            question: question.map(|it| self.question_view(it)).transpose()?,
        })
    }
}

/// The value of [`ItemView::corrects`] for a signed note; `None` if it is no report.
fn superseded_hash(note: &str) -> Option<String> {
    let Ok((Leaf::Submission(report), _)) = Leaf::parse_entry(note.as_bytes()) else {
        return None;
    };
    let hash = report.supersedes.map(|hash| hash.as_hash().to_hex());
    Some(hash.unwrap_or_default())
}

/// What was typed for an item, as far as this person may see it. The next person continues a call where it stopped, but
/// no operator sees a sheet that another person has finished, because both must enter it independently. The chair's answers
/// are filled in.
fn visible_cells(item: &Item, person: PersonNumber) -> Option<TypedCells> {
    let is_call = matches!(item.content, ItemContent::Call { .. });
    let own_reading = item.reading_of(person);
    let typed_entry = item.typed.clone().filter(|typed_entry| {
        typed_entry.by == person
            || is_call && own_reading.is_none() && item.reading_of(typed_entry.by).is_none()
    });
    let typist = typed_entry.as_ref().map_or(person, |it| it.by);
    let read_figures = || own_reading.map(|own_reading| own_reading.figures.clone());
    let cells = typed_entry.map(|it| it.cells).or_else(read_figures);
    let mut cells = cells.unwrap_or_default();
    for (name, answer) in &item.answers {
        let cell = cells.entry(name.clone()).or_default();
        if cell.is_empty() || cell == ILLEGIBLE {
            cell.clone_from(answer);
        }
    }
    (!cells.is_empty()).then_some(TypedCells { by: typist, cells })
}
