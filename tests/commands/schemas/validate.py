#!/usr/bin/python3
"""validate.py DIRECTORY -NAME FILE... [-NAME FILE...]

Checks files against DIRECTORY/NAME.schema.json, and prints what is wrong. A file has one or more JSON values.
"""

import json
import re
import sys
from pathlib import Path

from jsonschema import Draft7Validator
from jsonschema.exceptions import best_match


def values(path, has_comments):
    text = Path(path).read_text()
    if has_comments:
        text = re.sub(r'("(?:[^"\\\n]|\\.)*")|//.*', lambda match: match[1] or "", text)
    while True:  # an empty file is an error
        text = text.lstrip()
        value, end = json.JSONDecoder().raw_decode(text)
        yield value
        if not (text := text[end:].strip()):
            return


def validator(directory, name):
    return Draft7Validator(json.loads(Path(directory, f"{name}.schema.json").read_text()))


def complaints(directory, arguments):
    for argument, following in zip(arguments, [*arguments[1:], "-"], strict=True):
        if argument.startswith("-"):
            name = argument[1:]
            schema = validator(directory, name)
            if following.startswith("-"):
                yield f"no file for {name}"
            continue
        try:
            for value in values(argument, name == "config"):
                for error in schema.iter_errors(value):
                    error = best_match([error])
                    yield f"{argument}: {error.json_path}: {error.message[:300]}"
        except (OSError, ValueError) as error:
            yield f"{argument}: {error}"


if __name__ == "__main__":
    sys.exit("\n".join(dict.fromkeys(complaints(sys.argv[1], sys.argv[2:]))) or 0)
