//! Tests of the values in bodies.

use super::{Api, api};

/// A file with one POST. Its body has the schema `#/s/body`, and `schemas` are the entries of `s`.
fn posting(media_type: &str, schemas: &str) -> Api {
    let body = format!("{{content: {{{media_type}: {{schema: {{$ref: '#/s/body'}}}}}}}}");
    api(&format!("openapi: 3.1.0\npaths: {{/a: {{post: {{requestBody: {body}}}}}}}\ns: {{{schemas}}}"))
}

#[track_caller]
fn check(schema: &str, expected: &str) {
    assert_eq!(posting("application/json", &format!("body: {schema}")).requests[0].body, expected);
}

#[test]
fn values_from_the_file_are_preferred() {
    check("{example: 1, examples: [2], default: 3}", "1");
    check("{examples: [2], default: 3}", "2");
    check("{default: b, enum: [a, b]}", r#""b""#);
    check("{const: 4}", "4");
    check("{example: c, enum: [null, a]}", r#""a""#);
}

#[test]
fn examples_get_the_type_of_their_schema() {
    check("{type: string, example: 12345}", r#""12345""#);
    check("{type: integer, example: '5'}", "5");
    check("{type: integer, example: 5.0}", "5");
    check("{type: integer, example: many}", "1");
}

#[test]
fn numbers_are_within_their_bounds() {
    check("{type: integer, exclusiveMinimum: 3}", "4");
    check("{minItems: 2.0, items: {type: integer, minimum: '5'}}", "[5,5]");
    check("{type: integer, maximum: 0, exclusiveMaximum: true}", "-1");
    check("{type: number, exclusiveMinimum: 0, exclusiveMaximum: 1}", "0.5");
    check("{allOf: [{type: integer, minimum: 7}, {multipleOf: 5}]}", "10");
}

#[test]
fn strings_have_a_placeholder_if_it_fits() {
    check("{type: string, format: uuid}", r#""{uuid}""#);
    check("{type: string, maxLength: 8}", r#""te{n}""#);
    check("{type: string, minLength: 7}", r#""textxx{n}""#);
    check("{type: string, minLength: 6, maxLength: 8}", r#""textxx""#);
    check("{properties: {userName: {example: alice, maxLength: 9}}}", r#"{"userName":"ali{n}"}"#);
    check("{example: {email: a@b.org, city: Oslo}}", r#"{"city":"Oslo","email":"a{n}@b.org"}"#);
}

#[test]
fn objects_have_their_required_properties_or_else_all_writable_ones() {
    let properties = "properties: {id: {readOnly: true}, a: {type: boolean}, b: {type: ['null', integer]}}";
    check(&format!("{{required: [id, a], {properties}}}"), r#"{"a":true}"#);
    check(&format!("{{required: [id], {properties}}}"), r#"{"a":true,"b":1}"#);
    check(&format!("{{required: [a], example: {{id: 1, b: 2}}, {properties}}}"), r#"{"a":true,"b":2}"#);
}

#[test]
fn arrays_follow_their_keywords() {
    check("{minItems: 2, uniqueItems: true, items: {type: integer}}", "[1,2]");
    check("{prefixItems: [{type: boolean}, {const: a}]}", r#"[true,"a"]"#);
    check("{type: array, maxItems: 0}", "[]");
}

#[test]
fn the_first_usable_alternative_is_chosen() {
    check("{anyOf: [{type: 'null'}, {type: string, format: binary}, {type: integer}]}", "1");
    let pet = "Pet: {required: [kind], discriminator: {propertyName: kind, mapping: {cat: '#/s/Cat'}}}";
    let schemas =
        format!("body: {{oneOf: [{{$ref: '#/s/Cat'}}]}}, Cat: {{allOf: [{{$ref: '#/s/Pet'}}]}}, {pet}");
    assert_eq!(posting("application/json", &schemas).requests[0].body, r#"{"kind":"cat"}"#);
}

#[test]
fn a_cycle_ends_with_an_empty_array_or_null() {
    let properties = "kids: {items: {$ref: '#/s/body'}}, up: {anyOf: [{$ref: '#/s/body'}, {type: 'null'}]}";
    check(&format!("{{required: [kids, up], properties: {{{properties}}}}}"), r#"{"kids":[],"up":null}"#);
}

#[test]
fn a_form_is_encoded_but_keeps_its_placeholders() {
    let api =
        posting("application/x-www-form-urlencoded", "body: {properties: {a: {example: 'x {y}'}, b: {}}}");
    assert_eq!(api.requests[0].body, "a=x%20%7By%7D&b=text{n}");
}

#[test]
fn endless_and_huge_bodies_are_left_out() {
    let level = |index| {
        let next = format!("{{$ref: '#/s/{}'}}", index + 1);
        format!("{index}: {{required: [a, b], properties: {{a: {next}, b: {next}}}}}, ")
    };
    for schemas in [
        &format!("body: {{$ref: '#/s/0'}}, {}20: {{}}", String::from_iter((0..20).map(level))),
        "body: {required: [a], properties: {a: {$ref: '#/s/body'}}}",
        "body: {type: array, minItems: 1000000000000}",
        "body: {type: string, minLength: 1000000000000}",
        "body: {minItems: 200, items: {minItems: 200, items: {minItems: 200, items: {}}}}",
    ] {
        assert_eq!(posting("application/json", schemas).left_out.len(), 1, "{schemas}");
    }
}
