#!/usr/bin/env python3
r"""Copies simrun(1) from standard input to standard output, and writes its lists of options anew.

Usage: manual_page.py SIMRUN

The options come from `simrun help`, which prints their tables. Each list stands between two comments:

    .\" options COMMAND [BASE]
    .\" end

The list leaves out the options for which the command BASE, by default run, has the same help. With "-" as BASE, it
names those at its end. The options of the topic "reproduction" are only in the list of that name.
"""

import re
import subprocess
import sys
import textwrap
from functools import cache
from typing import NamedTuple

HELP_COLUMN = 26  # as in option_help() of cli/options.c
RARE_TOPIC = "reproduction"


class Option(NamedTuple):
    usage: str  # such as "seed N"
    help: str
    group: str

    @property
    def name(self) -> str:
        return self.usage.split()[0]


@cache
def options_of(simrun: str, command: str) -> list[Option]:
    text = subprocess.run([simrun, "help", command], check=True, stdout=subprocess.PIPE, text=True).stdout
    options: list[Option] = []
    group = ""
    for line in re.split(r"(?m)^options.*:\n", text)[1].splitlines():
        if line.startswith("  -"):
            usage_fills_line = line[HELP_COLUMN - 1 : HELP_COLUMN] != " "
            column = len(line) if usage_fills_line else HELP_COLUMN
            options.append(Option(line[3:column].strip(), line[column:], group))
        elif line.startswith(" " * HELP_COLUMN):
            options[-1] = options[-1]._replace(help=f"{options[-1].help} {line.strip()}".strip())
        elif re.fullmatch(r" \S.*:", line):
            group = line.strip(" :")
        elif line:
            break
    return options


def text_lines(text: str) -> list[str]:
    """Returns the text as lines of mdoc, in which each sentence begins a line and no line is a macro."""
    escaped = text.replace("\\", r"\e").replace("()", r"\&()")  # mandoc would ask for markup of a function's name
    sentences = re.split(r"(?<=\.) +", escaped)
    lines = [line for part in sentences for line in textwrap.wrap(part, 76, break_on_hyphens=False)]
    return [rf"\&{line}" if line[0] in ".'" else line for line in lines]


def tagged_list(options: list[Option]) -> list[str]:
    lines = []
    for group in dict.fromkeys(option.group for option in options):
        if group:
            lines += [".Pp", f".Sy {group.capitalize()}"]
        lines.append(".Bl -tag -width Ds")
        for option in options:
            if option.group == group:
                lines += [".It Fl " + option.usage.replace(" ", " Ar ", 1), *text_lines(option.help)]
        lines.append(".El")
    return lines


def option_list(simrun: str, command: str, base: str = "run") -> list[str]:
    options = options_of(simrun, command)
    if command == RARE_TOPIC:
        return tagged_list(options)
    rare = {option.usage for option in options_of(simrun, RARE_TOPIC)}
    options = [option for option in options if option.usage not in rare]
    if command == "run":
        return tagged_list(options)
    described = {(option.usage, option.help) for option in options_of(simrun, "run" if base == "-" else base)}
    shared = [option for option in options if option.group and (option.usage, option.help) in described]
    lines = tagged_list([option._replace(group="") for option in options if option not in shared])
    if base == "-" and shared:
        lines += [".Pp", "It also takes these options of", ".Cm run :"]
        lines += [f".Fl {option.name} {'.' if option is shared[-1] else ','}" for option in shared]
    return lines


def main() -> None:
    def rewrite(match: re.Match[str]) -> str:
        return "\n".join([match[1], *option_list(sys.argv[1], *match[2].split()), match[3]])

    sys.stdout.write(re.sub(r'(?ms)^(\.\\" options ([^\n]*))$.*?^(\.\\" end)$', rewrite, sys.stdin.read()))


if __name__ == "__main__":
    main()
