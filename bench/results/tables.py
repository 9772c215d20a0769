"""The tables of bench/results/README.md. Each stands between the lines `<!-- table: NAME -->` and `<!-- end -->`."""

import re
from collections import Counter
from statistics import median

from bench.jobs.measure import jobs_table
from bench.measuring import CannotMeasure, Json, machine
from bench.results.searches import SHORT_SECONDS, Search
from bench.results.speed import LOOPS
from bench.scoreboard.libraries import ALL_LABELS
from bench.scoreboard.parts import Share, add_up
from bench.scoreboard.scores import Score, markdown, ratio, score_control

TABLE = re.compile(r"^(<!-- table: ([\w ]+) -->\n).*?^(?=<!-- end -->$)", re.MULTILINE | re.DOTALL)
HUNTS = {
    "redis-workload": "Redis, a primary and its replica",
    "postgres-workload": "PostgreSQL, one server",
    "etcd-workload": "etcd, three members",
}
Sets = dict[str, list[Search]]
Lines = list[list[object]]


def listed(names: list[str]) -> str:
    return ", ".join(f"`{name}`" for name in sorted(names)) or "none"


def scores_of(searches: list[Search], cap: float = 0) -> dict[str, Score]:
    return {name: score for search in searches for name, score in search.scores(cap).items()}


def totals(scores: dict[str, Score]) -> list[int]:
    """The bugs, those shown, and those explained."""
    own = scores.values()
    return [len(own), sum(s.failed_seconds is not None for s in own), sum(s.is_good for s in own)]


def measurement(version: str, sets: Sets, speed: Json) -> str:
    searches = [search for own in sets.values() for search in own]
    seconds = speed["seconds"] + sum(search.cost.seconds + search.cost.later_seconds for search in searches)
    line: list[object] = [version, machine(), round(seconds / 60), f"{median(s.load for s in searches):.1f}"]
    return markdown(["Version and commit", "Machine", "CPU minutes", "Median load average"], [line])


def libraries(readings: list[tuple[str, list[Search], float]]) -> str:
    """A reading is a title, its searches, and the CPU time at which they are read; 0 is their end."""
    kinds = ALL_LABELS[1:]
    lines: Lines = []
    for title, searches, seconds in readings:
        for seed in sorted({search.seed for search in searches}):
            own, cap = [search for search in searches if search.seed == seed], seconds or searches[0].row.cap
            labels = [label for s in own if s.row.library for label in s.row.library.labels(s.cost, cap)]
            lines.append([title, f"{cap:g}", seed, *totals(scores_of(own, cap)), len(labels)])
            lines[-1] += map(labels.count, kinds)
    heading = ["Stores", "CPU seconds each", "Seed", "Bugs", "Shown", "Explained", "Finds"]
    return markdown([*heading, *(kind.capitalize() for kind in kinds)], lines)


def misses(searches: list[Search]) -> str:
    scores = scores_of(searches)
    missed = [name for name, score in scores.items() if score.failed_seconds is None]
    unexplained = [name for name, score in scores.items() if not score.is_good and name not in missed]
    return f"\nMissed: {listed(missed)}.\n" + f"\nShown, but not explained: {listed(unexplained)}.\n" * bool(
        unexplained
    )


def applications(searches: list[Search]) -> str:
    scores = scores_of(searches)
    caps = (5, 10, searches[0].row.cap)
    lines: Lines = [[f"{cap:g}", len(scores), totals(scores_of(searches, cap))[2]] for cap in caps]
    missed = [name for name, score in scores.items() if not score.is_good]
    return markdown(["CPU seconds each", "Bugs", "Explained"], lines) + f"\nMissed: {listed(missed)}.\n"


def flaky(searches: list[Search]) -> str:
    hunts, loops = (scores_of([search for search in searches if search.kind == kind]) for kind in ("hunt", "loops"))
    lines: Lines = []
    for name, hunt in sorted(hunts.items()):
        times = hunt.failed_seconds, hunt.seconds if hunt.is_good else None, loops[name].failed_seconds
        lines.append([f"`{name}`", *("missed" if seconds is None else f"{seconds:.2f}" for seconds in times)])
    lines.append([f"**Tests, of {len(hunts)}**", *totals(hunts)[1:], totals(loops)[1]])
    return markdown(["Test", "simrun: fails", "simrun: explained", "Loops: fail"], lines)


def controls(sets: Sets) -> str:
    """Returns the table of the systems that should pass. A hunt that has not failed must have made all its runs."""
    lines: Lines = []
    for title, searches in sets.items():
        if searches[0].row.family == "controls":
            failed = [s.row.name for s in searches if score_control(s.cost, s.row.runs).outcome == "FAILED"]
            if short := [s.row.name for s in searches if s.cost.runs < s.row.runs and s.row.name not in failed]:
                raise CannotMeasure(f"the hunts of {listed(short)} have ended before their last run")
            runs = map(sum, zip(*((s.cost.runs, s.cost.passes, s.cost.excused) for s in searches), strict=True))
            lines.append([title, len(searches), searches[0].row.runs, *runs, listed(failed)])
    heading = ["Systems", "Hunts", "Runs each", "All runs", "Passed", "Excused"]
    return markdown([*heading, "Hunts that failed"], lines)


