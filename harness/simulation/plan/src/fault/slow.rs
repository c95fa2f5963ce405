use super::prelude::*;

/// A slow node queues its inputs. An input is assumed to wait for this many others.
const QUEUED_STEPS: u64 = 100;

/// The node works slower: every step occupies it for longer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Slow {
    /// The nodes or clients.
    pub target: Target,
    /// How many times as long its own work takes.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub factor: u32,
    /// What every step takes in addition.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub step: Duration,
}

impl Definition for Slow {
    const NAME: &str = "slow";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the node works slower";
    const EXAMPLE: &str = r#"{ slow = { target = "one", factor = 5, step = "1ms" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const ON_CLIENTS: bool = true;
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::HoldsUp];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Slow {
            target: draw::any_node(draws),
            factor: log_uniform(draws, 1, 20) as u32,
            step: log_uniform_span(draws, Duration::from_micros(50), ms(5)),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.factor(self.factor, false);
        check.span("step", self.step);
        if self.factor == 1 && self.step.is_zero() {
            let what = "a factor of 1 without a step has no effect";
            check.no_effect("", what, "`factor` of at least 2, or `step`");
        }
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.factor = half_count(it.factor, 2), |it| it.step = half_span(it.step)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        late((self.step + added(stormglass_core::cost::MESSAGE, self.factor)) * QUEUED_STEPS)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Slow { target, factor, step } = self;
        write!(f, " {target}")?;
        if *factor > 1 {
            write!(f, ", work takes {factor} times as long")?;
        }
        if !step.is_zero() {
            write!(f, ", each step takes {step} more")?;
        }
        Ok(())
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
