//! The variants of a comparison: each scenario with each combination of values.

use stormglass_core::figure::Unit;
use stormglass_files::Override;
use stormglass_report::comparison::Parameter;

use super::values;
use crate::app::App;
use crate::exit::UsageError;
use crate::library::Loaded;

/// More combinations are a typing error.
const MAX_COMBINATIONS: usize = 10_000;

/// The values of each key. A key of `--set` has one.
pub(super) struct Grid(Vec<Vec<Override>>);

/// The scenarios that run, with their labels.
pub(super) struct Variants {
    pub(super) labels: Vec<String>,
    pub(super) scenarios: Vec<Loaded>,
    /// The key over which the page draws curves.
    pub(super) parameter: Option<Parameter>,
}

impl Grid {
    pub(super) fn new(set: &[Override], vary: &[Override]) -> Result<Grid, UsageError> {
        if set.iter().chain(vary).any(|one| ["seeds", "first-seed"].contains(&&one.key[..])) {
            return Err(UsageError::new("all variants run the same seeds; choose them with --seeds"));
        }
        let mut keys: Vec<Vec<Override>> = set.iter().map(|one| vec![one.clone()]).collect();
        let mut combinations = 1;
        for varied in vary {
            let values = values::of(varied)?;
            combinations *= values.len();
            if combinations > MAX_COMBINATIONS {
                return Err(UsageError::new(format!(
                    "`--vary` gives more than {MAX_COMBINATIONS} combinations; use fewer values"
                )));
            }
            let repeats_value = (1..values.len()).any(|index| values[..index].contains(&values[index]));
            if repeats_value || keys.iter().any(|earlier| earlier[0].key == varied.key) {
                return Err(UsageError::new(format!(
                    "`--vary {varied}` repeats a key or a value; name each once"
                )));
            }
            keys.push(values);
        }
        Ok(Grid(keys))
    }

    /// The end of a title: `, with cluster.nodes=5, by params.ttl`.
    pub(super) fn describe(&self) -> String {
        let keys = self.0.iter().map(|values| match &values[..] {
            [only] => format!(", with {only}"),
            _ => format!(", by {}", values[0].key),
        });
        keys.collect()
    }

    /// The variants of the scenarios with these names or paths.
    pub(super) fn variants(&self, names: &[String], app: &App) -> Result<Variants, UsageError> {
        let (combinations, axis) = (self.combinations(), self.axis());
        if names.len() * combinations.len() < 2 {
            let help =
                "name a second scenario, or give a key several values: --vary KEY=A,B or --vary KEY=A..B";
            return Err(UsageError::new(format!("there is nothing to compare `{}` with; {help}", names[0])));
        }
        let all =
            names.iter().map(|name| app.library.load(name, &app.registry)).collect::<Result<Vec<_>, _>>()?;
        let mut parameter = axis.map(|(key, unit)| Parameter::new(&self.0[key][0].key, unit));
        let (mut labels, mut scenarios) = (Vec::new(), Vec::new());
        for (loaded, name) in all.iter().zip(short_names(&all, names)) {
            for values in &combinations {
                let label_without = |left_out: Option<usize>| {
                    let varied =
                        (0..values.len()).filter(|&key| self.0[key].len() > 1 && Some(key) != left_out);
                    let name = (names.len() > 1).then_some(name);
                    name.into_iter()
                        .chain(varied.map(|key| &values[key].value[..]))
                        .collect::<Vec<_>>()
                        .join(", ")
                };
                if let Some((parameter, (key, _))) = parameter.as_mut().zip(axis)
                    && let Some((value, _)) = values::numeric(&values[key])
                {
                    parameter.set(&label_without(None), &label_without(Some(key)), value);
                }
                labels.push(label_without(None));
                scenarios.push(loaded.overridden(values, &app.registry)?);
            }
        }
        Ok(Variants { labels, scenarios, parameter })
    }

    fn combinations(&self) -> Vec<Vec<Override>> {
        self.0.iter().fold(vec![Vec::new()], |combinations, values| {
            let longer = combinations.iter().flat_map(|earlier| {
                values.iter().map(move |value| earlier.iter().chain([value]).cloned().collect())
            });
            longer.collect()
        })
    }

    /// The index and the unit of the numeric key with the most values. Two values make no curve.
    fn axis(&self) -> Option<(usize, Unit)> {
        let numeric =
            self.0.iter().enumerate().filter(|(_, values)| values.len() > 2).filter_map(|(key, values)| {
                let mut units = values.iter().map(|value| values::numeric(value).map(|(_, unit)| unit));
                let unit = units.next()??;
                units.all(|other| other == Some(unit)).then_some((key, unit))
            });
        numeric.max_by_key(|&(key, _)| self.0[key].len())
    }
}

/// The names of the scenarios without their common folder. Copies of a file can have the same name: then their paths tell them apart.
fn short_names<'n>(all: &'n [Loaded], paths: &'n [String]) -> Vec<&'n str> {
    let mut names: Vec<&str> = all.iter().map(|loaded| &loaded.scenario.name[..]).collect();
    if (1..names.len()).any(|index| names[..index].contains(&names[index])) {
        names = paths.iter().map(String::as_str).collect();
    }
    let mut ends = names[0].rmatch_indices('/').map(|(slash, _)| slash + 1);
    let common = ends.find(|&end| names.iter().all(|other| other.starts_with(&names[0][..end]))).unwrap_or(0);
    names.iter().map(|name| &name[common..]).collect()
}
