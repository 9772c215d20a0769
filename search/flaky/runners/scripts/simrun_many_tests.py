"""Runs tests of pytest, unittest or Django in a given order, and prints the events of results/progress.h.

The arguments are "pytest" and those of one_pytest.py, or "unittest" and a script or -m MODULE with its arguments.
"""

from __future__ import annotations

import os
import runpy
import sys
import unittest
from collections.abc import Iterator
from json import dumps, loads
from os import write  # a test may replace os.write
from typing import Any


def run_program(words: list[str]) -> None:
    is_module = words[0] == "-m"
    sys.argv = words[is_module:]
    if sys.path[0] in ("", os.getcwd()):  # not with -I or -P
        sys.path[0] = os.getcwd() if is_module else os.path.dirname(os.path.realpath(words[0]))
    if is_module:
        runpy.run_module(words[1], run_name="__main__", alter_sys=True)
    else:
        runpy.run_path(words[0], run_name="__main__")


def cases(suite: Any) -> Iterator[unittest.TestCase]:
    if isinstance(suite, unittest.TestSuite):
        for part in suite:
            yield from cases(part)
    else:
        yield suite


def cases_by_id(suite: Any) -> dict[str, unittest.TestCase]:
    found: dict[str, unittest.TestCase] = {}
    counts: dict[str, int] = {}
    for case in cases(suite):
        count = counts[case.id()] = counts.get(case.id(), 0) + 1
        found[case.id() + (f" #{count}" if count > 1 else "")] = case
    return found


def item_id(item: Any) -> str:
    return "".join([os.path.relpath(item.fspath), *item.nodeid.partition("::")[1:]])


class Events:
    def __init__(self, loading: Any) -> None:
        self.fd = os.dup(1)  # before the runner captures it
        self.unfiltered = os.environ.pop("SIMRUN_UNFILTERED", None)
        self.loading = loading
        self.wanted: list[str] = []
        for number in range(len(os.environ)):
            self.wanted += loads(os.environ.pop(f"SIMRUN_TESTS_{number}", "[]"))
        self.current = self.state = ""

    def select(self, tests: dict[str, Any]) -> list[Any]:
        if self.loading:
            self.wanted = [self.wanted[int(position)] for position in self.loading.end().split()]
        if self.unfiltered or not self.wanted:
            return list(tests.values())
        return [tests[name] for name in self.wanted if name in tests]

    def send(self, state: str, subtest: str = "", **more: object) -> None:
        if subtest:
            more["in"] = self.current
        write(self.fd, f"simrun-test: {dumps({state: self.current + subtest, **more})}\n".encode())

    def start(self, name: str) -> None:
        self.current, self.state = name, "passed"
        self.send("started")

    def fail(self, error: BaseException | str, subtest: str = "") -> None:
        if not subtest:
            self.state = "failed"
        file, line, trace = "", 0, getattr(error, "__traceback__", None)
        while trace:
            path = trace.tb_frame.f_code.co_filename
            if not any(part in path for part in ("/lib/python", "/lib64/python", "/site-packages/", "<")):
                file, line = path, trace.tb_lineno
            trace = trace.tb_next
        message = error if isinstance(error, str) else f"{type(error).__name__}: {error}"
        self.send("failed", subtest, message=message[:400].encode(errors="replace").decode(), file=file, line=line)


def pytest_plugin(loading: Any) -> object:
    import pytest

    class Plugin(Events):
        error: BaseException | None = None

        @pytest.hookimpl(tryfirst=True)
        def pytest_runtestloop(self, session: Any) -> None:
            self.names = {item.nodeid: item_id(item) for item in session.items}
            session.items[:] = self.select({self.names[item.nodeid]: item for item in session.items})

        def pytest_runtest_logstart(self, nodeid: str) -> None:
            self.start(self.names.get(nodeid, nodeid))

        @pytest.hookimpl(hookwrapper=True)
        def pytest_runtest_makereport(self, call: Any) -> Any:
            yield
            self.error = call.excinfo and call.excinfo.value

        def pytest_runtest_logreport(self, report: Any) -> None:
            subtest = report.head_line[len(report.location[2]) :] if hasattr(report, "context") else ""
            if report.failed or report.outcome == "rerun":
                self.fail(self.error or str(report.longrepr), subtest)
            elif subtest:
                self.send(report.outcome, subtest)
            elif report.skipped and not hasattr(report, "wasxfail"):
                self.state = "skipped"
            self.error = None

        def pytest_runtest_logfinish(self) -> None:
            self.send(self.state)

    return Plugin(loading)


