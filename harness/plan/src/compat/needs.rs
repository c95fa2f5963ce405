//! Carries what a failure needs through the closed `Report`, as figures.

use stormglass_core::figure::{Figure, Key};

use crate::internal::{BeyondPromise, Diagnosis};

impl Diagnosis {
    /// Adds it to the figures of its run, in the place of an earlier one.
    pub fn add_to(&self, figures: &mut Vec<Figure>) {
        figures.retain(|figure| figure.key() != Key::Diagnosis);
        let json = serde_json::to_string(self).expect("it has no maps");
        figures.push(Figure::keyed(Key::Diagnosis, 0.0).about(json));
    }

    /// The diagnosis of the run with these figures, if one was made.
    #[must_use]
    pub fn of(figures: &[Figure]) -> Option<Diagnosis> {
        let name = Key::Diagnosis.name();
        serde_json::from_str(&figures.iter().rfind(|figure| figure.name == name)?.about).ok()
    }
}

impl BeyondPromise {
    /// Its figure. A sweep counts the failures of the same `kind` together.
    pub fn to_figure(&self, kind: &str) -> Figure {
        Figure::keyed(Key::BeyondPromise(kind), 1.0)
            .about(serde_json::to_string(self).expect("it has no maps"))
    }

    /// The failure that this figure carries, if any.
    #[must_use]
    pub fn of(figure: &Figure) -> Option<BeyondPromise> {
        let is_one = !figure.about.is_empty() && matches!(figure.key(), Key::BeyondPromise(_));
        is_one.then(|| serde_json::from_str(&figure.about).ok())?
    }
}
