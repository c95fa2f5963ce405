"""Tests end inside the simulation as they would outside, and none passes without having run."""

from project import STACK, Project, command


def test_pytest_works_as_usual(project: Project) -> None:
    project.write("pytest.ini", "[pytest]\nstormglass = stack.toml\naddopts = --strict-markers -m 'not slow'\nmarkers = slow")
    project.write("conftest.py", "def pytest_addoption(parser): parser.addoption('--flavour')")
    project.write_tests("""
        @pytest.fixture
        def first(stormglass):
            return count()

        @pytest.mark.parametrize("text", ["plain", "a::b] '\\"{name} ${HOME} é"])
        def test_own_copy(first, text, request, tmp_path):
            assert first == 1 and request.config.getoption("flavour") == "-{ip} ${HOME} 'é"

        def test_outside():
            open("written", "w").close()

        @pytest.mark.skip(reason="marked")
        def test_marked(stormglass): ...

        @pytest.mark.skipif("os.name == 'posix'")
        def test_condition(stormglass): ...

        @pytest.mark.slow
        def test_deselected(stormglass): ...

        class TestGroup:
            def test_skips(self, stormglass):
                pytest.skip("not today")

        @pytest.mark.xfail(raises=KeyError, reason="known")
        def test_expected(stormglass):
            raise KeyError

        @pytest.mark.xfail(raises=KeyError)
        def test_other_error(stormglass):
            raise IndexError

        @pytest.mark.xfail(strict=True)
        def test_strict(stormglass): ...

        @pytest.fixture
        def untidy(stormglass):
            yield
            raise OSError("left open")

        def test_teardown(untidy): ...
    """)
    session = project.pytest('''"--flavour=-{ip} ${HOME} 'é"''')
    assert list(session.outcomes.values()) == [*["passed"] * 3, *["skip"] * 3, "xfail", *["failure"] * 3]
    assert (project.folder / "written").exists()
    assert "not today" in session.texts["test_skips"] and "known" in session.texts["test_expected"]
    assert "XPASS(strict)" in session.texts["test_strict"] and "in teardown: OSError: left open" in session.texts["test_teardown"]


def test_a_failure_has_its_seed_and_can_be_repeated(project: Project) -> None:
    project.write_tests("""
        def test_first(stormglass):
            with stormglass.pause("idle"):
                print("my output")
                assert count() == 2

        def test_second(stormglass): ...
    """)
    session = project.pytest("--stormglass stack.toml --stormglass-seeds 5..6 -x")
    assert session.outcomes == {"test_first": "failure"}
    page = session.texts["test_first"]
    assert all(text in page for text in ["seed 5", "assert 1 == 2", "my output", "fault pause"])
    moment = next(line for line in page.split("\n") if "fault pause" in line)
    for label in "pytest", "replay":
        status, output = project.run(command(page, label))
        assert status == 1 and moment in output, output


def test_long_a_failure_can_be_kept(project: Project) -> None:
    project.write_tests("""
        def test_first(stormglass):
            with stormglass.pause("idle"):
                assert count() == 2
    """)
    assert project.run(command(project.pytest().texts["test_first"], "keep"))[0] == 0
    assert project.run("stormglass run --kept")[0] == 1
    project.write("counter.py", (project.folder / "counter.py").read_text().replace('b"x"', 'b"xx"'))
    assert project.run("stormglass run --kept")[0] == 0


def test_no_test_passes_without_the_simulation(project: Project) -> None:
    project.write_tests("""
        def test_plain(stormglass): ...

        @pytest.mark.xfail
        def test_excused(stormglass): ...
    """)
    project.write("invalid.toml", STACK + "colour = 1")
    project.write("stuck.toml", STACK.replace('ready = "listening"', 'ready = "never"'))
    project.write("limited.toml", STACK + "[script]\nlimits.threads = 1")
    project.write("broken.toml", STACK + "[script]\nenv.PYTHONHOME = '/nowhere'")
    reasons = {"": "add `--stormglass", "missing.toml": "there is no", "invalid.toml": "colour", "stuck.toml": "ready"}
    for file, reason in (reasons | {"limited.toml": "threads", "broken.toml": "encodings"}).items():
        session = project.pytest(f"--stormglass={file}")
        assert session.outcomes == {"test_plain": "failure", "test_excused": "failure"}, file
        assert reason in session.texts["test_plain"], file
    project.write("conftest.py", "import platform; platform.machine = lambda: 'arm64'")
    assert "only on Linux on x86-64" in project.pytest().texts["test_excused"]


def test_no_test_passes_without_reaching_its_end(project: Project) -> None:
    project.write_tests("""
        def test_exit(stormglass):
            os._exit(0)

        def test_pytest_exit(stormglass):
            pytest.exit("enough", returncode=0)

        @pytest.mark.xfail
        @pytest.mark.parametrize("folder", [os.getcwd()], ids=lambda it: str(len(it)))
        def test_unknown_inside(stormglass, folder): ...

        def test_late_request(request):
            request.getfixturevalue("stormglass")
    """)
    session = project.pytest()
    assert list(session.outcomes.values()) == ["failure"] * 4
    assert ["has not run" in text for text in session.texts.values()] == [False, True, True, True]


def test_nothing_is_lost_on_the_way_inside(project: Project) -> None:
    project.write_tests("""
        import os
        import threading

        @pytest.mark.skipif(os.getcwd() == "/project", reason="only outside")
        def test_gated(stormglass):
            assert False

        def test_thread(stormglass):
            thread = threading.Thread(target=lambda: 1 / 0)
            thread.start()
            thread.join()

        def test_async_condition(stormglass):
            async def never(): return False
            stormglass.until(never)
    """)
    status, output = project.run("pytest --stormglass stack.toml")
    assert status == 1 and "3 failed" in output, output
