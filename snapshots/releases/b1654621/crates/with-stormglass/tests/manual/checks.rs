// From docs/reference/checks.md.

use stormglass::SystemUnderTest;
use stormglass::prelude::*;

fn needs_any_node<S: System>(subject: SystemUnderTest<S>) -> SystemUnderTest<S> {
    subject.serving(|_system, absence, _operation| absence.working(absence.cluster().nodes()) > 0)
}
