"""Each verb has its effect, and a step that fails says where and why."""

from project import STACK, Project


def test_each_verb_has_its_effect(project: Project) -> None:
    project.write("stack.toml", STACK + '[[known]]\ncheck = "idle-fault"\nfinding = "`isolate`"\nlink = "it spares the script"')
    project.write_tests("""
        def is_unreachable():
            try:
                return not count()
            except OSError:
                return True

        def test_faults(stormglass):
            assert list(stormglass.hosts()) == ["counter", "idle"] and len(stormglass.hosts()["idle"]) == 2
            for fault in stormglass.kill, stormglass.power_off, stormglass.pause:
                with fault("counter"):
                    assert is_unreachable()
                stormglass.ready("counter")
                assert count()
            with stormglass.isolate({"counter"}):
                assert count()
            cut = stormglass.cut(["script", "idle"], "counter")
            assert is_unreachable()
            stormglass.heal()
            cut.end()
            with stormglass.inject('delay = { from = "counter", to = "script", add.constant = "300ms" }'):
                start = time.monotonic()
                assert count() and time.monotonic() - start > 0.6
            with stormglass.kill("counter"):
                assert stormglass.change_disk("counter", "sh", "-c", "printf x >count; echo '$done'") == "$done\\n"
            stormglass.ready()
            assert count() == 2
            stormglass.storm(1.5)
            stormglass.note("--at the end")

        def test_waits(stormglass):
            assert stormglass.role("leader") == stormglass.role_among("leader", "counter") == "counter"
            assert stormglass.role_of("counter") == "leader"
            assert count() == 1
            assert stormglass.log("counter", "counted [0-9]") == "counted 1"
            with pytest.raises(TimeoutError):
                stormglass.log("counter", "counted", timeout=1)
            with pytest.raises(TimeoutError):
                stormglass.until(lambda: False, timeout=1)
            time.sleep(40)
            assert stormglass.until(lambda: count() == 4 and "four") == "four"
            with stormglass.kill("counter", after_log=("counter", "counted 6")):
                assert count() == 5
                stormglass.until(is_unreachable)
            stormglass.ready()
            with stormglass.pause("counter", after="unsynced-write"):
                assert is_unreachable()
            with stormglass.hold("script", "counter") as hold, socket.socket() as client:
                client.setblocking(False)
                client.connect_ex(("counter", 80))
                message = hold.next()
                assert (message.from_, message.to, len(hold.held())) == ("script", "counter", 1)
                message.discard()
                hold.next().release()
                hold.end()
                assert stormglass.after("sync") == "counter"
    """)
    assert project.pytest().outcomes == {"test_faults": "passed", "test_waits": "passed"}


def test_a_step_that_fails_names_its_line(project: Project) -> None:
    project.write_tests("""
        def test_typo(stormglass):
            try:
                stormglass.kill("countr")
            except BaseException:
                pass

        def test_log(stormglass):
            stormglass.log("counter", "silence")

        def test_until(stormglass):
            stormglass.set_patience(2)
            stormglass.until(lambda: [])

        def test_unfired(stormglass):
            with stormglass.kill("counter", after_log=("counter", "never")):
                count()

        def test_cause(stormglass):
            with stormglass.kill("counter", after_log=("counter", "later")):
                assert count() == 7
    """)
    session = project.pytest()
    assert list(session.outcomes.values()) == ["failure"] * 5
    expected = {
        "test_typo": ("countr", "there are `counter`, `idle`"),
        "test_log": ("silence", "has waited 30s"),
        "test_until": ("lambda", "has waited 2s for its condition"),
        "test_unfired": ("never", "never began"),
        "test_cause": ("== 7", "assert 1 == 7"),
    }
    for test, (code, message) in expected.items():
        assert project.line_of(code) in session.texts[test] and message in session.texts[test], test


def test_a_block_finds_a_retry_that_counts_twice(project: Project) -> None:
    project.write_tests("""
        def count_with_retries():
            while True:
                try:
                    return count()
                except (OSError, ValueError):
                    time.sleep(0.1)

        def test_without_block(stormglass):
            assert count_with_retries() == 1

        def test_at_most_once(stormglass):
            with stormglass.each_fault():
                counted = count_with_retries()
            assert counted == 1

        def test_counts_again(stormglass):
            with stormglass.each_fault():
                count_with_retries()
            assert count_with_retries() + 1 == count_with_retries()
    """)
    session = project.pytest()
    assert session.outcomes == {"test_without_block": "passed", "test_at_most_once": "failure", "test_counts_again": "passed"}
    assert "assert 2 == 1" in session.texts["test_at_most_once"]
