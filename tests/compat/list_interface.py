#!/usr/bin/env python3
"""Prints the options of each command, and the MCP tools, as a list with one fact in a line.

To rewrite the committed list: tests/compat/list_interface.py ./simrun >tests/compat/interface.txt
"""

import json
import re
import subprocess
import sys


def call(binary, *words, text=""):
    return subprocess.run(
        [binary, *words], input=text, stdout=subprocess.PIPE, text=True, timeout=120, check=True
    ).stdout


def options(binary):
    commands = re.search(r"^commands.*?\n\n", call(binary, "help", "all"), re.MULTILINE | re.DOTALL)[0]
    for command in re.findall(r"^  ([a-z][a-z-]*) ", commands, re.MULTILINE):
        yield f"command {command}"
        if command == "help":
            continue
        text = call(binary, "help", command).partition("options of run for")[0]
        if "the same as for run" in text:
            text += call(binary, "help", "run")
        for option in re.findall(r"^  (-[a-zA-Z]\S*(?: \S+)?)", text, re.MULTILINE):
            yield f"option {command} {option}"


def tools(binary):
    requests = [
        {"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2024-11-05"}},
        {"jsonrpc": "2.0", "id": 2, "method": "tools/list"},
    ]
    answers = call(binary, "mcp", text="".join(json.dumps(request) + "\n" for request in requests))
    for tool in json.loads(answers.splitlines()[-1])["result"]["tools"]:
        schema = tool["inputSchema"]
        yield " ".join(["tool", tool["name"], "requires", *sorted(schema.get("required", []))])
        for name, argument in schema["properties"].items():
            items = f" of {argument['items']['type']}" if "items" in argument else ""
            yield f"argument {tool['name']} {name} {argument['type']}{items}"


print(*sorted({*options(sys.argv[1]), *tools(sys.argv[1])}), sep="\n")
