//! Tests of the errors for damaged files.

use super::{left_out, read, read_files, with_paths};

#[track_caller]
fn check(text: &str, place: &str, message: &str) {
    let error = read_files(&[("openapi.yaml", text)]).unwrap_err().to_string();
    assert!(error.contains(&format!("openapi.yaml{place}")) && error.contains(message), "{error}");
}

#[test]
fn a_damaged_file_is_an_error_with_a_place() {
    check("{\"openapi\": \"3.0.0\",\n \"paths\": {\"/a", ":2:12", "not valid YAML");
    check("info: {}\npaths: {}", ":1:1", "the key `openapi` or `swagger`");
    check("openapi: 3.0.0\ninfo: {}", ":1:1", "expected the key `paths`");
    check("openapi: 3.0.0\npaths: [a]", ":2:8", "must be a mapping");
    check("openapi: 3.0.0\npaths: {}\n---\na: b", ":4:1", "expected one YAML document");
    check(&format!("openapi: 3.0.0\npaths: {}{}", "[".repeat(99), "]".repeat(99)), ":2:", "levels");
}

#[test]
fn a_broken_reference_is_an_error_in_an_operation_that_is_used() {
    let file = |operation| format!("openapi: 3.0.0\npaths: {{/a: {{get: {operation}}}}}");
    check(&file("{parameters: [\n  {$ref: '#/p'}]}"), ":3:10", "expected a definition at `#/p`");
    check(&file("{responses: {default:\n  {$ref: '#/r'}, 200: {}}}"), ":3:10", "leads nowhere");
    check(&file("{parameters: [\n  {$ref: 'missing.yaml'}]}"), ":3:10", "cannot be read");
}

#[test]
fn a_broken_reference_elsewhere_is_no_error() {
    let api = with_paths(
        "
  /a: {delete: {parameters: [{$ref: '#/p'}]}, get: {x-note: {$ref: '#/p'}}}
  /b: {get: {parameters: [{$ref: 'https://example.com/p.yaml'}]}}",
    );
    assert_eq!((api.requests.len(), left_out(&api)), (1, vec!["DELETE /a", "GET /b"]));
}

#[test]
fn an_oversized_file_is_an_error() {
    let file = tempfile::NamedTempFile::new().unwrap();
    file.as_file().set_len(17 << 20).unwrap();
    assert!(read(file.path()).unwrap_err().to_string().contains("at most 16 MiB"));
}
