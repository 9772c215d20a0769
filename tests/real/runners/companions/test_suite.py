"""Tests that use other plug-ins of pytest. Those whose names begin with test_bad must fail, and the others pass."""

import asyncio
import time
import unittest

import pytest
import simrun


@pytest.fixture
def broken_teardown():
    yield
    raise RuntimeError("the teardown fails")


@pytest.mark.slow
def test_deselected_by_addopts():
    assert simrun.active()


@pytest.mark.timeout(0.05, func_only=True)
def test_limit_is_shorter_than_the_hunt():
    time.sleep(0.001)


@pytest.mark.timeout(5)
def test_bad_limit_applies_in_the_run():
    time.sleep(60)


@pytest.mark.asyncio
async def test_coroutine():
    await asyncio.sleep(3600)


@pytest.mark.asyncio
async def test_bad_coroutine():
    assert await asyncio.sleep(1, "late") == "early"


def test_skipped_subtest(subtests):
    with subtests.test("optional"):
        pytest.skip("not here")


def test_bad_subtest(subtests):
    with subtests.test("first"):
        assert "subtest" == "fine"


@pytest.mark.flaky(reruns=1, condition=simrun.active())
def test_bad_rerun():
    assert "rerun" == "fine"


def test_bad_teardown_after_skip(broken_teardown):
    pytest.skip("not here")


class Cases(unittest.TestCase):
    def test_bad_after_skipped_subtest(self):
        with self.subTest("optional"):
            self.skipTest("not here")
        self.assertEqual(1, 2)
