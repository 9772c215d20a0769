"""Tests that fail in reverse order. That pass also has ticks and another date."""

import os
import time
import unittest

state = set()


class Burst(unittest.TestCase):
    def test_a_victim(self):
        self.assertNotIn("logged", state)

    def test_b_victim(self):
        self.assertNotIn("logged", state)

    def test_c_polluter(self):
        for _ in range(300):  # more ticks than a healthy machine has
            os.write(1, b"%d\n" % time.time())
        state.add("logged")

    def test_d_bystander(self):
        pass


class Month(unittest.TestCase):
    def test_a_victim(self):
        self.assertFalse("monthly" in state and time.gmtime().tm_mday == 31)

    def test_b_bystander(self):
        pass

    def test_c_polluter(self):
        state.add("monthly")


class Plain(unittest.TestCase):
    def test_a_polluter(self):
        state.add("filled")

    def test_b_victim(self):
        self.assertNotIn("filled", state)
