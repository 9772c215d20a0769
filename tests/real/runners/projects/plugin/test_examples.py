"""Tests for the pytest plug-in to hunt. Most of them fail on purpose."""

import os
import random
import threading
import time
import unittest

import pytest
import simrun


@pytest.fixture
def simulated():
    assert simrun.active(), "a fixture was set up natively"


@pytest.fixture(scope="module")
def shared():
    return simrun.active()


def test_native_before(shared):
    assert not shared


@pytest.mark.simrun(runs=2)
@pytest.mark.parametrize("text", ["a b::c"])
def test_marked(simulated, shared, text, request):
    simrun.reachable("the marked test runs")
    assert shared and request.config.getoption("--flavour") == "mint"


def test_native_after(shared):
    assert not shared


def test_race():
    """Loses an update unless the file `fixed` exists."""
    lock, total = threading.Lock(), [0]

    def add():
        time.sleep(random.SystemRandom().randrange(3))
        with lock if os.path.exists("fixed") else threading.Lock():
            seen = total[0]
            time.sleep(0.5)
            total[0] = seen + 1

    threads = [threading.Thread(target=add) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print("the total is", total[0], "\x1b[2J")
    assert total[0] == 2


def test_unreached():
    if os.path.exists("absent"):
        simrun.reachable("the file exists")


def test_skips():
    pytest.skip("not today")


def test_inconclusive():
    simrun.inconclusive("no leader")


@pytest.mark.xfail(strict=True)
def test_expected():
    simrun.always(False, "known to be false")


class TestClass(unittest.TestCase):
    def test_deadlock(self):
        threading.Event().wait()
