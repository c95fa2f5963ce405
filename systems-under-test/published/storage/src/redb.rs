//! The versions of redb. The adapter is compiled once for each.

use crate::engine::Open;

pub(crate) const VERSIONS: &[(&str, Open)] = &[
    ("2.1.1", redb_2_1_1::open),
    ("2.1.2", redb_2_1_2::open),
    ("4.1.0", redb_4_1_0::open),
    ("4.2.0", redb_4_2_0::open),
    ("5.0.1", redb_5_0_1::open),
];

macro_rules! before_3 {
    (read) => {
        fn read(&self, offset: u64, len: usize) -> Result<Vec<u8>, Error> {
            let mut bytes = vec![0; len];
            self.access(|file| file.read(offset, &mut bytes))?;
            Ok(bytes)
        }
    };
    (sync) => {
        fn sync_data(&self, _eventual: bool) -> Result<(), Error> {
            access(self, File::sync)
        }
    };
    (transactions) => {
        fn choose(transaction: &mut redb::WriteTransaction, protocol: Protocol) {
            if protocol != Protocol::Default {
                transaction.set_durability(redb::Durability::Paranoid);
            }
        }
    };
}

macro_rules! since_3 {
    (read) => {
        fn read(&self, offset: u64, bytes: &mut [u8]) -> Result<(), Error> {
            access(self, |file| file.read(offset, bytes))
        }
    };
    (sync) => {
        fn sync_data(&self) -> Result<(), Error> {
            access(self, File::sync)
        }
    };
    (transactions) => {
        use redb::ReadableDatabase;

        fn choose(transaction: &mut redb::WriteTransaction, protocol: Protocol) {
            transaction.set_two_phase_commit(protocol != Protocol::Default);
            transaction.set_quick_repair(protocol == Protocol::QuickRepair);
        }
    };
}

/// The arguments are what differs.
macro_rules! version {
    ($library:ident, $interface:ident, $error:ty $(, $compaction:expr)?) => {
        mod $library {
            use ::$library as redb;

            type Error = $error;

            impl redb::StorageBackend for Medium {
                $interface!(read);
                $interface!(sync);

                fn len(&self) -> Result<u64, Error> {
                    access(self, File::len)
                }

                fn set_len(&self, len: u64) -> Result<(), Error> {
                    access(self, |file| file.set_len(len))
                }

                fn write(&self, offset: u64, bytes: &[u8]) -> Result<(), Error> {
                    access(self, |file| file.write(offset, bytes))
                }
            }

            fn compact(database: &mut redb::Database) -> Result<bool, redb::CompactionError> {
                database.compact($($compaction)?)
            }

            $interface!(transactions);
            include!("redb/adapter.rs");
        }
    };
}

version!(redb_2_1_1, before_3, io::Error);
version!(redb_2_1_2, before_3, io::Error);
version!(redb_4_1_0, since_3, io::Error);
version!(redb_4_2_0, since_3, io::Error);
version!(redb_5_0_1, since_3, redb::BackendError, redb::CompactionMode::Balanced);
