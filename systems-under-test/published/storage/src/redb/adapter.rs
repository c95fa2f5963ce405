// What all versions of redb have in common.

use std::io;

use redb::ReadableTable;
use stormglass::async_nodes::File;

use crate::engine::{Engine, Fallible, Medium};
use crate::operation::{Change, Contents, Protocol, Value};

const TABLE: redb::TableDefinition<'_, u8, &[u8]> = redb::TableDefinition::new("values");
/// Small, so that transactions read and write the file before they commit.
const CACHE_BYTES: usize = 16 << 10;

fn access<T, E: From<io::Error>>(medium: &Medium, act: impl FnOnce(&File) -> io::Result<T>) -> Result<T, E> {
    medium.access(act).map_err(E::from)
}

pub(super) fn open(medium: Medium) -> Fallible<Box<dyn Engine>> {
    Ok(Box::new(redb::Builder::new().set_cache_size(CACHE_BYTES).create_with_backend(medium)?))
}

impl Engine for redb::Database {
    fn max_changes(&self) -> usize {
        usize::MAX
    }

    fn commit(&mut self, changes: &[Change], protocol: Protocol) -> Fallible<()> {
        let mut transaction = self.begin_write()?;
        choose(&mut transaction, protocol);
        let mut table = transaction.open_table(TABLE)?;
        for &Change { key, value } in changes {
            match value {
                Some(value) => table.insert(key, &*value.encode())?,
                None => table.remove(key)?,
            };
        }
        drop(table);
        Ok(transaction.commit()?)
    }

    fn scan(&mut self) -> Fallible<Contents> {
        let mut contents = Contents::new();
        let table = match self.begin_read()?.open_table(TABLE) {
            Err(redb::TableError::TableDoesNotExist(_)) => return Ok(contents),
            table => table?,
        };
        for entry in table.iter()? {
            let (key, value) = entry?;
            contents.insert(key.value(), Value::decode(value.value())?);
        }
        Ok(contents)
    }

    fn compact(&mut self) -> Fallible<()> {
        compact(self)?;
        Ok(())
    }
}
