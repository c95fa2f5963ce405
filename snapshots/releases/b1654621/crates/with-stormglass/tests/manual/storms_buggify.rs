// From docs/concepts/storms.md.

use stormglass::prelude::*;

fn batch_size<S: System>(cx: &mut Context<'_, S>) -> usize {
    if cx.buggify("small-batch") { 1 } else { 512 }
}
