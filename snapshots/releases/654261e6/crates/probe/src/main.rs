use stormglass::{App, Library};

fn main() -> std::process::ExitCode {
    App::new(system::registry(), Library::in_folder("scenarios")).main()
}
