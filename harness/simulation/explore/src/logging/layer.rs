//! A layer that converts each log event to a line of text, including its spans.

use std::fmt::{self, Write};
use std::mem;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::trace::Logs;
use tracing::field::{Field, Visit};
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Subscriber};
use tracing_log::NormalizeEvent as _;
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;
use tracing_subscriber::registry::{LookupSpan, Scope};

const INFALLIBLE: &str = "writing to a string never fails";

/// Captured lines that have not been read yet.
#[derive(Debug, Default)]
pub struct Lines(Mutex<Vec<String>>);

/// A layer that captures log events. Use it with your own registry if you do not need [`Listener`](crate::logging::Listener).
#[derive(Clone, Debug)]
pub struct LogLayer {
    lines: Arc<Lines>,
}

/// The fields of a span.
struct Opened(String);

impl LogLayer {
    /// Creates a layer that appends its lines to `lines`.
    #[must_use]
    pub const fn new(lines: Arc<Lines>) -> LogLayer {
        LogLayer { lines }
    }
}

impl Logs for Lines {
    fn take(&self) -> Vec<String> {
        // After a panic the list is still consistent: the last line is complete or missing.
        mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl<S> Layer<S> for LogLayer
where
    S: Subscriber + for<'s> LookupSpan<'s>,
{
    fn on_new_span(&self, attributes: &Attributes<'_>, id: &Id, cx: Context<'_, S>) {
        let mut fields = Fields::default();
        attributes.record(&mut fields);
        if let Some(span) = cx.span(id) {
            span.extensions_mut().insert(Opened(fields.others));
        }
    }

    fn on_record(&self, id: &Id, record: &Record<'_>, cx: Context<'_, S>) {
        let mut fields = Fields::default();
        record.record(&mut fields);
        if let Some(span) = cx.span(id)
            && let Some(Opened(opened)) = span.extensions_mut().get_mut()
        {
            opened.push_str(&fields.others);
        }
    }

    fn on_event(&self, event: &Event<'_>, cx: Context<'_, S>) {
        let from_log = event.normalized_metadata();
        let metadata = from_log.as_ref().unwrap_or(event.metadata());
        let mut line = format!("{} {}:", metadata.level(), metadata.target());
        for span in cx.event_scope(event).into_iter().flat_map(Scope::from_root) {
            write!(line, " {}", span.name()).expect(INFALLIBLE);
            if let Some(Opened(fields)) = span.extensions().get()
                && !fields.is_empty()
            {
                write!(line, "{{{}}}", fields.trim_start()).expect(INFALLIBLE);
            }
            line.push(':');
        }
        let mut fields = Fields::default();
        event.record(&mut fields);
        if !fields.message.is_empty() {
            write!(line, " {}", fields.message).expect(INFALLIBLE);
        }
        line.push_str(&fields.others);
        self.lines.0.lock().unwrap_or_else(PoisonError::into_inner).push(line);
    }
}

/// The fields of an event as text. The message is separate; each other field starts with a space.
#[derive(Default)]
struct Fields {
    message: String,
    others: String,
}

impl Visit for Fields {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        match field.name() {
            "message" => write!(self.message, "{value:?}"),
            "log.target" | "log.module_path" | "log.file" | "log.line" => Ok(()),
            name => write!(self.others, " {name}={value:?}"),
        }
        .expect(INFALLIBLE);
    }
}
