"""The command line and environment of the pytest that runs in the simulation."""

import os
import re
import shlex
import sys
from pathlib import Path

import pytest

# Options that select, distribute or report tests concern only the outer pytest. Guests get all others.
_OUTER_FLAG = re.compile(
    r"-[qvxs]+|--(quiet|verbose|exitfirst|lf|last-failed|ff|failed-first|nf|new-first|sw|stepwise|pdb|trace"
    r"|simrun|simrun-pin|simrun-retest)"
)
_OUTER_WITH_VALUE = re.compile(
    r"(-[kmnr])(.*)|(--(?:deselect|maxfail|numprocesses|dist|junit-?xml|durations|color|simrun-runs|simrun-options))(=.*|)",
    re.DOTALL,
)
_VARIABLES = ("PYTHONPATH", "PYTHONHOME", "VIRTUAL_ENV", "LD_LIBRARY_PATH", "PYTEST_DISABLE_PLUGIN_AUTOLOAD")


def names(item: pytest.Item) -> list[str]:
    """The names of the test's classes and of the test itself."""
    chain = item.listchain()
    file = max(i for i, node in enumerate(chain) if isinstance(node, pytest.File))
    return [node.name for node in chain[file + 1 :]]


def _forwarded(config: pytest.Config) -> list[str]:
    words = [*shlex.split(os.environ.get("PYTEST_ADDOPTS", "")), *map(str, config.invocation_params.args)]
    kept = []
    rest = iter(words)
    for word in rest:
        if match := _OUTER_WITH_VALUE.fullmatch(word):
            if not (match[2] or match[4]):
                next(rest, None)
        elif word != "--" and not _OUTER_FLAG.fullmatch(word):
            kept.append(word)
    kept.reverse()  # in `--rootdir tests tests`, the last word is the path
    for path in config.option.file_or_dir or []:
        if path in kept:
            kept.remove(path)
    return kept[::-1]


def guest_command(item: pytest.Item) -> list[str]:
    config = item.config
    python = Path(sys.executable)
    # A bare name, found by environment(), keeps a pin file valid in another virtual environment.
    generic = python.with_name("python3")
    program = generic.name if generic.exists() and generic.samefile(python) else python.name
    options = ["-p", "simrun.pytest_plugin", "--simrun-guest", "--simrun-exit", "-qq", "-s", "--color=no", "--runxfail"]
    options += ["-m", "", "-k", ""]  # those of addopts could deselect a test that the command line has selected
    if hasattr(config.option, "no_cov"):
        options.append("--no-cov")
    if config.pluginmanager.hasplugin("cacheprovider"):
        options += ["-o", "cache_dir=/tmp/simrun-pytest-cache"]  # the outer pytest changes the real one
    if getattr(config.known_args_namespace, "numprocesses", None) or hasattr(config, "workerinput"):
        options.append("-n0")  # addopts may have -n
    test = "::".join([os.path.relpath(item.path, config.invocation_params.dir), *names(item)])
    return [program, "-u", "-m", "pytest", *_forwarded(config), *options, test]


def variable_options() -> list[str]:
    """The options of simrun that let the guest import what this process imports."""
    return [word for name in _VARIABLES if os.environ.get(name) for word in ("-env", name)]


def accepting_options(options: list[str]) -> list[str]:
    """Those options of a hunt that accept a gap or a failure, and so apply to a retest too."""
    kept = []
    for i, word in enumerate(options):
        if match := re.fullmatch(r"--?(?:accept|known)(=.*)?", word, re.DOTALL):
            kept += [word] if match[1] else options[i : i + 2]
    return kept


def environment() -> dict[str, str]:
    return {**os.environ, "PATH": os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])}
