//! Reads any type from a TOML value, and reports the path of an error.
//!
//! Every system compiles this for its settings and operations. The deserializer of `toml` offers every kind of value to every visitor,
//! which made it a quarter of a system's code. This one offers only the kind that the visitor asks for.

mod item;

use std::fmt::{self, Display};

use serde::de::value::StrDeserializer;
use serde::de::{
    self, DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected, MapAccess,
    SeqAccess, Unexpected, VariantAccess, Visitor,
};
use toml::Value;
use toml::de::DeValue;

use crate::parser_messages;
use crate::problem::Problem;
use item::{Item, Shown};

/// Reads `value`, which is at `path` in its file.
pub(crate) fn read_value<T: DeserializeOwned>(path: &str, value: &Value) -> Result<T, Problem> {
    T::deserialize(Reader(Item::Owned(value))).map_err(|error| error.into_problem(path))
}

/// Reads a file that has been parsed.
///
/// # Errors
/// The first value that cannot be read, with its path.
#[doc(hidden)]
pub fn read_parsed<T: DeserializeOwned>(file: &DeValue<'_>) -> Result<T, Problem> {
    T::deserialize(Reader(Item::Parsed(file))).map_err(|error| error.into_problem(""))
}

/// The path inside the value, and the message.
#[derive(Debug)]
struct Error(Box<(String, String)>);

impl Error {
    fn new(message: &dyn Display) -> Error {
        Error(Box::new((String::new(), message.to_string())))
    }

    fn in_key(mut self, key: &str) -> Error {
        self.0.0.insert_str(0, &format!(".{key}"));
        self
    }

    fn in_element(mut self, index: usize) -> Error {
        self.0.0.insert_str(0, &format!("[{index}]"));
        self
    }

    fn into_problem(self, path: &str) -> Problem {
        let (inside, message) = *self.0;
        parser_messages::problem(format!("{path}{inside}").trim_start_matches('.'), &message)
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.1)
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: Display>(message: T) -> Error {
        Error::new(&message)
    }
}

#[derive(Clone, Copy)]
struct Reader<'v>(Item<'v>);

impl<'v> Reader<'v> {
    fn wrong_type(self, expected: &dyn Expected) -> Error {
        let found = match self.0.shown() {
            Shown::Text(text) => Unexpected::Str(text),
            Shown::Signed(number) => Unexpected::Signed(number),
            Shown::Unsigned(number) => Unexpected::Unsigned(number),
            Shown::Float(number) => Unexpected::Float(number),
            Shown::Switch(switch) => Unexpected::Bool(switch),
            Shown::Date(_) => Unexpected::Other("date"),
            Shown::TooLarge => Unexpected::Other("a number beyond 64 bits"),
            Shown::Array(_) => Unexpected::Seq,
            Shown::Table => Unexpected::Map,
        };
        Error::invalid_type(found, expected)
    }

    fn entries(self, expected: &dyn Expected) -> Result<Entries<'v>, Error> {
        let all = self.0.entries().ok_or_else(|| self.wrong_type(expected))?;
        Ok(Entries { rest: all.into_iter(), current: None })
    }

    /// A variant is written as `"name"` or as `{ name = … }`.
    fn variant(self) -> Result<Variant<'v>, Error> {
        match (self.0.shown(), self.0.entries().as_deref()) {
            (Shown::Text(name), _) => Ok(Variant { name, content: None }),
            (_, Some(&[(name, content)])) => Ok(Variant { name, content: Some(content) }),
            (_, Some(all)) => {
                Err(Error::new(&format!("wanted exactly 1 element, found {} elements", all.len())))
            }
            (_, None) => Err(self.wrong_type(&"string or table")),
        }
    }
}

/// Defines methods of [`Deserializer`] that call another one.
macro_rules! forward {
    ($target:ident: $($method:ident($($ignored:ty),*))*) => {$(
        fn $method<V: Visitor<'v>>(self, $(_: $ignored,)* visitor: V) -> Result<V::Value, Error> {
            self.$target(visitor)
        }
    )*};
}

impl<'v> Deserializer<'v> for Reader<'v> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0.shown() {
            Shown::Text(text) => visitor.visit_str(text),
            Shown::Signed(_) | Shown::Unsigned(_) | Shown::TooLarge => self.deserialize_i64(visitor),
            Shown::Float(number) => visitor.visit_f64(number),
            Shown::Switch(switch) => visitor.visit_bool(switch),
            Shown::Date(date) => visitor.visit_str(&date.to_string()),
            Shown::Array(_) => self.deserialize_seq(visitor),
            Shown::Table => self.deserialize_map(visitor),
        }
    }

    fn deserialize_i64<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0.shown() {
            Shown::Signed(number) => visitor.visit_i64(number),
            Shown::Unsigned(number) => visitor.visit_u64(number),
            _ => Err(self.wrong_type(&visitor)),
        }
    }

    fn deserialize_seq<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        let Shown::Array(length) = self.0.shown() else { return Err(self.wrong_type(&visitor)) };
        let mut elements = Elements { all: self.0, read: 0 };
        let value = visitor.visit_seq(&mut elements)?;
        match elements.read == length {
            true => Ok(value),
            false => Err(Error::invalid_length(length, &"fewer elements")),
        }
    }

    fn deserialize_map<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        let entries = self.entries(&visitor)?;
        visitor.visit_map(entries)
    }

    fn deserialize_option<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V: Visitor<'v>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'v>>(self, _: &str, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        visitor.visit_enum(self.variant()?)
    }

    fn deserialize_ignored_any<V: Visitor<'v>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    forward!(deserialize_i64: deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i128());
    forward!(deserialize_i64: deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_u128());
    forward!(deserialize_seq: deserialize_tuple(usize) deserialize_tuple_struct(&str, usize));
    forward!(deserialize_map: deserialize_struct(&str, &[&str]));
    serde::forward_to_deserialize_any!(<V: Visitor<'v>> bool f32 f64 char str string bytes byte_buf unit unit_struct identifier);
}

