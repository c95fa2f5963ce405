//! Tests of the list as a whole, and what the other tests share.

mod bodies;
mod damaged;

use std::fs;

use super::{Api, find, read};
use crate::node::Result;

/// Reads the first of these files.
fn read_files(files: &[(&str, &str)]) -> Result<Api> {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        fs::write(folder.path().join(name), text).unwrap();
    }
    read(&folder.path().join(files[0].0))
}

fn api(text: &str) -> Api {
    read_files(&[("openapi.yaml", text)]).unwrap()
}

fn with_paths(paths: &str) -> Api {
    api(&format!("openapi: 3.1.0\npaths:\n{paths}"))
}

fn lines(api: &Api) -> Vec<String> {
    let then = |then: &Option<String>| then.as_ref().map_or(String::new(), |it| format!(", then {it}"));
    api.requests.iter().map(|it| format!("{}{}", it.request, then(&it.then))).collect()
}

fn left_out(api: &Api) -> Vec<&str> {
    api.left_out.iter().map(|(name, _)| &name[..]).collect()
}

#[test]
fn an_order_is_created_and_read_back() {
    let api = api(include_str!("tests/orders.yaml"));
    assert_eq!(
        lines(&api),
        ["POST /orders, then GET /orders/{/id}", "GET /health", "GET /orders", "GET /stock/tea"]
    );
    assert_eq!(api.requests[0].body, r#"{"quantity":1,"sku":"tea"}"#);
    assert_eq!(api.requests[0].headers["Content-Type"], "application/json");
    assert_eq!((api.port, api.left_out.len()), (Some(8080), 0));
}

#[test]
fn the_search_prefers_the_folder_itself_and_then_the_name_openapi() {
    let folder = tempfile::tempdir().unwrap();
    assert_eq!(find(folder.path()), None);
    for name in ["docs/openapi.yaml", "api/swagger.json", "swagger.yaml", "openapi.json", "openapi.yaml"] {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, "").unwrap();
        assert_eq!(find(folder.path()), Some(path));
    }
}

#[test]
fn the_first_server_gives_the_port_and_the_base_path() {
    for (server, port, line) in [
        ("url: 'http://[::1]:81/a b/'", Some(81), "GET /a%20b/x"),
        ("url: 'https://example.com'", None, "GET /x"),
        ("url: 'localhost:82/v1'", Some(82), "GET /v1/x"),
        ("url: /api/v3", None, "GET /api/v3/x"),
        ("url: 'http://h:{p}/{b}', variables: {p: {default: 83}, b: {default: v2}}", Some(83), "GET /v2/x"),
    ] {
        let api = api(&format!("openapi: 3.0.0\nservers: [{{{server}}}]\npaths: {{/x: {{get: {{}}}}}}"));
        assert_eq!((api.port, &lines(&api)[0][..]), (port, line));
    }
}

#[test]
fn a_follow_up_is_inferred_from_the_paths_and_the_response() {
    for (schema, then) in [
        ("{properties: {id: {}, thing_no: {}}}", Some("GET /things/{/thing_no}/")),
        ("{allOf: [{properties: {_id: {}}}]}", Some("GET /things/{/_id}/")),
        ("{}", Some("GET /things/{/id}/")),
        ("{properties: {ok: {}}}", None),
        ("{type: array}", None),
    ] {
        let post = format!("{{responses: {{201: {{content: {{'*/*': {{schema: {schema}}}}}}}}}}}");
        let api = with_paths(&format!("  /things/: {{post: {post}}}\n  /things/{{thingNo}}/: {{get: {{}}}}"));
        assert_eq!(api.requests[0].then.as_deref(), then);
        assert_eq!(api.left_out.is_empty(), then.is_some());
    }
}

