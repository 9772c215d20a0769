import copy
import os
import pickle
import random
import sys
import unittest

LOADING = os.urandom(8).hex()
MODULES = set(sys.modules)
generators = {"unseeded": random.Random(), "seeded": random.Random(0), "later": random.Random()}
generators["later"].seed(a=7)
generators["copied"] = copy.copy(generators["seeded"])
generators["unseeded"].randbytes(10000)


class Dice(unittest.TestCase):
    def test_roll(self) -> None:
        print(f" imported={sorted(set(sys.modules) - MODULES)}")
        pickle.loads(pickle.dumps(random.seed))
        print(f" loading={LOADING} module={random.getrandbits(60)}")
        for name, generator in generators.items():
            print(f" {name}={generator.getrandbits(60)}")
