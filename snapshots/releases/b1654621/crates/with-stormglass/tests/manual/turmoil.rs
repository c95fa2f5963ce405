// From docs/reference/turmoil.md. Its other examples are parts of the crate `shop-tokio`.

mod shop {
    pub fn registry() -> stormglass::Registry {
        stormglass::Registry::new()
    }
}

fn main() -> std::process::ExitCode {
    stormglass::testing::main(shop::registry, || stormglass::Library::in_folder("scenarios"))
}
