//! The same history in other encodings, and in any portions.

use std::io::{BufReader, Write};

use flate2::Compression;
use flate2::write::GzEncoder;
use stormglass_formats::Format;
use stormglass_formats::vocabulary::{Counter, Kv};

const TEXTS: [&str; 3] = [
    "\n\n[ {\"type\": \"invoke\", \"f\": \"write\", \"value\": \"é🌩\"},\n{\"type\": \"ok\"}]",
    "\n{:type :invoke :f :write :value \"é🌩\"}\n{:type :ok}",
    "\n0\t:invoke\t:write\t\"é🌩\"\n0\t:ok\t:write\t\"é🌩\"\n",
];

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("a vector takes any bytes")
}

#[test]
fn encodings_and_portions_make_no_difference() {
    for text in TEXTS {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let little: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = windows.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in
            [text.as_bytes(), windows.as_bytes(), &little, &big, &gzip(text.as_bytes()), &gzip(&little)]
        {
            let loaded = Format::Auto.read(BufReader::with_capacity(1, bytes), Kv::default()).expect(text);
            assert_eq!(
                loaded.names.translate(&loaded.history.operations()[0].to_string()),
                "c0 ok write 0 ← \"é🌩\""
            );
        }
    }
}

#[test]
fn joined_files_may_each_have_a_byte_order_mark() {
    for line in [
        "{\"type\": \"invoke\", \"f\": \"read\", \"process\": N}",
        "{:type :invoke :f :read :process N}",
        "N\t:invoke\t:read\tnil",
    ] {
        let joined = ["0", "1"].map(|process| format!("\u{feff}{}\n", line.replace('N', process))).concat();
        let loaded = Format::Auto.read(joined.as_bytes(), Kv::default()).expect(line);
        assert_eq!(
            loaded.history.operations().iter().filter(|it| it.to_string().contains("read")).count(),
            2
        );
    }
}

#[test]
fn a_carriage_return_ends_a_comment() {
    let text = "{:type :invoke :f :write :value 1}\r; its answer\r{:type :ok}\r";
    let loaded = Format::Auto.read(text.as_bytes(), Kv::default()).unwrap();
    assert_eq!(loaded.names.translate(&loaded.history.operations()[0].to_string()), "c0 ok write 0 ← 1");
}

#[test]
fn bytes_that_are_no_text_are_shown_at_their_place() {
    let error =
        |parts: &[&[u8]]| Format::Auto.read(&parts.concat()[..], Kv::default()).unwrap_err().to_string();
    let wide = Vec::from_iter("\u{feff}\n{:é \"".encode_utf16().flat_map(u16::to_le_bytes));
    for end in [&b"\x00\xd8a\0"[..], b"\x00\xdc", b"\x00\xd8", b"a"] {
        assert_eq!(
            error(&[&wide, end]),
            "line 2, column 6: found half of a character; expected text in UTF-16"
        );
    }
    assert_eq!(
        error(&[b"\xef\xbb\xbf{:a \"\xe9\"}"]),
        "line 1, column 6: found the byte 0xe9; expected text in UTF-8"
    );
    assert_eq!(error(&[b"\xef\xbb"]), "line 1, column 1: found the byte 0xef; expected text in UTF-8");
    // The character begins at the end of a portion.
    let line = vec![b' '; (1 << 16) - 1];
    assert_eq!(
        error(&[&line, b"\xe9x"]),
        "line 1, column 65536: found the byte 0xe9; expected text in UTF-8"
    );
}

#[test]
fn other_compression_is_named() {
    let error = Format::Auto.read(&b"\x28\xb5\x2f\xfd\x04"[..], Kv::default()).unwrap_err();
    assert!(error.to_string().contains("compressed with zstd"), "{error}");
}

/// `Format::read` returns one history, which must mean what the file does.
#[test]
fn one_history_keeps_keys_and_nil() {
    let counters = "{:type :invoke :f :add :value 1 :key :a} {:type :ok} {:type :invoke :f :read :key :b}";
    let error = Format::Auto.read(counters.as_bytes(), Counter).unwrap_err();
    assert!(error.to_string().contains("several keys, such as :a and :b"), "{error}");
    let register = "{:type :invoke :f :read} {:type :ok} {:type :invoke :f :cas :value [nil 7]} {:type :ok}";
    let loaded = Format::Auto.read(register.as_bytes(), Kv::default()).unwrap();
    let words: Vec<String> =
        loaded.history.operations().iter().map(|one| loaded.names.translate(&one.to_string())).collect();
    assert_eq!(words, ["c1 ok write 0 ← nil", "c0 ok read 0 → nil", "c0 ok cas 0 nil ⇒ 7 → swapped"]);
}
