//! Details of records.

mod records;
