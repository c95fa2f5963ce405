//! Finds the memory that looks as if several parts of a test shared it. The simulation fails the test if a closure changes it.

use std::collections::BTreeMap;
use std::fs::File;

use stormglass_programs::closures::{LooksShared, Place, RustCode};

use super::heap::{Boxed, Heap};
use crate::hosts::test::{Body, Origin};

const CLOSURE: &str = "::{closure#";
const START_OF_TEST: &str = "::{closure#0} as core::ops::function::FnOnce<()>>::call_once";

/// That memory for the name of each process. `checks` are the monitors and judges.
pub(super) fn of(
    bodies: Vec<(Vec<String>, Body)>,
    checks: &[Origin],
    code: Option<&RustCode>,
) -> BTreeMap<String, Vec<LooksShared>> {
    let processes = Vec::from_iter(
        bodies.iter().flat_map(|(names, body)| names.iter().map(|name| (name.clone(), body.origin))),
    );
    let mut all = captured(bodies);
    let statics = code.map(|code| statics(&processes, checks, code)).unwrap_or_default();
    for (name, shared) in statics {
        all.entry(name).or_default().push(shared);
    }
    all
}

/// The `Arc`s and channels that a closure has captured, and that have further owners outside of it. This process never runs the closures, so it can
/// drop them one by one and watch the counts. Any other block that outlasts its closure is a leaked box, or belongs to such a value.
fn captured(bodies: Vec<(Vec<String>, Body)>) -> BTreeMap<String, Vec<LooksShared>> {
    let Ok(heap) = File::open("/proc/self/mem").map(Heap) else { return BTreeMap::new() };
    let (mut all, found) =
        (BTreeMap::new(), Vec::from_iter(bodies.iter().map(|(_, body)| heap.counted(body.captures()))));
    let boxes = Vec::from_iter(bodies.iter().map(|(_, body)| heap.boxes(body.captures())));
    for (((names, body), mut own), mut boxes) in bodies.into_iter().zip(found).zip(boxes) {
        let before = Vec::from_iter(own.iter().map(|it| heap.owners(it.counts, it.is_channel)));
        drop(body);
        let untouched = Vec::from_iter(boxes.iter().map(|it| heap.is_untouched(it)));
        let mut before = before.into_iter();
        own.retain(|it| {
            let (before, after) = (before.next().flatten(), heap.owners(it.counts, it.is_channel));
            after < before && (before != Some(it.owners) || after.is_some() || names.len() > 1)
        });
        // The last owner of a shared value has freed its content too.
        let captured = Vec::from_iter(boxes.iter().filter(|it| it.path.1.is_none()).map(|it| it.address));
        let is_content = |block: &Boxed| {
            own.iter().any(|it| it.path == (block.path.0, None)) && !captured.contains(&block.address)
        };
        let mut untouched = untouched.into_iter();
        boxes.retain(|it| (untouched.next() == Some(true) || is_content(it)) && !heap.is_global(it));
        let shared = own.iter().map(|it| {
            let name = if it.is_channel { "a channel" } else { "the value in an `Arc` or `Rc`" };
            let name = format!("{name} that it shares with the test or with another closure");
            LooksShared {
                name,
                place: Place::Captured(it.path, it.value.start),
                len: it.value.end - it.value.start,
            }
        });
        let shared = shared.chain(boxes.iter().map(|it| LooksShared {
            name: "a box that the test has leaked, or the content of a value that it shares".to_owned(),
            place: Place::Block(it.path),
            len: it.len,
        }));
        all.extend(names.into_iter().map(|process| (process, shared.clone().collect())));
    }
    all
}

/// For each process, the statics that the body of the test or another closure names itself. Those that only other functions name are the usual
/// globals of a program.
fn statics(processes: &[(String, Origin)], checks: &[Origin], code: &RustCode) -> Vec<(String, LooksShared)> {
    let path_of = |origin: &Origin| {
        let marker = code.name_at((origin.marker as usize as u64).wrapping_sub(code.own_bias()))?;
        Some(marker.split_once("::of::<")?.1.strip_suffix('>')?.to_owned())
    };
    let own_paths = Vec::from_iter(processes.iter().map(|(_, origin)| path_of(origin)));
    let paths = Vec::from_iter(own_paths.iter().cloned().chain(checks.iter().map(path_of)).flatten());
    let mut all = Vec::new();
    for function in code.functions() {
        // The compiler may have moved the body into the function that starts the test, and a closure into those that have its type.
        let start = function.name.strip_prefix('<').and_then(|it| it.strip_suffix(START_OF_TEST));
        let name = start.filter(|_| code.is_optimised()).unwrap_or(&function.name);
        let has = |path: &String| is_part(name, path) || code.is_optimised() && name.contains(path);
        let is_body = paths.iter().any(|path| path.contains(&format!("{name}{CLOSURE}")));
        if !is_body && !paths.iter().any(has) {
            continue;
        }
        let has_part = Vec::from_iter(own_paths.iter().map(|it| !is_body && it.as_ref().is_none_or(has)));
        // `tracing` keeps its own state beside each of its calls. Inlined functions bring their own globals, which lie in other modules.
        let counts = |name: &str| {
            let parent = &name[..name.rfind("::").map_or(0, |at| at + 2)];
            !name.contains("__CALLSITE")
                && (!code.is_optimised() || paths.iter().any(|it| it.contains(parent)))
        };
        let uses = Vec::from_iter(code.statics_of(function).filter(|(it, _)| counts(&it.name)));
        for (used, _) in &uses {
            let is_lazy = uses.iter().any(|(other, is_lazy)| *is_lazy && other.addresses == used.addresses);
            let is_declared_outside = used
                .name
                .rsplit_once("::")
                .is_some_and(|(parent, _)| name.contains(&format!("{parent}{CLOSURE}")));
            let is_common = is_declared_outside && has_part.iter().filter(|&&it| it).count() > 1;
            let place = if is_lazy { Place::LazyStatic } else { Place::Static }(used.addresses.start);
            let shared = LooksShared {
                name: format!(
                    "the static `{}`, which another part of the test uses",
                    used.name.rsplit("::").next().unwrap_or_default()
                ),
                place,
                len: used.addresses.end - used.addresses.start,
            };
            let others = processes.iter().zip(&has_part).filter(|&(_, &has_part)| !has_part || is_common);
            all.extend(others.map(|((process, _), _)| (process.clone(), shared.clone())));
        }
    }
    all
}

/// Whether a function is written inside the closure with this path, or inside one that it wraps.
fn is_part(function: &str, closure: &str) -> bool {
    let outermost =
        function.find(CLOSURE).and_then(|start| Some(&function[..=start + function[start..].find('}')?]));
    function.strip_prefix(closure).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
        || outermost.is_some_and(|it| closure.contains(it) && !closure.starts_with(it))
}
