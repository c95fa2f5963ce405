//! The examples that `list faults` prints.

use serde::Deserialize;
use stormglass_plan::fault::Fault;
use stormglass_plan::kind::Kind;

#[test]
fn the_example_of_each_kind_is_valid() {
    #[derive(Deserialize)]
    struct File {
        inject: Fault,
    }
    for &kind in Kind::ALL {
        let file: File = toml::from_str(&format!("inject = {}", kind.example())).unwrap();
        assert_eq!(file.inject.kind(), kind);

        assert_eq!(toml::Value::try_from(kind).unwrap().as_str(), Some(kind.name()));
    }
}
