"""Whether reference_map.tsv names tests that there are. Standard input: the names that tests/sdk/properties.sh has printed.

In the last column, "a name" is a test of properties.sh, or the beginning of several ("a name: verdict"); "file.sh, "a name"" one
of that script; "…" and MODEL stand for anything. test_of_unit (`sdk_test` …), TestOfGo and files must be there, too."""
import pathlib
import re
import sys

top = pathlib.Path(__file__).resolve().parents[2]
ran = [line.rstrip("\n") for line in sys.stdin]


def text(path):
    return (top / path).read_text() if (top / path).is_file() else ""


units = {p.stem: p.read_text() for p in (top / "tests/unit").glob("*/*_test.c")}
go = "".join(p.read_text() for p in (top / "sdk/go").glob("*_test.go"))
rows = 0
for number, line in enumerate(text("tests/sdk/reference_map.tsv").splitlines(), 1):
    cells = line.split("\t")
    if not line or line.startswith("#"):
        continue
    rows += 1
    shown = cells[-1]
    complain = lambda what: print(f"tests/sdk/reference_map.tsv:{number}: {what}")
    for script, name in re.findall(r'(?:([\w/]+\.sh), )?"([^"]+)"', shown):
        pattern = re.escape(name).replace("…", ".*").replace("MODEL", "[a-z-]+")
        if script:
            if name not in text(f"tests/{script}"):
                complain(f"tests/{script} has no test '{name}'")
        elif not any(re.fullmatch(pattern + "(: .*)?", r) for r in ran):
            complain(f"tests/sdk/properties.sh has no test '{name}'")
    for unit, names in re.findall(r"`(\w+_test)`((?: [a-z]+(?:_[a-z]+)+,?)*)", shown):
        if unit not in units:
            complain(f"there is no tests/unit/*/{unit}.c")
        for name in re.findall(r"\w+", names):
            if name not in units.get(unit, ""):
                complain(f"{unit} has no test {name}")
    for name in re.findall(r"`(Test\w+)`", shown):
        if f"func {name}(" not in go:
            complain(f"sdk/go has no test {name}")
    for path in re.findall(r"\btests/[\w/]+\.\w+|\bexamples/\w+", shown):
        if not (top / path).exists():
            complain(f"there is no {path}")
if rows < 50:
    print(f"tests/sdk/reference_map.tsv: only {rows} rows were understood")
