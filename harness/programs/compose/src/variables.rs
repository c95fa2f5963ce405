//! Puts the values of variables into nodes, which remember what was written.

use std::rc::Rc;

use stormglass_files::internal::variables::expansion::{Expansion, Variables};
use stormglass_files::internal::variables::{Form, Reference, Sources};

use crate::node::{Interpolated, Node, Result, Value};

/// The variables that a file sees, and where they come from.
#[derive(Clone)]
pub(crate) struct Scope {
    pub(crate) values: Variables,
    pub(crate) sources: Sources,
}

/// Changes all values below a node. Keys stay as they are.
pub(crate) fn expand(node: &mut Node, expansion: &mut Expansion<'_>, sources: &Sources) -> Result<()> {
    match &mut node.value {
        Value::Text(text) | Value::Plain(text) if text.contains('$') => {
            let written = text.clone();
            let text = expansion.text(&written, 0).map_err(|why| node.error(why))?;
            node.origin = Some(Rc::new(Interpolated { written, len: text.len(), sources: sources.clone() }));
            node.value = Value::Text(text);
            Ok(())
        }
        Value::List(items) => items.iter_mut().try_for_each(|item| expand(item, expansion, sources)),
        Value::Map(entries) => {
            entries.iter_mut().try_for_each(|(_, value)| expand(value, expansion, sources))
        }
        _ => Ok(()),
    }
}

/// The setting that a text becomes. If it had variables, this is a reference with its value.
pub(crate) fn setting(node: &Node, form: Form) -> Result<toml::Value> {
    let value = form.apply(node.text()?);
    let value = value.ok_or_else(|| node.error("a quote or a parenthesis of this command is not closed"))?;
    let Some(origin) = &node.origin else { return Ok(value) };
    let reference = Reference {
        interpolate: origin.written.clone(),
        from: origin.sources.clone(),
        form,
        assignment: node.name().len() < origin.len,
        value: Some(value),
        ..Reference::default()
    };
    Ok(reference.into())
}

/// The same for a key of a mapping that takes no placeholders.
pub(crate) fn verbatim(mapping: &Node, key: &str) -> Result<Option<toml::Value>> {
    mapping.get(key).map(|node| setting(node, Form::Verbatim)).transpose()
}
