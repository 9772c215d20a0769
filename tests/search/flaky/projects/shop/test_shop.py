"""Tests that need something from outside. The file `mode` says how test_receipt fails."""

import os
import socket
import threading
import time
import unittest
from pathlib import Path

CART = []


class Cart(unittest.TestCase):
    def test_empty(self) -> None:
        self.assertEqual(CART, [])

    def test_fill(self) -> None:
        CART.append("tea")

    def test_other(self) -> None:
        pass


class Outside(unittest.TestCase):
    def test_database(self) -> None:
        socket.create_connection(("127.0.0.1", int(Path("port").read_text()))).close()

    def test_variable(self) -> None:
        self.assertTrue(os.environ["SHOP_SETTINGS"])


class Courier(unittest.TestCase):
    def test_punctual(self) -> None:
        thread = threading.Thread(target=time.sleep, args=(0.01,))
        thread.start()
        thread.join(0.19)
        self.assertFalse(thread.is_alive())


class Receipt(unittest.TestCase):
    def test_receipt(self) -> None:
        mode = Path("mode").read_text().strip()
        unlucky = os.urandom(1)[0] % 2 == 1 or mode == "always"
        if unlucky and mode == "other":
            raise KeyError(mode)
        self.assertFalse(unlucky, "the printer jams")

    def test_total(self) -> None:
        pass
