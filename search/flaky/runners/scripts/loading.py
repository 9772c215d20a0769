"""Marks the end of a runner's loading, from which many runs continue.

Runs get this text in a variable, and the scripts that start a runner execute it.
"""

import sys
import weakref

MAY_BE_SEEDED = "random" in sys.modules  # by sitecustomize or a .pth file

import random  # noqa: E402


class Loading:
    """Notes the generators that take their seed from the system, because all those runs would share their numbers."""

    def __init__(self) -> None:
        module = vars(random)
        self.unseeded = weakref.WeakValueDictionary({} if MAY_BE_SEEDED else {id(module["_inst"]): module["_inst"]})
        self.seed = random.Random.seed
        for name in "seed", "setstate":
            self.watch(name)
            module[name] = getattr(module["_inst"], name)

    def watch(self, name: str) -> None:
        original = getattr(random.Random, name)

        def watched(generator: random.Random, *args: object, **more: object) -> None:
            original(generator, *args, **more)
            if name == "seed" and (args[0] if args else more.get("a")) is None:
                self.unseeded[id(generator)] = generator
            else:
                self.unseeded.pop(id(generator), None)

        watched.__name__ = name  # pickle finds a method by it
        setattr(random.Random, name, watched)

    def end(self) -> bytes:
        """Returns what this run is to test."""
        with open("/dev/simrun/output", "r+b", buffering=0) as simrun:
            simrun.write(b'{"simrun":"loaded"}\n')
            answer = simrun.read()
        for generator in list(self.unseeded.values()):
            self.seed(generator)
        return answer
