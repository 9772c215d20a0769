"""Runs pytest on one file, and learns only after collection which of its tests to run.

So the runs of all those tests can continue from one snapshot. The first argument is the directory with which pytest's
sys.path would begin, or "" for the working directory. The others are pytest's.
"""

import os
import sys

if sys.path[0] == "":  # not with -I or -P
    sys.path[0] = sys.argv[1] or os.getcwd()
sys.argv[:2] = ["pytest"]

exec(compile(os.environ.pop("SIMRUN_LOADING"), "<frozen simrun>", "exec"), globals())  # loading.py
loading = globals()["Loading"]()

import threading  # noqa: E402

import pytest  # noqa: E402


class OneTest:
    may_exit = True
    was_called = False  # a plug-in that tries a test again may report no call

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: "pytest.Session") -> None:
        name = os.fsdecode(loading.end()).partition("::")[2]
        session.items[:] = [item for item in session.items if item.nodeid.partition("::")[2] == name]
        if not session.items and not session.testsfailed:  # pytest would exit with 0, and -qq prints no summary
            with open("/dev/simrun/output", "r+b", buffering=0) as simrun:
                simrun.write(b'{"simrun":"inconclusive","message":"pytest has collected no test of this name"}\n')
        # With these, the summary has the output of a test that passed, which -until-output may look for.
        self.may_exit = not {"P", "A"} & set(getattr(session.config.option, "reportchars", ""))
        # simrun reads a failure from its line in the summary, which an option such as -rs leaves out.
        reporter = session.config.pluginmanager.get_plugin("terminalreporter")
        if reporter:
            reporter.reportchars += "".join(kind for kind in "fE" if kind not in reporter.reportchars)

    def pytest_runtest_logreport(self, report: "pytest.TestReport") -> None:
        self.may_exit &= report.passed
        self.was_called |= report.when == "call"

    @pytest.hookimpl(trylast=True)
    def pytest_runtest_logfinish(self) -> None:
        """The summary and the interpreter's exit cost more than most tests. A thread that is left may yet hang."""
        if self.may_exit and self.was_called and sum(not thread.daemon for thread in threading.enumerate()) == 1:
            sys.stdout.flush()
            sys.stderr.flush()
            os._exit(0)


exec(compile(os.environ.pop("SIMRUN_PLUGIN"), "<frozen simrun>", "exec"), globals())  # no_retries.py
sys.exit(pytest.main(plugins=[OneTest(), globals()["NoRetries"]()]))
