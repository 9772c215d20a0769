"""For both pytest and unittest."""

import os
import threading
import unittest

prepared = []


class Suite(unittest.TestCase):
    def test_healthy(self):
        prepared.append(True)

    def test_flaky(self):
        total = [0]

        def add():
            seen = total[0]
            os.stat(".")
            total[0] = seen + 1

        threads = [threading.Thread(target=add) for _ in range(2)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertTrue(total[0] == 2, "lost an update")

    def test_needs_other(self):
        self.assertTrue(prepared, "not prepared")

    @unittest.skip("never runs")
    def test_skipped(self):
        pass

    def test_wrong(self):
        self.fail("wrong answer")
