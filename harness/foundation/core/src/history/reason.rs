//! Why an operation failed, or why its outcome is unknown.
//!
//! Reasons are for reports only. Checkers do not use them. A reason has the size of one pointer, because histories can have a
//! million operations and few of them have a reason.

use std::borrow::Cow;
use std::fmt;
use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

/// The reason as text. Create it from any string: `"timed out".into()`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub struct Reason(Option<Box<Cow<'static, str>>>);

impl Reason {
    /// The reason of an operation that has not completed. It needs no allocation.
    pub const STILL_OPEN: Reason = Reason(None);

    /// The text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        self.0.as_deref().map_or("still open when the history ended", AsRef::as_ref)
    }
}

impl From<&'static str> for Reason {
    fn from(text: &'static str) -> Reason {
        Reason(Some(Box::new(Cow::Borrowed(text))))
    }
}

impl From<String> for Reason {
    fn from(text: String) -> Reason {
        Reason(Some(Box::new(Cow::Owned(text))))
    }
}

impl From<Reason> for String {
    fn from(reason: Reason) -> String {
        reason.as_str().to_owned()
    }
}

impl PartialEq for Reason {
    fn eq(&self, other: &Reason) -> bool {
        self.as_str() == other.as_str()
    }
}

impl Eq for Reason {}

impl Hash for Reason {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_str().hash(state);
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_with_equal_text_are_equal_and_as_small_as_a_pointer() {
        let (borrowed, owned) = (Reason::from("no leader"), Reason::from("no leader".to_owned()));
        assert_eq!(borrowed, owned);
        assert_eq!(Reason::STILL_OPEN, Reason::from("still open when the history ended"));
        assert_eq!(format!("{borrowed} {owned:?}"), "no leader \"no leader\"");
        assert_eq!(size_of::<Reason>(), size_of::<usize>());
    }
}
