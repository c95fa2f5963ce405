//! Lays out the map of a stack: callers are to the left of those that they call.

use stormglass_explore::resilience::{Edge, USERS};

use super::Surveyed;

const BOX: (usize, usize) = (132, 34);
const STEP: (usize, usize) = (196, 64);
const MARGIN: usize = 8;
const LONGEST_NAME: usize = 16;

pub(super) struct Map<'r> {
    pub(super) size: (usize, usize),
    pub(super) boxes: Vec<Service<'r>>,
    /// The path of each arrow, and what it stands for.
    pub(super) arrows: Vec<(String, String)>,
}

pub(super) struct Service<'r> {
    pub(super) name: &'r str,
    pub(super) label: String,
    pub(super) class: &'static str,
    pub(super) at: (usize, usize),
}

impl<'r> Map<'r> {
    pub(super) fn of(surveyed: &Surveyed<'r>) -> Map<'r> {
        let (resilience, rows) = (surveyed.resilience, surveyed.rows());
        let ends = resilience.edges.iter().flat_map(|it| [&it.from[..], &it.to]);
        let mut names: Vec<&str> = Vec::new();
        for name in ends.chain(resilience.services.iter().map(|(name, _)| &name[..])) {
            names.extend((!names.contains(&name)).then_some(name));
        }
        let columns = columns(&names, &resilience.edges);
        let height = |column: usize| columns.iter().filter(|&&it| it == column).count();
        let tallest = columns.iter().map(|&it| height(it)).max().unwrap_or(1);
        let service = |(index, &name): (usize, &&'r str)| {
            let (column, containers) =
                (columns[index], resilience.services.iter().find(|it| it.0 == name).map(|it| it.1));
            let above = columns[..index].iter().filter(|&&it| it == column).count();
            let mut label =
                String::from_iter(if name == USERS { "users" } else { name }.chars().take(LONGEST_NAME));
            label.extend(containers.filter(|&it| it > 1).map(|it| format!(" ×{it}")));
            let is_single = rows.iter().any(|row| row.service == name && !row.unavailable().is_empty());
            let class = if is_single {
                "single"
            } else if containers.is_none() {
                "outside"
            } else {
                ""
            };
            Service {
                name,
                label,
                class,
                at: (MARGIN + column * STEP.0, MARGIN + (2 * above + tallest - height(column)) * STEP.1 / 2),
            }
        };
        let boxes = Vec::from_iter(names.iter().enumerate().map(service));
        let arrow = |edge: &Edge| {
            let [from, to] = [&edge.from, &edge.to]
                .map(|name| boxes.iter().find(|it| it.name == name).map_or((0, 0), |it| it.at));
            let (start, end) = ((from.0 + BOX.0, from.1 + BOX.1 / 2), (to.0, to.1 + BOX.1 / 2));
            // An arrow that passes other columns, or leads back, bends around the boxes.
            let bend = if to.0 == from.0 + STEP.0 { 0 } else { STEP.1 * 5 / 8 };
            let path = format!(
                "M{} {}C{} {} {} {} {} {}",
                start.0,
                start.1,
                start.0 + 48,
                start.1 + bend,
                end.0.saturating_sub(48),
                end.1 + bend,
                end.0,
                end.1
            );
            (path, format!("{} → {}:{}  {}", edge.from, edge.to, edge.port, edge.requests.join(", ")))
        };
        let arrows = resilience.edges.iter().map(arrow).collect();
        let width = columns.iter().max().unwrap_or(&0) * STEP.0 + BOX.0 + 2 * MARGIN + 24;
        Map { size: (width, tallest * STEP.1 + MARGIN), boxes, arrows }
    }
}

/// The length of the longest way to each service. A call that closes a circle does not count.
fn columns(names: &[&str], edges: &[Edge]) -> Vec<usize> {
    let index = |name: &str| names.iter().position(|it| *it == name).unwrap_or_default();
    let mut kept: Vec<(usize, usize)> = Vec::new();
    for (from, to) in edges.iter().map(|it| (index(&it.from), index(&it.to))) {
        let mut reached = vec![to];
        while let Some(&(_, next)) =
            kept.iter().find(|(own, next)| reached.contains(own) && !reached.contains(next))
        {
            reached.push(next);
        }
        kept.extend((!reached.contains(&from)).then_some((from, to)));
    }
    let mut columns = vec![0; names.len()];
    let spread = |columns: &mut [usize]| {
        while let Some(&(from, to)) = kept.iter().find(|&&(from, to)| columns[to] <= columns[from]) {
            columns[to] = columns[from] + 1;
        }
    };
    spread(&mut columns);
    // A worker stands next to its databases, so that its arrows cross no other service.
    for own in (0..names.len()).filter(|&own| names[own] != USERS && kept.iter().all(|&(_, to)| to != own)) {
        let callees = Vec::from_iter(kept.iter().filter(|&&(from, _)| from == own).map(|&(_, to)| to));
        if callees.iter().all(|&callee| kept.iter().all(|&(from, _)| from != callee)) {
            columns[own] = callees.iter().map(|&to| columns[to] - 1).max().unwrap_or_default();
        }
    }
    spread(&mut columns);
    columns
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_circle_of_calls_has_an_order() {
        let edge = |(from, to): (&str, &str)| Edge {
            from: from.into(),
            to: to.into(),
            port: 1,
            calls: 1,
            requests: Vec::new(),
        };
        let edges = [("a", "b"), ("b", "c"), ("c", "a"), ("a", "c"), ("b", "b")].map(edge);
        assert_eq!(columns(&["a", "b", "c", "d"], &edges), [0, 1, 2, 0]);
    }
}
