"""A plug-in of pytest: a test that has failed fails in the same way when any other plug-in tries it again.

Runs need no file for it. They get this text in a variable, and the scripts that start pytest execute it.
"""

from typing import Any

import pytest


class NoRetries:
    # The traceback of a skip or an expected failure would keep the test's objects alive for later tests.
    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: Any) -> Any:
        yield
        vars(item).pop("simrun_error", None)

    # The innermost wrapper, because pytest-retry tries again within its own.
    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_makereport(self, item: Any, call: Any) -> Any:
        yield
        if call.excinfo:
            vars(item).setdefault("simrun_error", call.excinfo.value)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_call(self, item: Any) -> None:
        __tracebackhide__ = True
        if hasattr(item, "simrun_error"):
            raise item.simrun_error
