//! Decompresses an input, and detects its format. The result does not depend on how the bytes arrive.

use std::io::{self, BufRead, BufReader, Cursor, ErrorKind, Read};

use flate2::bufread::MultiGzDecoder;

use crate::format::Format;
use crate::parse_error::{ParseError, Position, ReadError};

/// The number of bytes from which the format is detected.
const BEGINNING: u64 = 1 << 16;

/// The first bytes of files that are not text, what they are, and what to do.
const BINARY: [(&[u8], &str, &str); 6] = [
    (b"\x1f\x8b", "data that is compressed twice with gzip", "decompress it first"),
    (b"\x28\xb5\x2f\xfd", "data that is compressed with zstd", "decompress it first"),
    (b"\xfd7zXZ", "data that is compressed with xz", "decompress it first"),
    (b"BZh", "data that is compressed with bzip2", "decompress it first"),
    (b"PK\x03\x04", "a compressed zip archive", "extract the history first"),
    (b"JEPSEN", "Jepsen's binary file of a test", "use history.edn from the same folder"),
];

type Input<'a> = Box<dyn BufRead + 'a>;

/// The bytes of the text of an input, and the format that its beginning has.
pub(crate) fn open<'a>(input: impl BufRead + 'a) -> Result<(Input<'a>, Format), ReadError> {
    let (mut first, mut rest) = beginning(Box::new(input))?;
    if first.starts_with(b"\x1f\x8b") {
        let text = Gzip(MultiGzDecoder::new(Cursor::new(first).chain(rest)));
        (first, rest) = beginning(Box::new(BufReader::new(text)))?;
    }
    if let Some((_, what, help)) = BINARY.iter().find(|(magic, ..)| first.starts_with(magic)) {
        let (position, expected) =
            (Position { line: 1, column: 1 }, format!("text, plain or with gzip: {help}"));
        return Err(ParseError { position, found: (*what).to_owned(), expected }.into());
    }
    let format = guess(&first);
    Ok((Box::new(Cursor::new(first).chain(rest)), format))
}

/// The first bytes, and the rest of the input. Waits for them, however slowly they arrive.
fn beginning(mut input: Input<'_>) -> Result<(Vec<u8>, Input<'_>), ReadError> {
    let mut first = Vec::new();
    let read = (&mut input).take(BEGINNING).read_to_end(&mut first).map_err(ReadError::Input)?;
    // A terminal would wait for a second end of input.
    Ok((first, if (read as u64) < BEGINNING { Box::new(io::empty()) } else { input }))
}

/// The format of a text that begins with these bytes.
pub(crate) fn guess(first: &[u8]) -> Format {
    let (text, ..) = encoding_rs::UTF_8.decode(first);
    let text = text.trim_start();
    let mut marks = text.chars().filter(|mark| !mark.is_whitespace());
    let is_json_log = || text.lines().next().is_some_and(|line| line.contains("\"logger_name\":"));
    match [(); 3].map(|()| marks.next().unwrap_or_default()) {
        ['{', '"', _] if is_json_log() => Format::EtcdLog,
        ['{', '"' | '}', _] | ['[', '{', '"'] => Format::Json,
        // A tag has no space after its `#`, but a comment above a table has.
        ['#', ..] if text.starts_with("# ") => Format::EtcdLog,
        ['{' | ';' | '#' | '^' | '\0', ..] | ['[' | '(', '{' | '[' | '#' | ';' | ']' | ')' | '\0', _] => {
            Format::Edn
        }
        _ => Format::EtcdLog,
    }
}

/// Decompressed data, whose errors name gzip.
struct Gzip<R>(MultiGzDecoder<R>);

impl<R: BufRead> Read for Gzip<R> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.0.read(bytes).map_err(|error| match error.kind() {
            kind @ (ErrorKind::InvalidInput | ErrorKind::InvalidData | ErrorKind::UnexpectedEof) => {
                io::Error::new(kind, format!("its gzip data is damaged: {error}"))
            }
            _ => error,
        })
    }
}