class UnittestEvents(Events):
    """Watches the outermost suite and its result, so it works with any runner that is built on unittest."""

    def install(self) -> None:
        original = unittest.TestSuite.run

        def run(suite: Any, result: Any, debug: bool = False) -> Any:
            setattr(unittest.TestSuite, "run", original)  # noqa: B010
            self.prepare(suite)
            result.failfast = False
            for name in "startTest stopTest addError addFailure addSkip addSubTest addUnexpectedSuccess".split():
                self.watch(result, name)
            return original(suite, result, debug)

        setattr(unittest.TestSuite, "run", run)  # noqa: B010

    def prepare(self, suite: Any) -> None:
        if self.unfiltered:
            modules = {type(case).__module__: True for case in cases(suite)}
            suite._tests = [unittest.TestLoader().loadTestsFromName(name) for name in modules]
        tests = cases_by_id(suite)
        chosen = self.select(tests)
        if django := sys.modules.get("django.test"):  # which promises that these find the database untouched
            chosen.sort(key=lambda case: not isinstance(case, django.TestCase))
        self.names = {id(case): name for name, case in tests.items()}
        self.chosen = [self.names[id(case)] for case in chosen]
        if self.wanted:
            suite._tests = chosen

    def watch(self, result: Any, method: str) -> None:
        original = getattr(result, method)

        def watched(test: Any, *details: Any) -> None:
            if isinstance(test, unittest.TestCase):
                self.see(method, test, details)
            else:
                self.see_fixture(method, test.id(), details[0])
            original(test, *details)

        setattr(result, method, watched)

    def see(self, method: str, test: Any, details: Any) -> None:
        if method == "addSubTest":
            test, *details = details
        subtest = " " + test._subDescription() if hasattr(test, "_subDescription") else ""
        if not subtest:  # Python 3.12.1 does not start a test that it skips
            self.current = self.names.get(id(test)) or test.id()
        if method == "startTest":
            self.start(self.current)
        elif method == "stopTest":
            self.send(self.state)
        elif method == "addUnexpectedSuccess":
            self.fail("unexpected success")
        elif method != "addSkip" and details[0]:
            self.fail(details[0][1], subtest)
        elif subtest:
            self.send("skipped" if method == "addSkip" else "passed", subtest)
        else:
            self.state = "skipped"

    def see_fixture(self, method: str, fixture: str, detail: Any) -> None:
        """The result of "setUpClass (module.Class)" is that of each of its tests."""
        scope = fixture.partition("(")[2].rstrip(")") + "."
        for name in self.chosen:
            if name.startswith(scope):
                self.current = name
                if method == "addSkip":
                    self.send("skipped")
                else:
                    self.fail(detail[1])


def begin_loading() -> Any:
    """Must precede the import of a runner that imports random."""
    exec(compile(os.environ.pop("SIMRUN_LOADING"), "<frozen simrun>", "exec"), globals())  # loading.py
    return globals()["Loading"]() if os.environ.pop("SIMRUN_ASKS", None) else None


def main() -> None:
    if sys.argv[1] == "pytest":
        if sys.path[0] == "":  # not with -I or -P
            sys.path[0] = sys.argv[2] or os.getcwd()
        sys.argv[:3] = ["pytest"]
        plugin = pytest_plugin(begin_loading())
        exec(compile(os.environ.pop("SIMRUN_PLUGIN"), "<frozen simrun>", "exec"), globals())  # no_retries.py
        sys.exit(sys.modules["pytest"].main(plugins=[plugin, globals()["NoRetries"]()]))
    UnittestEvents(begin_loading()).install()
    run_program(sys.argv[2:])


if __name__ != "simrun_many_tests":  # list_tests.py imports it
    main()
