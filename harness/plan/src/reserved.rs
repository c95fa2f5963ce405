//! The entry of `params` that belongs to Stormglass. It holds what [`Plan`](crate::plan::Plan) has no field for, and systems never see it.

use toml::{Table, Value};

/// The name of the entry.
pub(crate) const RESERVED: &str = "stormglass";

/// The table with this name in the reserved entry.
pub(crate) fn table<'p>(params: &'p Table, name: &str) -> Option<&'p Table> {
    params.get(RESERVED)?.get(name)?.as_table()
}

/// Changes the table with this name in the reserved entry.
pub(crate) fn change(params: &mut Table, name: &str, change: impl FnOnce(&mut Table)) {
    let mut reserved = take_table(params, RESERVED);
    let mut table = take_table(&mut reserved, name);
    change(&mut table);
    put_table(&mut reserved, name, table);
    put_table(params, RESERVED, reserved);
}

fn take_table(outer: &mut Table, key: &str) -> Table {
    match outer.remove(key) {
        Some(Value::Table(table)) => table,
        _ => Table::new(),
    }
}

/// An empty table is left out, so that a plan from which everything was removed is equal to one that never had it.
fn put_table(outer: &mut Table, key: &str, table: Table) {
    if !table.is_empty() {
        outer.insert(key.to_owned(), Value::Table(table));
    }
}
