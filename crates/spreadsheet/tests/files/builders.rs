//! Writes the smallest workbooks that the library reads.

use std::io::{Cursor, Write as _};

use zip::write::{SimpleFileOptions, ZipWriter};

pub(super) fn archive(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_level(Some(1));
    for (name, content) in parts {
        archive.start_file(*name, options).unwrap();
        archive.write_all(content.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

/// Styles 1 to 3 of the cells are `0000`, `0.00` and a time.
const STYLES: &str = "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='0000'/></numFmts><cellXfs>\
    <xf numFmtId='0'/><xf numFmtId='164'/><xf numFmtId='2'/><xf numFmtId='20'/></cellXfs></styleSheet>";

/// An .xlsx file from the name and the XML of each sheet.
pub(super) fn xlsx(sheets: &[(&str, String)]) -> Vec<u8> {
    let mut sheet_tags = Vec::new();
    let mut targets = Vec::new();
    let mut parts = Vec::new();
    for (id, (name, content)) in sheets.iter().enumerate() {
        sheet_tags.push(format!("<sheet name='{name}' r:id='{id}'/>"));
        targets.push(format!(
            "<Relationship Id='{id}' Type='x/worksheet' Target='{id}.xml'/>"
        ));
        let content = format!("<worksheet>{content}</worksheet>");
        parts.push((format!("xl/{id}.xml"), content));
    }
    let main = "<Relationships><Relationship Type='x/relationships/officeDocument' Target='xl/workbook.xml'/>\
                </Relationships>";
    let workbook = format!(
        "<workbook><sheets>{}</sheets></workbook>",
        sheet_tags.concat()
    );
    let targets = format!("<Relationships>{}</Relationships>", targets.concat());
    let mut all = vec![
        ("_rels/.rels", main),
        ("xl/styles.xml", STYLES),
        ("xl/workbook.xml", workbook.as_str()),
        ("xl/_rels/workbook.xml.rels", targets.as_str()),
    ];
    all.extend(parts.iter().map(|it| (it.0.as_str(), it.1.as_str())));
    archive(&all)
}

/// The XML of a cell of an .xlsx file.
pub(super) fn text_cell(text: &str) -> String {
    format!("<c t='inlineStr'><is><t>{text}</t></is></c>")
}

/// The XML of a sheet of an .xlsx file, from lines with commas between their cells.
pub(super) fn sheet(lines: &str) -> String {
    let row = |line: &str| {
        let cells: String = line.split(',').map(text_cell).collect();
        format!("<row>{cells}</row>")
    };
    let rows: String = lines.lines().map(row).collect();
    format!("<sheetData>{rows}</sheetData>")
}

/// An .ods file from the XML of its one sheet, `List`.
pub(super) fn ods(rows: &str) -> Vec<u8> {
    let content = format!("<table:table table:name='List'>{rows}</table:table>");
    archive(&[
        ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
        ("META-INF/manifest.xml", "<manifest:manifest/>"),
        ("content.xml", content.as_str()),
    ])
}

/// A record of an .xls file whose body is these numbers of two bytes, and then these bytes.
pub(super) fn record(kind: u16, numbers: &[u16], rest: &[u8]) -> Vec<u8> {
    let length = u16::try_from(numbers.len() * 2 + rest.len()).unwrap();
    let numbers = [kind, length].into_iter().chain(numbers.iter().copied());
    let mut bytes: Vec<u8> = numbers.flat_map(u16::to_le_bytes).collect();
    bytes.extend(rest);
    bytes
}

/// The record of a cell with a text.
pub(super) fn text_record(row: u16, column: u16, text: &str) -> Vec<u8> {
    let length = u16::try_from(text.len()).unwrap();
    let text = format!("\0{text}");
    record(0x0204, &[row, column, 0, length], text.as_bytes())
}

/// An .xls file from the records of the workbook and of its one sheet, `List`.
pub(super) fn xls(global_records: &[u8], cells: &[u8]) -> Vec<u8> {
    let begin = record(0x0809, &[0x0600], &[]);
    let end = record(0x000A, &[], &[]);
    let sheet_record = |start: u16| record(0x0085, &[start, 0, 0], b"\x04\0List");
    let start = begin.len() + global_records.len() + sheet_record(0).len() + end.len();
    let sheet_record = sheet_record(u16::try_from(start).unwrap());
    let mut file = cfb::CompoundFile::create(Cursor::new(Vec::new())).unwrap();
    let mut stream = file.create_stream("Workbook").unwrap();
    let parts: [&[u8]; 7] = [
        &begin,
        global_records,
        &sheet_record,
        &end,
        &begin,
        cells,
        &end,
    ];
    stream.write_all(&parts.concat()).unwrap();
    stream.flush().unwrap();
    drop(stream);
    file.into_inner().into_inner()
}
