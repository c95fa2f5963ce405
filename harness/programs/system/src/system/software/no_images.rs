//! Takes the place of `images` in a build without that feature.

use std::sync::Arc;

use stormglass_plan::problem::Problem;

use super::image::Image;

pub(crate) fn find(written: &str, path: &str) -> Result<Arc<Image>, Problem> {
    Err(Problem::new(path, format!("this build cannot run images, such as `{written}`"))
        .help("use `packages`, or turn on the feature `images` of the crate `stormglass-programs`"))
}
