//! Finds the program of a command, and a path for it that does not depend on where the user keeps it.
//!
//! The path is on the stack of the program, so it influences the run.

use std::collections::BTreeMap;
use std::env;
use std::os::unix::fs::PermissionsExt;
use std::path::{Component, Path, PathBuf};

use super::layers::Layers;

/// Where programs see the working directory.
pub(crate) const PROJECT: &str = "/project";
/// Where programs see the folders of commands that are not part of the system.
const PROGRAMS: &str = "/programs";
/// Programs in these folders keep their paths.
const SYSTEM_FOLDERS: [&str; 3] = ["/usr", "/bin", "/sbin"];

/// The real files and folders that programs see in addition to those of the computer.
#[derive(Clone, Default)]
pub(crate) struct Mounts {
    /// Files and folders, each with its path for programs.
    pub(crate) shown: Vec<(String, PathBuf)>,
    pub(crate) layers: Layers,
}

impl Mounts {
    /// Only the working directory and the packages.
    pub(crate) fn of_project(layers: Layers) -> std::io::Result<Mounts> {
        Ok(Mounts { shown: vec![(PROJECT.to_owned(), env::current_dir()?)], layers })
    }

    /// The real path of what programs see at `path`.
    pub(crate) fn real(&self, path: &str) -> PathBuf {
        let inside = |(at, real): &(String, PathBuf)| {
            Some((at.len(), real.join(Path::new(path).strip_prefix(at).ok()?)))
        };
        let real = self.shown.iter().filter_map(inside).max().map(|(_, real)| real);
        real.unwrap_or_else(|| self.layers.real(Path::new(path))).components().collect()
    }

    /// Finds a program, and returns its path for programs. `search` is the `PATH` of the scenario, if it has one.
    pub(crate) fn find(&mut self, name: &str, search: Option<&str>) -> Result<String, String> {
        if name.contains('/') {
            let path = if name.starts_with('/') { name.to_owned() } else { format!("{PROJECT}/{name}") };
            let real = self.real(&path);
            return match (is_executable(&real), real.is_file()) {
                (true, _) => Ok(self.keep_or_mount(&path, &real)),
                (false, true) => Err(format!("`{}` is not executable", real.display())),
                (false, false) => Err(format!("there is no program `{}`", real.display())),
            };
        }
        if self.layers.has_packages() {
            return self.find_with_packages(name, search);
        }
        let in_folders = |folders: Vec<PathBuf>| {
            folders.into_iter().map(|folder| folder.join(name)).find(|real| is_executable(real))
        };
        if let Some(real) = in_folders(own_folders()) {
            return Ok(self.mount(&real));
        }
        let found = match search {
            Some(search) => self.search(name, search),
            None => {
                let folders = env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect();
                in_folders(folders).map(|real| self.mount(&real))
            }
        };
        let searched = if search.is_some() { "`env.PATH`" } else { "PATH" };
        found.ok_or_else(|| {
            format!("the program `{name}` is neither next to this executable nor in {searched}")
        })
    }

    /// Packages say which programs a scenario means, so the user's `PATH` does not count.
    fn find_with_packages(&mut self, name: &str, search: Option<&str>) -> Result<String, String> {
        let search = search.unwrap_or(self.layers.system_path());
        let own =
            || own_folders().into_iter().map(|folder| folder.join(name)).find(|real| is_executable(real));
        self.search(name, search).or_else(|| Some(self.mount(&own()?))).ok_or_else(|| {
            format!("neither the packages nor this computer have the program `{name}` in {search}")
        })
    }

    /// Finds a program in the folders of a `PATH` for programs.
    fn search(&mut self, name: &str, search: &str) -> Option<String> {
        let folders = search.split(':').filter(|folder| folder.starts_with('/'));
        let mut paths = folders.map(|folder| format!("{}/{name}", folder.trim_end_matches('/')));
        let path = paths.find(|path| is_executable(&self.real(path)))?;
        Some(self.keep_or_mount(&path, &self.real(&path)))
    }

    /// The path itself if programs find the file there.
    fn keep_or_mount(&mut self, path: &str, real: &Path) -> String {
        let is_mounted = self.shown.iter().any(|(at, _)| Path::new(path).starts_with(at));
        let is_in_layer = self.layers.folders().iter().any(|layer| real.starts_with(layer))
            && stormglass_linux::is_visible(Path::new(path));
        let leaves_mount = Path::new(path).components().any(|part| part == Component::ParentDir);
        match (is_mounted || is_in_layer || stormglass_linux::is_visible(real)) && !leaves_mount {
            true => Path::new(path).components().collect::<PathBuf>().display().to_string(),
            false => self.mount(real),
        }
    }

