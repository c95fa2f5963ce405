//! What files may contain. These types have every key, so the errors for unknown keys and the schema both follow from them.

mod scenario;

use std::borrow::Cow;
use std::marker::PhantomData;

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Deserialize;
use toml::Value;

use crate::parsing::present;
pub(crate) use scenario::Document;

/// A value that stays as it was written, because what it means depends on the system. It has the schema of `T`.
#[derive(Deserialize)]
#[serde(transparent, bound = "")]
struct Written<T> {
    value: Value,
    #[serde(skip)]
    schema: PhantomData<T>,
}

impl<T: JsonSchema> JsonSchema for Written<T> {
    fn inline_schema() -> bool {
        T::inline_schema()
    }

    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    fn schema_id() -> Cow<'static, str> {
        T::schema_id()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        T::json_schema(generator)
    }
}
