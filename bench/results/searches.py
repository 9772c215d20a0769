"""The searches of bench/results/README.md, as arguments of the scoreboard, and their stored results."""

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

from bench.applications.bugs import read_bugs
from bench.measuring import Cost
from bench.scoreboard import run as scoreboard
from bench.scoreboard.parts import Parts, Share
from bench.scoreboard.rows import Row
from bench.scoreboard.scores import Score, score_bug

# No search with these seeds has filled a pool, selected a mutant or guided the design of the search.
SEEDS = (101, 102, 103)
FIXED = "|".join(f"{bug.name}-fixed" for bug in read_bugs())
SAFE = "safe$|^(git|sqlite-wal|sqlite-delete|redis-aof|redis-acl|nats-sync|mosquitto)$"
LAST = "^(raftlet|dragonboat|caspaxos)-(?!correct$)"
# A control is limited by its runs, so that a slow machine cannot hide a failure. The cap only ends a stuck hunt.
CONTROLS = f"--family controls --seed {SEEDS[0]} --runs 60 --cap 3600"

# In the order of their measurement. A set whose name begins with "reserved" has only such rows.
SETS = {
    "tuning pool": "--family pool --cap 20",
    "reserved pool": "--family pool --reserved --cap 20",
    "fixed versions": f"{CONTROLS} --rows '{FIXED}'",
    "safe settings": f"{CONTROLS} --rows '{SAFE}'",
    "libraries without a mutant": f"{CONTROLS} --rows unmutated$",
    "stores without a planted bug": f"{CONTROLS} --rows correct$",
    "tuning last": f"--cap 20 --rows '{LAST}'",
    # With this file system, the same searches can be compared with those of 0.8.0 and 0.9.0.
    "reserved last": f"--reserved --cap 20 --disk posix --rows '{LAST}'",
    "stores": "--family stores --cap 20",
    "applications": "--family applications --runs 1000 --cap 10",
    "reserved flaky": "--family flaky --reserved --cap 15 --beside loops",
    "mutants": "--family mutants --reserved --unexplained --beside dense",
    "races": "--family races --cap 2 --unexplained",
    "workloads": f"{CONTROLS} --rows workload$",
}
# These sets have CPU time instead of cost. The meter cannot follow simrun flaky, and the workloads give the speed.
UNMETERED = {"reserved flaky", "workloads"}


@dataclass
class Search:
    row: Row
    seed: int
    kind: str  # as Contender.search
    cost: Cost
    parts: Parts
    load: float

    @property
    def cpu_seconds(self) -> float:
        """Returns the CPU time of the search, without that of shrinking a library's finds afterwards."""
        return self.cost.cpu_seconds or self.cost.seconds

    def scores(self) -> dict[str, Score]:
        """Returns the score of each bug of the row."""
        library = self.row.library
        costs = {name: library.cost_of(name, self.cost) if library else self.cost for name in self.row.bug_names}
        return {name: score_bug(cost, self.row.cap) for name, cost in costs.items()}


class SearchSet:
    def __init__(self, name: str, metered: str, debug: str) -> None:
        self.name = name
        self.words = [shlex.quote(debug if name in UNMETERED else metered), "--all", *shlex.split(SETS[name])]
        if "--seed" not in self.words:
            self.words += [f"--seed={seed}" for seed in SEEDS]
        self.args = scoreboard.parse_arguments([*self.words, "--table"])
        self.contenders = scoreboard.read_contenders(self.args)
        rows = scoreboard.select_rows(self.args)
        self.rows = [row for row in rows if row.reserved or not name.startswith("reserved")]

    def command(self, row: Row) -> list[str]:
        return [scoreboard.__file__, *self.words, "--rows", f"^{re.escape(row.name)}$"]

    def stored(self, row: Row) -> Iterator[Search]:
        for who in self.contenders:
            for seed in self.args.seed:
                if stored := scoreboard.stored_search(row, who, seed, self.args):
                    parts = {part: Share(*share) for part, share in stored["parts"].items()}
                    yield Search(row, seed, who.search, Cost(**stored["cost"]), parts, stored["load"])

    def missing(self) -> list[Row]:
        return [row for row in self.rows if len(list(self.stored(row))) < len(self.args.seed) * len(self.contenders)]
