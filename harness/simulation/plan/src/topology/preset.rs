//! Published latencies between regions of cloud providers.
//!
//! The values are from Zhiguang Wang, *Latency Between AWS Global Regions*, and from Microsoft, *Azure network round-trip latency statistics*
//! ([CC BY 4.0](https://creativecommons.org/licenses/by/4.0/)). `docs/reference/systems/deployment.md` says how old they are, and how to replace them.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;

/// Published latencies between the regions of a cloud provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Preset {
    /// Ten regions of Amazon Web Services in 2016: mean round trips from Zhiguang Wang's "Latency Between AWS Global Regions"
    /// (May 2016), halved to one way. Today's routes can be much faster. The article grants no licence; only its measured values are used.
    Aws,
    /// Eight regions of Microsoft Azure: median round trips (P50) of the 30 days that ended on 19 June 2024, as published
    /// by Microsoft in *Azure network round-trip latency statistics*, halved to one way. The published values of the two directions differ
    /// by up to 3 ms. This table has the value from the region that is earlier in the list.
    /// Microsoft publishes the document under CC BY 4.0.
    Azure,
}

/// The regions of [`Preset::Aws`].
const AWS: [&str; 10] = [
    "us-east-1",
    "us-west-1",
    "us-west-2",
    "eu-west-1",
    "eu-central-1",
    "ap-northeast-1",
    "ap-northeast-2",
    "ap-southeast-1",
    "ap-southeast-2",
    "sa-east-1",
];

/// Mean round trips in hundredths of a millisecond: rows and columns in the order of [`AWS`], only the upper half.
const AWS_ROUND_TRIPS: [&[u32]; 9] = [
    &[7274, 8698, 8055, 8866, 14530, 17840, 21670, 23000, 11950],
    &[1946, 15320, 16660, 10250, 13150, 17400, 15750, 19270],
    &[13700, 15950, 8910, 11830, 16140, 16220, 18270],
    &[1956, 21240, 24240, 23900, 30960, 19130],
    &[23650, 26620, 32590, 32350, 19490],
    &[3144, 7379, 10390, 25680],
    &[7187, 13400, 28630],
    &[17530, 32810],
    &[32250],
];

/// The regions of [`Preset::Azure`].
const AZURE: [&str; 8] = [
    "eastus",
    "centralus",
    "westus2",
    "westeurope",
    "francecentral",
    "germanywestcentral",
    "japaneast",
    "australiaeast",
];

/// Median round trips in hundredths of a millisecond: rows and columns in the order of [`AZURE`], only the upper half.
const AZURE_ROUND_TRIPS: [&[u32]; 7] = [
    &[3100, 6600, 8900, 8700, 9600, 16900, 20100],
    &[3900, 11800, 11600, 12600, 13700, 17400],
    &[15400, 15100, 16000, 10000, 16200],
    &[1100, 1200, 25000, 28600],
    &[1300, 25100, 29400],
    &[25000, 29600],
    &[10400],
];

impl Preset {
    /// The regions of the provider.
    #[must_use]
    pub const fn names(self) -> &'static [&'static str] {
        match self {
            Preset::Aws => &AWS,
            Preset::Azure => &AZURE,
        }
    }

    /// The latency between two different regions, one way; `None` if a region is unknown.
    #[must_use]
    pub fn one_way(self, from: &str, to: &str) -> Option<Duration> {
        let index = |name: &str| self.names().iter().position(|known| *known == name);
        let (from, to) = (index(from)?, index(to)?);
        let (low, high) = (from.min(to), from.max(to));
        let round_trips: &[&[u32]] = match self {
            Preset::Aws => &AWS_ROUND_TRIPS,
            Preset::Azure => &AZURE_ROUND_TRIPS,
        };
        let round_trip = round_trips.get(low)?.get(high.checked_sub(low + 1)?)?;
        Some(Duration::from_micros(u64::from(*round_trip) * 10 / 2))
    }
}

impl fmt::Display for Preset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Preset::Aws => "aws",
            Preset::Azure => "azure",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latency_of_every_pair_of_regions_is_half_a_round_trip() {
        for preset in [Preset::Aws, Preset::Azure] {
            for from in preset.names() {
                for to in preset.names() {
                    let there = preset.one_way(from, to);
                    assert_eq!(there, preset.one_way(to, from));
                    assert_eq!(there.is_some(), from != to, "{from} to {to}");
                }
            }
        }
        let micros = Duration::from_micros;
        assert_eq!(Preset::Azure.one_way("eastus", "westeurope"), Some(micros(44_500)));
        assert_eq!(Preset::Azure.one_way("australiaeast", "japaneast"), Some(micros(52_000)));
        assert_eq!(Preset::Aws.one_way("eu-west-1", "us-east-1"), Some(Duration::from_micros(40_275)));
        assert_eq!(Preset::Aws.one_way("sa-east-1", "ap-southeast-2"), Some(Duration::from_micros(161_250)));
        assert_eq!(Preset::Aws.one_way("eu-west-1", "moon-1"), None);
    }
}
