import resource
import threading
import time
import unittest


class Late(unittest.TestCase):
    def test_worker(self):
        self.assertEqual(resource.getrlimit(resource.RLIMIT_NOFILE)[0], 777)
        done = []

        def work():
            time.sleep(0.001)
            done.append(True)

        threading.Thread(target=work).start()
        time.sleep(0.195)
        self.assertTrue(done)
