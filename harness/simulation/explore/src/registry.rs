//! The systems that a command can run, by name.

use crate::prepare::Subject;

/// A list of systems, in the order in which they were added.
#[derive(Clone, Default)]
pub struct Registry {
    subjects: Vec<Subject>,
}

impl Registry {
    /// An empty registry.
    #[must_use]
    pub fn new() -> Registry {
        Registry::default()
    }

    /// Adds a system.
    ///
    /// # Panics
    /// If a system of that name exists already.
    #[must_use]
    pub fn with(mut self, subject: impl Into<Subject>) -> Registry {
        let subject = subject.into();
        assert!(self.get(subject.name).is_none(), "two systems have the name `{}`", subject.name);
        self.subjects.push(subject);
        self
    }

    /// The system of this name.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<&Subject> {
        self.subjects().find(|subject| subject.name == name)
    }

    /// All systems.
    pub fn subjects(&self) -> impl Iterator<Item = &Subject> {
        self.subjects.iter()
    }

    /// The names of all systems.
    #[must_use]
    pub fn names(&self) -> Vec<&'static str> {
        self.subjects().map(|it| it.name).collect()
    }
}
