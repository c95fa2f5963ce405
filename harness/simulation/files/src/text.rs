//! Turns the bytes of a user's file into text. A file is in UTF-8, unless its byte order mark says UTF-16.
//!
//! UTF-16 needs the feature `scenarios`. Without it, the crate reads only the plans that it has saved, and builds faster.

use std::fmt;

/// The first bytes of a file that are not valid in its encoding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidText {
    /// The text, at least up to these bytes, and their place in it.
    pub(crate) text: String,
    pub(crate) place: usize,
    /// Their place in the file.
    pub(crate) offset: usize,
    pub(crate) found: String,
    pub(crate) encoding: &'static str,
}

/// The text in the bytes of a file, without a byte order mark, and with LF for CRLF. So it means the same in every checkout.
///
/// # Errors
/// If the bytes are not valid in their encoding.
pub fn decode(bytes: Vec<u8>) -> Result<String, InvalidText> {
    let size = bytes.len();
    let text = String::from_utf8(to_utf8(bytes)?).map_err(|error| {
        let (place, bytes) = (error.utf8_error().valid_up_to(), error.as_bytes());
        InvalidText {
            text: String::from_utf8_lossy(bytes).into_owned(),
            place,
            offset: place + (size - bytes.len()),
            found: format!("the byte 0x{:02x}", bytes[place]),
            encoding: "UTF-8",
        }
    })?;
    Ok(text.replace("\r\n", "\n"))
}

/// The bytes without a byte order mark. UTF-16 is checked and converted. Other bytes are not checked.
pub(crate) fn to_utf8(mut bytes: Vec<u8>) -> Result<Vec<u8>, InvalidText> {
    const MARK: &[u8] = "\u{feff}".as_bytes();
    if bytes.starts_with(MARK) {
        bytes.drain(..MARK.len());
        return Ok(bytes);
    }
    #[cfg(feature = "scenarios")]
    if let Some((encoding, _)) = encoding_rs::Encoding::for_bom(&bytes) {
        return converted(&bytes, encoding).map(String::into_bytes);
    }
    Ok(bytes)
}

#[cfg(feature = "scenarios")]
fn converted(bytes: &[u8], encoding: &'static encoding_rs::Encoding) -> Result<String, InvalidText> {
    let mut decoder = encoding.new_decoder_with_bom_removal();
    let room = decoder.max_utf8_buffer_length_without_replacement(bytes.len());
    let mut text = String::with_capacity(room.expect("the bytes are in memory"));
    match decoder.decode_to_string_without_replacement(bytes, &mut text, true) {
        (encoding_rs::DecoderResult::Malformed(len, after), read) => Err(InvalidText {
            place: text.len(),
            text,
            offset: read - usize::from(len + after),
            found: "half of a character".to_owned(),
            encoding: "UTF-16",
        }),
        _ => Ok(text),
    }
}

impl fmt::Display for InvalidText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (index, last) = self.text[..self.place].split('\n').enumerate().last().unwrap_or_default();
        let (line, column) = (index + 1, last.chars().count() + 1);
        write!(
            f,
            "it is not {}: line {line}, column {column} has {}; save it as UTF-8",
            self.encoding, self.found
        )
    }
}

impl std::error::Error for InvalidText {}
