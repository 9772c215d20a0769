#!/usr/bin/env python3
"""Prints run/behaviours.def as a table in Markdown."""

import re
import sys
from pathlib import Path

STRING = r'"((?:[^"\\]|\\.)*)"'
ROW = re.compile(rf"(\w+),\s+RELEASE_(\w+),\s+((?:{STRING}\s*)+)\)")


def main() -> None:
    path = Path(__file__).resolve().parent.parent / "run/behaviours.def"
    print("| Release | Name | A new run |\n|---|---|---|")
    for source in re.split(r"^SINCE\(", path.read_text(), flags=re.MULTILINE)[1:]:
        row = ROW.match(source)
        if not row:
            sys.exit(f"{path}: invalid row {source.split(',')[0]}; the comment at the top of the file has its form")
        name, release, strings = row.group(1, 2, 3)
        text = re.sub(r"\\(.)", r"\1", "".join(re.findall(STRING, strings)))
        print(f"| {release.lower().replace('_', '.')} | `{name}` | {text} |")


if __name__ == "__main__":
    main()
