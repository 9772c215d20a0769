"""Prints each path of the JSON or JSON Lines files once, with its type. jq takes seconds for one trace."""

import json
import sys
from pathlib import Path


def paths(value, path):
    if value is not None:
        yield path, "number" if type(value) in (int, float) else type(value).__name__
    if isinstance(value, dict):
        for key, member in value.items():
            yield from paths(member, f"{path}.{key}")
    elif isinstance(value, list):
        for element in value:
            yield from paths(element, f"{path}[]")


for file in map(Path, sys.argv[1:]):
    text = file.read_bytes()
    try:
        values = [json.loads(text)]
    except json.JSONDecodeError:
        values = map(json.loads, text.splitlines())
    for path, kind in {pair for value in values for pair in paths(value, file.name + " ")}:
        print(path, kind)