#[test]
fn a_link_can_name_its_operation_by_reference() {
    let api = with_paths("
  /jobs:
    post:
      responses:
        202:
          links:
            cancel: {operationId: stopJob, parameters: {key: '$response.body#/key'}}
            state: {operationRef: '#/paths/~1state~1%7Bkey%7D/get', parameters: {path.key: '$response.body#/job/key'}}
  /end/{key}: {get: {operationId: stopJob}}
  /state/{key}: {get: {parameters: [{name: q, in: query, required: true}]}}");
    assert_eq!(lines(&api), ["POST /jobs, then GET /state/{/job/key}?q=text1"]);
}

#[test]
fn harmful_and_unreadable_operations_are_left_out() {
    let api = with_paths("
  /a: {delete: {}, get: {deprecated: true}, post: {operationId: resetDBCache}, put: {parameters: [{in: nowhere}]}}
  /log-out: {get: {}}
  /events: {get: {responses: {200: {content: {text/event-stream: {}}}}}}
  /files: {post: {requestBody: {content: {multipart/form-data: {}}}}}
  /b/{id}: {put: {parameters: [{name: id, in: path, schema: {type: integer}}]}}
  /c/{action}: {post: {parameters: [{name: action, in: path, schema: {enum: [restart]}}]}}
  /d: {get: {parameters: [{name: X-A, in: header, required: true, example: \"a\\r\\nb: c\"}]}}
  \"/e\\n\": {get: {}}
  /presets: {post: {}, get: {}}");
    assert_eq!(lines(&api), ["POST /presets", "GET /presets"]);
    assert_eq!(
        left_out(&api),
        [
            "DELETE /a",
            "GET /a",
            "POST /a",
            "PUT /a",
            "GET /log-out",
            "GET /events",
            "POST /files",
            "PUT /b/{id}",
            "POST /c/{action}",
            "GET /d",
            "GET /e",
        ]
    );
}

#[test]
fn required_parameters_are_filled_and_encoded() {
    let api = with_paths(
        "
  /users/{username}:
    parameters: [{name: username, in: path, examples: {z: {value: \"a/b\\n\"}, a: {value: second}}}]
    get:
      parameters:
        - {name: ids, in: query, required: true, schema: {type: array, example: [1, 2]}}
        - {name: f, in: query, required: true, style: deepObject, example: {k: 'é&'}}
        - {name: page, in: query, example: 1}
        - {name: Idempotency-Key, in: header, required: true}
        - {name: Host, in: header, required: true}
        - {name: lang, in: cookie, required: true, example: en}",
    );
    assert_eq!(lines(&api), ["GET /users/a%2Fb%0A?ids=1&ids=2&f%5Bk%5D=%C3%A9%26"]);
    assert_eq!(
        format!("{:?}", api.requests[0].headers),
        r#"{"Cookie": "lang=en", "Idempotency-Key": "{uuid}"}"#
    );
}

#[test]
fn a_full_list_keeps_the_post_with_a_follow_up() {
    let gets = String::from_iter((0..30).map(|index| format!("  /g{index}: {{get: {{}}}}\n")));
    let api = with_paths(&format!("{gets}  /z: {{post: {{}}}}\n  /z/{{id}}: {{get: {{}}}}"));
    assert_eq!(lines(&api)[..2], ["POST /z, then GET /z/{/id}", "GET /g0"]);
    assert_eq!((api.requests.len(), api.left_out.len()), (24, 7));
}

#[test]
fn swagger_is_converted() {
    let api = api("
swagger: '2.0'
host: localhost:5000
basePath: /v2
paths:
  /pets:
    post:
      parameters: [{name: body, in: body, schema: {$ref: '#/definitions/Pet'}}]
      responses: {200: {schema: {$ref: '#/definitions/Pet'}}}
    get: {parameters: [{name: tags, in: query, required: true, type: array, default: [a, b]}]}
    put: {parameters: [{name: email, in: formData, type: string}]}
  /pets/{name}: {get: {parameters: [{name: name, in: path, required: true, type: string}]}}
definitions: {Pet: {required: [name], properties: {name: {type: string}}}}");
    assert_eq!(
        lines(&api),
        ["POST /v2/pets, then GET /v2/pets/{/name}", "GET /v2/pets?tags=a,b", "PUT /v2/pets"]
    );
    assert_eq!(api.requests[0].body, r#"{"name":"text{n}"}"#);
    assert_eq!((api.port, &api.requests[2].body[..]), (Some(5000), "email=user{n}%40example.com"));
}

#[test]
fn references_lead_into_other_files() {
    let post = "post: {requestBody: {content: {application/json: {schema: {$ref: '#/Own'}}}}}";
    let other = format!("A: {{{post}}}\nOwn: {{$ref: 'openapi.yaml#/x-seven'}}");
    let main = "openapi: 3.0.0\npaths: {/a: {$ref: './other.yaml#/A'}}\nx-seven: {example: 7}";
    assert_eq!(read_files(&[("openapi.yaml", main), ("other.yaml", &other)]).unwrap().requests[0].body, "7");
}

#[test]
fn json_can_have_tabs_and_all_escapes() {
    let content = r#"{"application\/json":{"example":"\ud83d\ude00\u00e9\b\f\n\"\\"}}"#;
    let paths = format!("{{\n\t\t\"/a\":{{\"post\":{{\"requestBody\":{{\"content\":{content}}}}}}}\n\t}}");
    let api = api(&format!("\u{feff}{{\r\n\t\"openapi\":\t\"3.0.0\",\n\t\"paths\": {paths}\n}}"));
    assert_eq!(api.requests[0].body, r#""😀é\b\f\n\"\\""#);
}