def last_bugs(searches: list[Search]) -> str:
    """Returns the table of the systems with one bug left. It names no reserved bug, so that none guides the search."""
    lines: Lines = []
    for title, reserved in (("reserved", True), ("tuning", False)):
        for seed in sorted({search.seed for search in searches}):
            own = scores_of([s for s in searches if s.row.reserved == reserved and s.seed == seed]).values()
            shown = sorted(score.seconds for score in own if score.is_good)
            times = [f"{seconds:.0f}" for seconds in (shown[0], shown[-1])] if shown else ["", ""]
            lines.append([title, seed, len(own), len(shown), *times])
    return markdown(["Bugs", "Seed", "Hunts", "Shown", "CPU seconds, from", "to"], lines)


def mutants(searches: list[Search]) -> str:
    lines: Lines = []
    for title, reserved in (("reserved", True), ("tuning", False)):
        own = [search for search in searches if search.row.reserved == reserved]
        hunts, sweeps = (
            {(s.row.name, s.seed): s.scores()[s.row.name] for s in own if s.kind == kind}
            for kind in ("unexplained", "dense")
        )
        time = ratio(sweeps, hunts, sorted({search.row.name for search in own}), lambda score: score.seconds)
        assert time and time.interval
        found = (sum(score.is_good for score in column.values()) for column in (hunts, sweeps))
        lines.append([title, len(hunts), *found, *(f"{value:.2f}" for value in (time.mean, *time.interval))])
    heading = ["Mutants", "Searches", "Hunt: found", "Sweep: found", "Sweep's CPU time, as a ratio"]
    return markdown([*heading, "95 % interval, from", "to"], lines)


def generators(families: Sets) -> str:
    """Reserved bugs are left out, because this table guides the search."""
    led, joined, parts = Counter[tuple[str, str]](), Counter[str](), []
    for title, searches in families.items():
        for search in (search for search in searches if search.parts and not search.row.reserved):
            parts.append(search.parts)
            for score in search.scores().values():
                if score.is_good or (search.row.library and score.failed_seconds is not None):
                    lead, *others = search.cost.generators.get(str(score.runs), ["unknown"])
                    led[lead, title] += 1
                    joined.update(others)
    shares = add_up(parts)
    lines: Lines = []
    for name in sorted({*shares, *joined, *(lead for lead, _ in led)}):
        share, finds = shares.get(name, Share()), (led[name, title] for title in families)
        lines.append([f"`{name}`", *finds, joined[name], share.runs, f"{share.seconds:.1f}"])
    return markdown(["Generator", *families, "Joined", "Runs", "CPU seconds"], lines)


def hunts(searches: list[Search]) -> str:
    lines: Lines = []
    for search in (search for search in searches if search.row.name in HUNTS):
        cost = search.cost
        times = sum(share.seconds for share in search.parts.values()), cost.supervisor_seconds
        searched = cost.symptom_seconds or cost.seconds  # without the explanation of a find
        rates = 60 * cost.runs / searched, *(1e6 * seconds / cost.syscalls for seconds in times)
        lines.append([HUNTS[search.row.name], search.seed, cost.runs, *map(round, rates)])
    return markdown(["Hunt", "Seed", "Runs", "Runs a CPU minute", "µs a syscall", "Of those, in the supervisor"], lines)


def measured_jobs(version: str, results: list[Json]) -> str:
    """Returns the table of jobs. It names its own version and machine, because it can be measured by itself."""
    return f"{jobs_table(results)}\nMeasured with {version} on {machine()}.\n"


def speed_tables(version: str, speed: Json) -> dict[str, str]:
    figures = speed["figures"]
    loops = {"a bare notification": figures["call"]["reference"]}
    loops |= {title: figures[name]["value"] for name, title in LOOPS.items()}
    histories: Lines = [[title, f"{time:.2f}", round(size)] for title, (time, size) in speed["histories"].items()]
    return {
        "loops": markdown(
            ["In a tight loop", "µs"], [[title, f"{ns / 1000:#.2g}".rstrip(".")] for title, ns in loops.items()]
        ),
        "jobs": measured_jobs(version, speed["jobs"]),
        "histories": markdown(["History", "CPU seconds", "MiB"], histories),
    }


def all_tables(version: str, sets: Sets, speed: Json) -> dict[str, str]:
    reserved, tuning, stores = sets["reserved pool"], sets["tuning pool"], sets["stores"]
    families = {"Stores": sets["usual values"]}
    families |= {name.title(): sets[name] for name in ("applications", "mutants", "races")}
    return speed_tables(version, speed) | {
        "measurement": measurement(version, sets, speed),
        "pool": libraries([("reserved", reserved, SHORT_SECONDS), ("reserved", reserved, 0), ("tuning", tuning, 0)]),
        "last": last_bugs(sets["last"]),
        "stores": libraries([("old releases", stores, 0)]) + misses(stores),
        "applications": applications(sets["applications"]),
        "flaky": flaky(sets["reserved flaky"]),
        "controls": controls(sets),
        "mutants": mutants(sets["mutants"]),
        "generators": generators(families),
        "hunts": hunts(sets["workloads"]),
    }


def fill_some(page: str, tables: dict[str, str]) -> str:
    """Returns the page with these tables replaced. Its other tables stay."""
    if missing := tables.keys() - {place[2] for place in TABLE.finditer(page)}:
        raise CannotMeasure(f"the page and the measurement must both have the table '{min(missing)}'")
    return TABLE.sub(lambda place: f"{place[1]}\n{tables[place[2]]}\n" if place[2] in tables else place[0], page)


def fill(page: str, tables: dict[str, str]) -> str:
    """No table may stay from an earlier measurement, or be left out."""
    if stale := {place[2] for place in TABLE.finditer(page)} - tables.keys():
        raise CannotMeasure(f"the page and the measurement must both have the table '{min(stale)}'")
    return fill_some(page, tables)
