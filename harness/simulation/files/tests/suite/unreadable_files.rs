//! Error messages for files that are missing, not text, or not TOML.

use insta::assert_snapshot;
use stormglass_files::Source;

const VALID: &str = r#"name = "raft/storm"
about = "Under all faults, clients see a single copy of the data."
system = "raft"

[cluster]
nodes = { min = 3, max = 5 }
clients = 4

[workload.kv]
keys = 5
"#;

/// The error after `from` is replaced by `to` in the valid file.
fn error(from: &str, to: &str) -> String {
    match Source::new("storm.toml", VALID.replace(from, to)).scenario(&["raft"]) {
        Ok(_) => "valid".to_owned(),
        Err(errors) => errors.to_string(),
    }
}

#[test]
fn a_syntax_error_is_shown_in_its_line() {
    assert_snapshot!(error("keys = 5", "keys = "), @r#"
        error: the value is missing
          --> storm.toml:10:8
           |
        10 | keys = 
           |        ^ expected a value
        "#);
    assert_snapshot!(error("max = 5 }", "max = 5"), @r#"
        error: missing comma between key-value pairs
         --> storm.toml:7:1
          |
        7 | clients = 4
          | ^ expected `,`
        "#);
    assert_snapshot!(error("keys = 5", "keys = 5\nkeys = 6"), @r#"
        error: `keys` is set twice
          --> storm.toml:11:1
           |
        11 | keys = 6
           | ^^^^ expected each key once
        "#);
}

#[test]
fn the_first_byte_that_is_not_utf8_is_shown() {
    let mut bytes = VALID.as_bytes().to_vec();
    let offset = VALID.find("all").expect("the text contains this word");
    bytes[offset] = 0xE4;
    let errors = Source::from_bytes("storm.toml", bytes).unwrap_err();
    assert_snapshot!(errors.to_string(), @r#"
    error: the file is not UTF-8: byte 35 is invalid
     --> storm.toml:2:16
      |
    2 | about = "Under �ll faults, clients see a single copy of the data."
      |                ^ expected text in UTF-8; found the byte 0xe4
      |
      = help: save the file as UTF-8; an editor may have saved it as Latin-1 or UTF-16
    "#);
}

#[test]
fn a_file_in_utf16_has_the_same_text() {
    let text = format!("{VALID}# é🌩 \u{fffd}\n");
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    for unit in [u16::to_le_bytes, u16::to_be_bytes] {
        let bytes = windows.encode_utf16().flat_map(unit).collect();
        assert_eq!(Source::from_bytes("storm.toml", bytes).unwrap().text, text);
    }
}

#[test]
fn invalid_bytes_after_a_byte_order_mark_are_shown_at_their_place() {
    let wide = Vec::from_iter("\u{feff}a = 1\r\nb = 'é".encode_utf16().flat_map(u16::to_le_bytes));
    for (bytes, message) in [
        ([&wide[..], b"\x00\xd8'\0"].concat(), "not UTF-16: byte 28 is invalid"),
        ([&wide[..], b"'"].concat(), "not UTF-16: byte 28 is invalid"),
        (b"\xef\xbb\xbfa = 1\r\nb = 'e\xe9'".to_vec(), "not UTF-8: byte 16 is invalid"),
    ] {
        let error = Source::from_bytes("storm.toml", bytes.clone()).unwrap_err().to_string();
        assert!(error.contains(message) && error.contains("storm.toml:2:7"), "{error}");
        let short = stormglass_files::text::decode(bytes).unwrap_err().to_string();
        assert!(short.contains("line 2, column 7"), "{short}");
    }
}

#[test]
fn a_missing_file_is_named() {
    let errors = Source::open(std::path::Path::new("no/such/file.toml")).unwrap_err();
    assert_snapshot!(errors.to_string(), @r#"
        error: the file cannot be read: No such file or directory (os error 2)
        --> no/such/file.toml
        "#);
}