struct Elements<'v> {
    all: Item<'v>,
    read: usize,
}

impl<'v> SeqAccess<'v> for Elements<'v> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'v>>(&mut self, seed: T) -> Result<Option<T::Value>, Error> {
        let Some(value) = self.all.element(self.read) else { return Ok(None) };
        self.read += 1;
        seed.deserialize(Reader(value)).map(Some).map_err(|error| error.in_element(self.read - 1))
    }
}

struct Entries<'v> {
    rest: std::vec::IntoIter<(&'v str, Item<'v>)>,
    current: Option<(&'v str, Item<'v>)>,
}

impl<'v> Entries<'v> {
    fn advance(&mut self) -> Option<&'v str> {
        self.current = self.rest.next();
        self.current.map(|(key, _)| key)
    }
}

impl<'v> MapAccess<'v> for Entries<'v> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'v>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        let Some(key) = self.advance() else { return Ok(None) };
        seed.deserialize(StrDeserializer::<Error>::new(key)).map(Some).map_err(|error| error.in_key(key))
    }

    #[inline(never)]
    fn next_value_seed<T: DeserializeSeed<'v>>(&mut self, seed: T) -> Result<T::Value, Error> {
        let (key, value) = self.current.expect("serde reads a key before its value");
        seed.deserialize(Reader(value)).map_err(|error| error.in_key(key))
    }
}

struct Variant<'v> {
    name: &'v str,
    content: Option<Item<'v>>,
}

impl<'v> Variant<'v> {
    fn content(&self) -> Result<Reader<'v>, Error> {
        let missing =
            || Error::invalid_type(Unexpected::Str(self.name), &&*format!("`{{ {} = … }}`", self.name));
        self.content.map(Reader).ok_or_else(missing)
    }
}

impl<'v> EnumAccess<'v> for Variant<'v> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<T: DeserializeSeed<'v>>(self, seed: T) -> Result<(T::Value, Self), Error> {
        Ok((seed.deserialize(StrDeserializer::<Error>::new(self.name))?, self))
    }
}

impl<'v> VariantAccess<'v> for Variant<'v> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        match self.content {
            None => Ok(()),
            Some(table) if table.entries().is_some_and(|all| all.is_empty()) => Ok(()),
            Some(other) => Err(Reader(other).wrong_type(&"no parameters").in_key(self.name)),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'v>>(self, seed: T) -> Result<T::Value, Error> {
        seed.deserialize(self.content()?).map_err(|error| error.in_key(self.name))
    }

    fn tuple_variant<V: Visitor<'v>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.content()?.deserialize_seq(visitor).map_err(|error| error.in_key(self.name))
    }

    fn struct_variant<V: Visitor<'v>>(self, _: &[&str], visitor: V) -> Result<V::Value, Error> {
        self.content()?.deserialize_map(visitor).map_err(|error| error.in_key(self.name))
    }
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Debug, PartialEq, Deserialize)]
    #[serde(rename_all = "kebab-case", deny_unknown_fields)]
    enum Shape {
        Unit,
        Share(f64),
        Pair(u8, bool),
        Nested { name: Option<String>, parts: Vec<Shape> },
    }

    #[test]
    fn values_are_read_as_toml_reads_them() {
        for text in [
            "'unit'",
            "{ unit = {} }",
            "{ share = 1 }",
            "{ pair = [7, true] }",
            "{ nested = { parts = ['unit', { share = 0.5 }] } }",
            "{ nested = { name = 'a', parts = [] } }",
        ] {
            let value: Value = text.parse().unwrap();
            assert_eq!(read_value::<Shape>("op", &value).unwrap(), value.try_into().unwrap(), "{text}");
        }
    }

    #[test]
    fn an_error_has_the_path_of_its_value() {
        for (text, path) in [
            ("7", "op"),
            ("'pair'", "op"),
            ("{ unit = {}, share = 1 }", "op"),
            ("{ unit = 1 }", "op.unit"),
            ("{ pair = [7, true, 1] }", "op.pair"),
            ("{ nested = { nmae = 'a' } }", "op.nested.nmae"),
            ("{ nested = { parts = ['unit', { pair = [256, true] }] } }", "op.nested.parts[1].pair[0]"),
        ] {
            assert_eq!(read_value::<Shape>("op", &text.parse().unwrap()).unwrap_err().path, path, "{text}");
        }
    }
}
