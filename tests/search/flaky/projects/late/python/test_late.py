import threading
import time
import unittest


class Stages(unittest.TestCase):
    def advance(self):
        self.stage = 1
        self.stage = 2

    def test_stages(self):
        self.stage = 0
        threading.Thread(target=self.advance).start()
        time.sleep(0.1)
        self.assertNotEqual(self.stage, 1)
