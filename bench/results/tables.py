"""The tables of bench/results/README.md. Each stands between the lines `<!-- table: NAME -->` and `<!-- end -->`."""

import re
from collections import Counter
from statistics import median

from bench.jobs.measure import jobs_table
from bench.measuring import CannotMeasure, Json, machine
from bench.results.searches import UNMETERED, Search
from bench.results.speed import LOOPS
from bench.scoreboard.libraries import ALL_LABELS
from bench.scoreboard.parts import Share, add_up
from bench.scoreboard.scores import Column, markdown, ratio, score_control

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


def by_seed(searches: list[Search]) -> dict[int, list[Search]]:
    return {seed: [s for s in searches if s.seed == seed] for seed in sorted({search.seed for search in searches})}


def scores_of(searches: list[Search]) -> Column:
    return {(name, search.seed): score for search in searches for name, score in search.scores().items()}


def only_with_posix(searches: list[Search]) -> int:
    """Returns how many of the explained bugs no real file system shows."""
    return sum(s.scores()[name].is_good for s in searches for name in s.row.posix_bugs if name in s.row.bug_names)


def totals(scores: Column) -> list[int]:
    """The bugs, those shown, and those explained."""
    own = scores.values()
    return [len(own), sum(s.failed_seconds is not None for s in own), sum(s.is_good for s in own)]


def measurement(version: str, sets: Sets, speed: Json) -> str:
    searches = [search for own in sets.values() for search in own]
    seconds = speed["seconds"] + sum(search.cpu_seconds for search in searches)
    line: list[object] = [version, machine(), round(seconds / 60), f"{median(s.load for s in searches):.1f}"]
    return markdown(["Version and commit", "Machine", "CPU minutes", "Median load average"], [line])


def cost_and_time(sets: Sets) -> str:
    """Returns the table that compares the cost of each set's searches with their CPU time."""
    lines: Lines = []
    for title, searches in sets.items():
        if title not in UNMETERED:
            cost, time = sum(s.cost.seconds for s in searches), sum(s.cpu_seconds for s in searches)
            lines.append([title, len(searches), round(cost), round(time), f"{time / cost:.2f}"])
    return markdown(["Set", "Searches", "Seconds of cost", "CPU seconds", "CPU time / cost"], lines)


def libraries(sets: Sets) -> str:
    kinds = ALL_LABELS[1:]
    lines: Lines = []
    for title, searches in sets.items():
        cap = searches[0].row.cap
        for seed, own in by_seed(searches).items():
            labels = [label for s in own if s.row.library for label in s.row.library.labels(s.cost, cap)]
            # Nobody may study a reserved bug, so it is not known which of them need posix.
            posix = "" if own[0].row.reserved else only_with_posix(own)
            lines.append([title, seed, *totals(scores_of(own)), posix, len(labels), *map(labels.count, kinds)])
    heading = ["Stores", "Seed", "Bugs", "Shown", "Explained", "Of those, only with posix", "Finds"]
    return markdown([*heading, *(kind.capitalize() for kind in kinds)], lines)


def misses(searches: list[Search]) -> str:
    """Returns a paragraph for the bugs that no seed shows, and one for those that are shown but never explained."""
    scores = scores_of(searches).items()
    shown = {name for (name, _), score in scores if score.failed_seconds is not None}
    missed = {name for (name, _), _ in scores} - shown
    unexplained = shown - {name for (name, _), score in scores if score.is_good}
    text = f"\nMissed with every seed: {listed([*missed])}.\n"
    return text + (f"\nShown, but never explained: {listed([*unexplained])}.\n" if unexplained else "")


def applications(searches: list[Search]) -> str:
    lines: Lines = [[seed, *totals(scores_of(own))] for seed, own in by_seed(searches).items()]
    return markdown(["Seed", "Bugs", "Shown", "Explained"], lines) + misses(searches)


def flaky(searches: list[Search]) -> str:
    """Returns the table of flaky tests. It counts the searches of each test, and gives their median CPU time."""

    def line(title: str, own: list[Search]) -> list[object]:
        hunts, loops = (scores_of([search for search in own if search.kind == kind]) for kind in ("hunt", "loops"))
        cells: list[object] = [title, *totals(hunts), totals(loops)[1]]
        for scores in (hunts, loops):
            times = [score.failed_seconds for score in scores.values() if score.failed_seconds is not None]
            cells.append(f"{median(times):.1f}" if times else "")
        return cells

    names = sorted({search.row.name for search in searches})
    lines = [line(f"`{name}`", [search for search in searches if search.row.name == name]) for name in names]
    heading = ["Test", "Searches", "simrun: fails", "simrun: explained", "Loops: fail"]
    return markdown([*heading, "simrun: seconds", "Loops: seconds"], [*lines, line("**All**", searches)])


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
    return markdown([*heading, "Hunts that did not pass"], lines)


def last_bugs(searches: list[Search]) -> str:
    """Returns the table of the systems with one bug left. It names no reserved bug, so that none guides the search."""
    lines: Lines = []
    for title, reserved in (("reserved", True), ("tuning", False)):
        for seed, own in by_seed([search for search in searches if search.row.reserved == reserved]).items():
            scores = scores_of(own)
            shown = sorted(score.failed_seconds for score in scores.values() if score.failed_seconds is not None)
            times = [f"{seconds:.0f}" for seconds in (shown[0], shown[-1])] if shown else ["", ""]
            lines.append([title, seed, *totals(scores), only_with_posix(own), *times])
    heading = ["Bugs", "Seed", "Hunts", "Shown", "Explained", "Of those, only with posix"]
    return markdown([*heading, "Seconds, from", "to"], lines)


def mutants(searches: list[Search]) -> str:
    lines: Lines = []
    for title, reserved in (("reserved", True), ("tuning", False)):
        own = [search for search in searches if search.row.reserved == reserved]
        hunts, sweeps = (scores_of([s for s in own if s.kind == kind]) for kind in ("unexplained", "dense"))
        time = ratio(sweeps, hunts, sorted({search.row.name for search in own}), lambda score: score.seconds)
        assert time and time.interval
        found = (sum(score.is_good for score in column.values()) for column in (hunts, sweeps))
        lines.append([title, len(hunts), *found, *(f"{value:.2f}" for value in (time.mean, *time.interval))])
    heading = ["Mutants", "Searches", "Hunt: found", "Sweep: found", "Sweep's cost, as a ratio"]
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
    # Under -vary, the log numbers the runs of each combination of values apart, so the pool credits no generator.
    families = {"Last bugs": sets["tuning last"]}
    families |= {name.title(): sets[name] for name in ("applications", "mutants", "races")}
    return speed_tables(version, speed) | {
        "measurement": measurement(version, sets, speed),
        "cost": cost_and_time(sets),
        "pool": libraries({"reserved": reserved, "tuning": tuning}),
        "last": last_bugs(sets["reserved last"] + sets["tuning last"]),
        "stores": libraries({"old releases": stores}) + misses(stores),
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
