//! The neighbors that the message `topology` suggests to each node.

use stormglass_files::programs::Neighbors;

/// The positions of the neighbors of one of `count` nodes.
pub(super) fn neighbors(shape: Neighbors, node: usize, count: usize) -> Vec<usize> {
    let tree = |children: usize| {
        let parent = node.checked_sub(1).map(|before| before / children);
        parent.into_iter().chain((1..=children).map(|child| node * children + child)).collect()
    };
    let mut all: Vec<usize> = match shape {
        Neighbors::Line => tree(1),
        Neighbors::Tree2 => tree(2),
        Neighbors::Tree3 => tree(3),
        Neighbors::Tree4 => tree(4),
        Neighbors::Grid => {
            let side = (count - 1).isqrt() + 1;
            let (right, left) =
                ((node % side + 1 < side).then(|| node + 1), (!node.is_multiple_of(side)).then(|| node - 1));
            [Some(node + side), node.checked_sub(side), right, left].into_iter().flatten().collect()
        }
        _ => (0..count).filter(|&other| other != node).collect(),
    };
    all.retain(|&other| other < count);
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_shape_connects_five_nodes() {
        let shape = |shape| format!("{:?}", [0, 1, 2, 3, 4].map(|node| neighbors(shape, node, 5)));
        assert_eq!(shape(Neighbors::Grid), "[[3, 1], [4, 2, 0], [1], [0, 4], [1, 3]]");
        assert_eq!(shape(Neighbors::Line), "[[1], [0, 2], [1, 3], [2, 4], [3]]");
        assert_eq!(shape(Neighbors::Tree3), "[[1, 2, 3], [0, 4], [0], [0], [1]]");
        assert_eq!(neighbors(Neighbors::Total, 1, 3), [0, 2]);
        assert_eq!(neighbors(Neighbors::Grid, 0, 1), [0; 0]);
    }
}
