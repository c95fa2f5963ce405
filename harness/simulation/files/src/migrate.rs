//! Brings the files of earlier releases into today's form when they are loaded. No other module knows an earlier format.

#[cfg(feature = "scenarios")]
mod packed_scenario;

#[cfg(feature = "scenarios")]
pub use packed_scenario::packed;
#[cfg(feature = "scenarios")]
pub(crate) use packed_scenario::unpack;

use serde::Deserialize;
use toml::Spanned;

use crate::plan_file::FORMAT;

/// Plans of the formats 1 to 3 have today's keys, but were made on models that have since been corrected.
pub(crate) const fn is_of_older_model(format: i64) -> bool {
    format < 4
}

/// The text of a plan that has been tried on today's model. Only its format changes.
///
/// # Errors
/// If the text is not a plan.
pub fn in_present_format(plan: &str) -> Result<String, toml::de::Error> {
    #[derive(Deserialize)]
    struct Head {
        format: Spanned<i64>,
    }
    let mut text = plan.to_owned();
    text.replace_range(toml::from_str::<Head>(plan)?.format.span(), &FORMAT.to_string());
    Ok(text)
}
