"""The cost of a run, which follows from what the run has done. scoreboard/README.md has the method and its error."""

import re
from collections.abc import Mapping
from pathlib import Path

TABLE = Path(__file__).resolve().parent.parent / "run/result/prices.def"
# Microseconds for each count of scoreboard/meter.c. They are the prices with which a hunt divides its own cost.
PRICES = {name: float(us) for name, us in re.findall(r"^PRICE\((\w+), (\d+)\)", TABLE.read_text(), re.MULTILINE)}


def price(counts: Mapping[str, int], prices: Mapping[str, float] = PRICES) -> float:
    """Returns the cost of a run with these counts, in microseconds."""
    return sum(prices[name] * counts[name] for name in prices)


def run_cost_us(counts: Mapping[str, int], reached_limit_s: int, cpu_us: int) -> int:
    """Returns what a search is charged for a run. `reached_limit_s` is 0, or the wall-clock limit that ended the run.

    The host's speed decides how far such a run has come, so it costs its limit instead. It costs nothing if it has used
    the CPU for less than half of that time, because simrun then usually repeats it with a longer limit.
    """
    if not reached_limit_s:
        return round(price(counts))
    limit_us = reached_limit_s * 10**6
    return limit_us if 2 * cpu_us >= limit_us else 0
