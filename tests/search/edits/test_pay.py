"""A client of tests/faults/answers/bank.c whose retry can repeat a payment."""

import http.client
import time
import unittest


def call(method, path, body=None):
    while True:
        connection = http.client.HTTPConnection("127.0.0.1", 8080, timeout=1)
        try:
            connection.request(method, path, body)
            reply = connection.getresponse()
            if reply.status == 200:
                return int(reply.read()[2:])
        except (OSError, ValueError, http.client.HTTPException):  # http.client accepts a cut header
            pass
        finally:
            connection.close()
        time.sleep(1)


class Payments(unittest.TestCase):
    def test_charge(self):
        call("POST", "/0", b"amount=5")
        time.sleep(1)
        self.assertLessEqual(call("GET", "/"), 1)
