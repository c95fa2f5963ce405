//! Says which differences of a comparison are larger than the noise.

use super::{Compared, Comparison};

impl Comparison {
    /// A sentence for each group of figures that rank the variants alike, and then one about those that rank nothing.
    pub(super) fn conclusion(&self) -> Vec<String> {
        let mut groups: Vec<(Option<String>, Vec<&str>)> = Vec::new();
        for figure in self.figures().iter().filter(|it| it.values.len() > 1 && !self.is_flat(it)) {
            let ranking = figure.ranking();
            match groups.iter_mut().find(|(own, _)| *own == ranking) {
                Some((_, names)) => names.push(figure.name),
                None => groups.push((ranking, vec![figure.name])),
            }
        }
        groups.sort_by_key(|(ranking, _)| ranking.is_none());
        let sentence = |(ranking, names): (Option<String>, Vec<&str>)| match ranking {
            Some(ranking) => format!("{}: {ranking}", names.join(", ")),
            None => {
                format!("{}: the differences are within the noise; more seeds narrow it", names.join(", "))
            }
        };
        groups.into_iter().map(sentence).collect()
    }
}

impl Compared<'_> {
    /// The variants at both ends, if the intervals of the lowest and the highest do not overlap. Others share an end that they overlap.
    fn ranking(&self) -> Option<String> {
        let mut all = Vec::new();
        for (variant, value) in &self.values {
            all.push((&variant.label[..], value.mean(), value.interval()?));
        }
        let [low, high] = self.extremes().map(|mean| all.iter().find(|it| it.1.total_cmp(&mean).is_eq()));
        let ((.., [_, top]), (.., [bottom, _])) = (low?, high?);
        let labels = |is_lowest: bool| {
            let own =
                all.iter().filter(|(.., [from, to])| (from <= top, to >= bottom) == (is_lowest, !is_lowest));
            Vec::from_iter(own.map(|it| format!("\"{}\"", it.0))).join(" and ")
        };
        (top < bottom).then(|| format!("lowest with {}; highest with {}", labels(true), labels(false)))
    }
}
