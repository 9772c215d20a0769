"""The statistics of a cell: the searches of one kind that one binary made for one bug."""

import math
import statistics
from dataclasses import dataclass

MINUTE = 60
TAIL = 0.025  # on each side of an interval
HEADING = (
    f"{'finds':>7} {'CPU s':>6} {'per min':>7} {'95% interval':>13} {'median s':>8} {'in 1 min':>8}"
    f" {'runs':>6} {'syscalls':>10} {'other':>5}"
)


@dataclass
class Result:
    """One search, and a line of the results file. The attempt is its seed."""

    bug: str
    revision: int
    binary: str
    search: str
    attempt: int
    found: int
    runs: int
    syscalls: int
    seconds: float
    other_failures: int


def poisson_mean(count: int, probability: float) -> float:
    """The mean at which a Poisson variable is at most count with this probability, by bisection."""
    low, high = 0.0, 2.0 * count + 10
    for _ in range(50):
        mean = (low + high) / 2
        at_most = sum(math.exp(k * math.log(mean) - mean - math.lgamma(k + 1)) for k in range(count + 1))
        low, high = (mean, high) if at_most > probability else (low, mean)
    return low


def poisson_interval(count: int) -> tuple[float, float]:
    """Garwood's exact interval. The normal approximation is wrong for the few finds of a cell."""
    return poisson_mean(count - 1, 1 - TAIL) if count else 0, poisson_mean(count, TAIL)


def median_seconds(cell: list[Result]) -> str:
    """A search without a find counts with its cost. The median is marked > if more time could raise it."""
    value = statistics.median(r.seconds for r in cell)
    is_bound = value != statistics.median(r.seconds if r.found else math.inf for r in cell)
    return f"{'>' * is_bound}{value:.1f}"


def within_a_minute(cell: list[Result]) -> str:
    """A search that was stopped earlier without a find is left out, because it might still have made one."""
    decided = [r for r in cell if r.found or r.seconds >= MINUTE]
    left_out = f"+{len(cell) - len(decided)}" if len(decided) < len(cell) else ""
    return f"{sum(r.found for r in decided if r.seconds <= MINUTE)}/{len(decided)}{left_out}"


def columns(cell: list[Result]) -> str:
    finds, seconds = sum(r.found for r in cell), sum(r.seconds for r in cell)
    minutes = max(seconds, 0.01) / MINUTE  # the results file has hundredths
    low, high = (bound / minutes for bound in poisson_interval(finds))
    rate = f"{finds / minutes:.2f}" if finds else f"<{high:.2f}"
    return (
        f"{f'{finds}/{len(cell)}':>7} {seconds:6.0f} {rate:>7} {f'{low:.2f}-{high:.2f}':>13}"
        f" {median_seconds(cell):>8} {within_a_minute(cell):>8} {sum(r.runs for r in cell):6}"
        f" {sum(r.syscalls for r in cell):10} {sum(r.other_failures for r in cell):5}"
    )
