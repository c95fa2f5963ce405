//! Bounds the number of warnings that quote programs, because each run of a sweep can bring new ones.

const MOST_SIMILAR: usize = 3;

/// Of the warnings that differ only after their first semicolon, keeps a few and counts the others. The texts must be sorted.
pub(crate) fn bounded<'t>(texts: impl Iterator<Item = &'t str>) -> Vec<String> {
    let head = |text: &'t str| text.split_once("; ").map_or(text, |(head, _)| head);
    let mut shown = Vec::new();
    for similar in Vec::from_iter(texts).chunk_by(|one, other| head(one) == head(other)) {
        shown.extend(similar.iter().take(MOST_SIMILAR).map(|&text| text.to_owned()));
        if similar.len() > MOST_SIMILAR {
            shown.push(format!("{}; {} more of this kind", head(similar[0]), similar.len() - MOST_SIMILAR));
        }
    }
    shown
}
