"""The arithmetic and the table of the scoreboard."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from statistics import geometric_mean

from bench.measuring import Cost

TICK_SECONDS = 0.01
WIDTH = 26


@dataclass
class Score:
    outcome: str  # of a bug: found or MISS; of a control: passed, FAILED, or short if it made too few runs
    runs: int
    symptom_runs: int
    seconds: float

    @property
    def is_good(self) -> bool:
        return self.outcome in ("found", "passed")


Column = dict[tuple[str, int], Score]  # by row and seed


def score_bug(cost: Cost, cap: float) -> Score:
    """A miss counts at the cap, also if the search ended earlier."""
    found = cost.found and cost.seconds <= cap
    seconds = max(cost.seconds, TICK_SECONDS) if found else cap
    return Score("found" if found else "MISS", cost.runs, cost.symptom_runs or cost.runs, seconds)


def score_control(cost: Cost, runs: int) -> Score:
    outcome = "FAILED" if cost.found or cost.other_failures else "passed" if cost.passes >= runs else "short"
    return Score(outcome, cost.runs, cost.runs, max(cost.seconds, TICK_SECONDS))


def ratio(column: Column, base: Column, names: list[str], value: Callable[[Score], float]) -> float | None:
    """The geometric mean over the seeds that both have, and then over the rows, so that each row weighs the same."""
    rows = [[value(column[k]) / value(base[k]) for k in column if k in base and k[0] == name] for name in names]
    means = [geometric_mean(row) for row in rows if row]
    return geometric_mean(means) if means else None


def cell(score: Score | None) -> str:
    if not score:
        return "-"
    runs = f"({score.symptom_runs}) " * (score.symptom_runs != score.runs) + str(score.runs)
    return f"{'' if score.is_good else score.outcome} {runs} {score.seconds:6.1f} s"


def line(title: str, cells: list[str]) -> str:
    return f"{title:36}" + "".join(f"{text:>{WIDTH}}" for text in cells)


def row_lines(names: list[str], columns: list[Column]) -> Iterator[str]:
    for name in names:
        for key in sorted({key for column in columns for key in column if key[0] == name}) or [(name, 0)]:
            yield line(f"  {name} {key[1] or ''}", [cell(column.get(key)) for column in columns])


def summary_lines(names: list[str], columns: list[Column]) -> Iterator[str]:
    scores = [[score for key, score in column.items() if key[0] in names] for column in columns]
    totals = [f"{sum(s.is_good for s in own)} of {len(own)} {sum(s.seconds for s in own):6.1f} s" for own in scores]
    yield line("  found or passed", totals)
    values: dict[str, Callable[[Score], float]] = {
        "CPU time": lambda score: score.seconds,
        "runs": lambda score: score.runs,
        "runs to the symptom": lambda score: score.symptom_runs,
    }
    for title, value in values.items() if len(columns) > 1 else []:
        ratios = [ratio(column, columns[0], names, value) for column in columns]
        yield line(f"  ratio of {title}", [f"{r:.2f}" if r else "-" for r in ratios])
