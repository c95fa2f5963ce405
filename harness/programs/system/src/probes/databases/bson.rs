//! The part of BSON that the probe of MongoDB needs.

use serde_json::{Map, Value};

use super::connection::{Reader, Result, malformed};

const MAX_DEPTH: usize = 32;

/// The value of a field in a command.
#[derive(Clone, Copy)]
pub(super) enum Field<'a> {
    String(&'a str),
    Document(&'a [(&'a str, Field<'a>)]),
    /// An array with one element.
    Array(&'a Field<'a>),
    Binary(&'a [u8]),
    Bool(bool),
    Int32(i32),
    Int64(i64),
}

/// Encodes a document.
pub(super) fn encode(fields: &[(&str, Field<'_>)]) -> Vec<u8> {
    let prefix = |len: usize| (len as u32).to_le_bytes();
    let mut body = Vec::new();
    for &(name, field) in fields {
        let (tag, value) = match field {
            Field::String(text) => (2, [&prefix(text.len() + 1), text.as_bytes(), &[0]].concat()),
            Field::Document(fields) => (3, encode(fields)),
            Field::Array(element) => (4, encode(&[("0", *element)])),
            Field::Binary(bytes) => (5, [&prefix(bytes.len())[..], &[0], bytes].concat()),
            Field::Bool(value) => (8, vec![value.into()]),
            Field::Int32(value) => (16, value.to_le_bytes().into()),
            Field::Int64(value) => (18, value.to_le_bytes().into()),
        };
        body.extend([&[tag], name.as_bytes(), &[0], &value].concat());
    }
    [&prefix(body.len() + 5)[..], &body, &[0]].concat()
}

/// Decodes a document. Binary data becomes a string, and times, ids and decimals become `null`.
pub(super) fn decode(reader: &mut Reader<'_>) -> Result<Value> {
    value(reader, 3, 0)
}

fn value(reader: &mut Reader<'_>, tag: u8, depth: usize) -> Result<Value> {
    Ok(match tag {
        1 => f64::from_le_bytes(reader.array()?).into(),
        2 => {
            let len = length(reader)?;
            String::from_utf8_lossy(Reader(reader.take(len)?).c_string()?).into()
        }
        3 | 4 if depth < MAX_DEPTH => {
            let len = length(reader)?.saturating_sub(4);
            let mut content = Reader(reader.take(len)?);
            let (mut fields, mut elements) = (Map::new(), Vec::new());
            while let inner @ 1.. = content.byte()? {
                let name = String::from_utf8_lossy(content.c_string()?);
                let value = value(&mut content, inner, depth + 1)?;
                if tag == 3 {
                    fields.insert(name.into(), value);
                } else {
                    elements.push(value);
                }
            }
            if !content.0.is_empty() {
                return Err(malformed("BSON document"));
            }
            if tag == 3 { Value::Object(fields) } else { Value::Array(elements) }
        }
        5 => {
            let (len, _subtype) = (length(reader)?, reader.byte()?);
            String::from_utf8_lossy(reader.take(len)?).into()
        }
        7 => reader.take(12).map(|_| Value::Null)?,
        8 => (reader.byte()? != 0).into(),
        9 | 17 => reader.take(8).map(|_| Value::Null)?,
        10 | 127 | 255 => Value::Null,
        16 => i32::from_le_bytes(reader.array()?).into(),
        18 => i64::from_le_bytes(reader.array()?).into(),
        19 => reader.take(16).map(|_| Value::Null)?,
        _ => return Err(malformed("BSON value")),
    })
}

fn length(reader: &mut Reader<'_>) -> Result<usize> {
    Ok(u32::from_le_bytes(reader.array()?) as usize)
}