    /// Shows a program as `/programs/NAME/bin/NAME`. What is next to its folder `bin` is shown too, because it may load libraries from there.
    fn mount(&mut self, real: &Path) -> String {
        let name = real.file_name().unwrap_or_default().display();
        let folder = real.parent().and_then(|folder| folder.canonicalize().ok()).unwrap_or_default();
        if is_of_system(&folder) {
            return format!("{}/{name}", folder.display());
        }
        // A link can lead out of the folder, to where the libraries are.
        let target = real.canonicalize().ok().filter(|target| target.file_name() == real.file_name());
        let target = target.as_deref().and_then(Path::parent).filter(|target| !is_of_system(target));
        let folder = target.unwrap_or(&folder);
        let prefix = ["bin", "sbin"].into_iter().find(|bin| folder.ends_with(bin)).zip(folder.parent());
        let (inside, below, shown) = match prefix {
            Some((bin, prefix)) => (bin, "", prefix),
            None => ("bin", "/bin", folder),
        };
        // Two commands can name different programs with the same name.
        let mut root = format!("{PROGRAMS}/{name}");
        while self.shown.iter().any(|(at, other)| Path::new(at).starts_with(&root) && other != shown) {
            root.push('+');
        }
        let mount = (format!("{root}{below}"), shown.to_owned());
        if !self.shown.contains(&mount) {
            self.shown.push(mount);
        }
        format!("{root}/{inside}/{name}")
    }
}

/// Whether a folder is part of the operating system. A checkout below `/usr/src` or `/usr/local/src` is not.
fn is_of_system(folder: &Path) -> bool {
    SYSTEM_FOLDERS.iter().any(|system| folder.starts_with(system)) && folder.iter().all(|part| part != "src")
}

/// The folder of the running executable. For a test or an example of Cargo, also the folder with the binaries of its package.
fn own_folders() -> Vec<PathBuf> {
    let executable = env::current_exe().unwrap_or_default();
    let Some(folder) = executable.parent() else { return Vec::new() };
    let above = stormglass_core::cargo_layout::profile_of_test(&executable)
        .or_else(|| folder.parent().filter(|_| folder.ends_with("examples")));
    [folder].into_iter().chain(above).map(Path::to_owned).collect()
}

pub(crate) fn is_executable(path: &Path) -> bool {
    path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
}

/// Real files by the paths at which programs see them.
pub(crate) type RealFiles = BTreeMap<String, PathBuf>;

#[cfg(test)]
mod tests {
    use super::*;

    fn program(root: &Path, path: &str) -> String {
        let file = root.join(path);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::copy("/bin/true", &file).unwrap();
        file.display().to_string()
    }

    #[test]
    fn the_path_of_a_program_does_not_depend_on_its_folder() {
        let root = tempfile::tempdir_in("/tmp").unwrap();
        for (path, shown) in [("debug/server", "debug"), ("env/bin/server", "env")] {
            let (mut mounts, real) = (Mounts::default(), program(root.path(), path));
            assert_eq!(mounts.find(&real, None).unwrap(), "/programs/server/bin/server");
            assert_eq!(mounts.real("/programs/server/bin/server"), Path::new(&real));
            assert_eq!(mounts.shown[0].1, root.path().join(shown));
        }
    }

    #[test]
    fn two_programs_with_one_name_get_different_paths() {
        let (root, mut mounts) = (tempfile::tempdir_in("/tmp").unwrap(), Mounts::default());
        for real in ["old/bin/server", "new/server"].map(|path| program(root.path(), path)) {
            let path = mounts.find(&real, None).unwrap();
            assert_eq!(mounts.real(&path), Path::new(&real));
        }
    }

    #[test]
    fn the_path_of_a_scenario_is_that_of_programs() {
        let root = tempfile::tempdir().unwrap();
        program(root.path(), "tools/server");
        let mut mounts =
            Mounts { shown: vec![(PROJECT.to_owned(), root.path().to_owned())], ..Mounts::default() };
        assert_eq!(mounts.find("server", Some("/usr/bin:/project/tools/")).unwrap(), "/project/tools/server");
        assert_eq!(mounts.find("./tools/server", None).unwrap(), "/project/tools/server");
        assert!(mounts.find("server", Some("/usr/bin")).unwrap_err().ends_with("nor in `env.PATH`"));
    }
}
