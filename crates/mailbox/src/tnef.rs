//! Outlook's `winmail.dat`: the attachments of a message in one file, in Microsoft's format TNEF ([MS-OXTNEF]).
//!
//! ```text
//! 78 9f 3e 22  key:u16
//! then for each attribute, all numbers little-endian:
//! level:u8  id:u16  type:u16  length:u32  data  checksum:u16
//! ```
//! Only names and contents of attachments are read; everything else in it is skipped.

const SIGNATURE: [u8; 4] = [0x78, 0x9f, 0x3e, 0x22];

/// Attributes: an attachment begins, its contents, its name.
const ATTACHMENT_START: u16 = 0x9002;
const ATTACHMENT_DATA: u16 = 0x800f;
const ATTACHMENT_NAME: u16 = 0x8010;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Attachment<'b> {
    pub(super) name: String,
    pub(super) bytes: &'b [u8],
}

/// The attachments in such a file, as far as it is complete; `None` if it is another file.
pub(super) fn attachments(file: &[u8]) -> Option<Vec<Attachment<'_>>> {
    let (_key, mut rest) = file.strip_prefix(&SIGNATURE)?.split_at_checked(2)?;
    let mut attachments: Vec<Attachment<'_>> = Vec::new();
    while let Some((id, data, next)) = next_attribute(rest) {
        match (id, attachments.last_mut()) {
            (ATTACHMENT_START, _) => attachments.push(Attachment::default()),
            (ATTACHMENT_DATA, Some(attachment)) => attachment.bytes = data,
            (ATTACHMENT_NAME, Some(attachment)) => {
                let name = String::from_utf8_lossy(data);
                name.trim_end_matches('\0').clone_into(&mut attachment.name);
            }
            _ => {}
        }
        rest = next;
    }
    attachments.retain(|attachment| !attachment.bytes.is_empty());
    Some(attachments)
}

/// The next attribute's id and data, and what follows it.
fn next_attribute(rest: &[u8]) -> Option<(u16, &[u8], &[u8])> {
    let (header, rest) = rest.split_first_chunk::<9>()?;
    let [_level, id, id_high, _, _, length @ ..] = *header;
    let length = usize::try_from(u32::from_le_bytes(length)).ok()?;
    let (data, rest) = rest.split_at_checked(length)?;
    Some((u16::from_le_bytes([id, id_high]), data, rest.get(2..)?))
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// A `winmail.dat` with these attachments.
    pub(in super::super) fn winmail(attachments: &[(&str, &[u8])]) -> Vec<u8> {
        let mut file = [&SIGNATURE[..], &[1, 0]].concat();
        let mut write = |level: u8, id: u16, data: &[u8]| {
            file.push(level);
            file.extend(id.to_le_bytes());
            file.extend([6, 0]);
            file.extend(u32::try_from(data.len()).unwrap().to_le_bytes());
            file.extend(data);
            let sum = data
                .iter()
                .fold(0_u16, |sum, byte| sum.wrapping_add(u16::from(*byte)));
            file.extend(sum.to_le_bytes());
        };
        write(1, 0x9006, &[0, 0, 1, 0]);
        for (name, bytes) in attachments {
            write(2, ATTACHMENT_START, &[1, 0]);
            write(2, ATTACHMENT_NAME, format!("{name}\0").as_bytes());
            write(2, ATTACHMENT_DATA, bytes);
        }
        file
    }

    #[test]
    fn attachments_come_out_as_they_went_in() {
        let file = winmail(&[("sheet.jpg", b"one"), ("back.jpg", b"two")]);
        let names = [("sheet.jpg", &b"one"[..]), ("back.jpg", b"two")];
        let expected = names.map(|(name, bytes)| Attachment {
            name: name.to_owned(),
            bytes,
        });
        assert_eq!(attachments(&file).unwrap(), expected);
        assert_eq!(attachments(b"%PDF-1.4"), None);
    }

    /// Each shorter file gives the attachments that are complete, and none panics.
    #[test]
    fn a_file_that_is_cut_off_gives_what_is_whole() {
        let file = winmail(&[("sheet.jpg", b"one"), ("back.jpg", b"two")]);
        let counts = (6..=file.len()).map(|end| attachments(&file[..end]).unwrap().len());
        let counts: Vec<usize> = counts.collect();
        assert!(counts.is_sorted());
        assert_eq!((counts[0], counts.last()), (0, Some(&2)));
    }
}
