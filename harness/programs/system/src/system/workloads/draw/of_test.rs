//! Draws the operations of a test in Rust. A scenario is only data, so it names their type, and this module knows how each type is drawn.

use std::any::type_name;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{Operations, Schedule, Workload};
use toml::{Table, Value};

use crate::system::workloads::operation::Operation;

/// The entries of the custom workload.
pub(super) const TYPE: &str = "type-of-test";
const WORKLOAD: &str = "workload";

type Draw = fn(&Workload, &mut Schedule<'_, Operation>) -> Result<(), Problem>;

static TYPES: Mutex<BTreeMap<&'static str, Draw>> = Mutex::new(BTreeMap::new());

/// The workload with which programs execute the operations `O` of this one.
///
/// # Panics
/// If TOML cannot express the workload.
#[must_use]
pub fn workload_of_test<O: Operations>(workload: &Workload) -> Workload {
    let draw: Draw = |workload, schedule| {
        schedule.embed::<O>("workload", workload, |op| Operation::Test {
            json: serde_json::to_string(&op).expect("an operation can be written as JSON"),
            text: op.to_string(),
            kind: op.kind().to_owned(),
            key: op.key(),
        })
    };
    TYPES.lock().unwrap_or_else(PoisonError::into_inner).insert(type_name::<O>(), draw);
    wrapped(type_name::<O>(), workload)
}

fn wrapped(name: &str, workload: &Workload) -> Workload {
    let workload = Value::try_from(workload).expect("a workload can be written as TOML");
    Workload::Custom(Table::from_iter([(TYPE.to_owned(), name.into()), (WORKLOAD.to_owned(), workload)]))
}

pub(super) fn draw(table: &Table, schedule: &mut Schedule<'_, Operation>) -> Result<(), Problem> {
    let draw = table[TYPE]
        .as_str()
        .and_then(|name| TYPES.lock().unwrap_or_else(PoisonError::into_inner).get(name).copied());
    let workload = table.get(WORKLOAD).and_then(|it| it.clone().try_into().ok());
    let (draw, workload) = draw
        .zip(workload)
        .ok_or_else(|| Problem::new("workload", "only its test in Rust can draw this workload"))?;
    draw(&workload, schedule)
}
