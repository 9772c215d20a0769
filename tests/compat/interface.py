"""The options of each command, and the MCP tools, as a list with one fact in a line.

interface.py list BINARY         prints the list of a release, for interfaces/COMMIT.txt
interface.py check BINARY FILE   prints the lines of a list that BINARY breaks
"""

import json
import re
import subprocess
import sys
from pathlib import Path


def call(binary, *words, text=""):
    done = subprocess.run(
        [binary, *words], input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120
    )
    return done.returncode, done.stdout


def options(binary):
    status, overview = call(binary, "help", "all")
    if status != 0:  # before 0.2.0, -h printed everything
        overview = call(binary, "-h")[1]
    commands = re.search(r"^commands.*?\n\n", overview, re.MULTILINE | re.DOTALL)[0]
    for command in re.findall(r"^  ([a-z][a-z-]*) ", commands, re.MULTILINE):
        if command == "help":
            continue
        text = call(binary, "help", command)[1].partition("options of run for")[0]
        if "the same as for run" in text:
            text += call(binary, "help", "run")[1]
        for option in re.findall(r"^  (-[a-zA-Z]\S*(?: \S+)?)", text, re.MULTILINE):
            yield f"option {command} {option}"


def tools(binary):
    requests = [
        {"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2024-11-05"}},
        {"jsonrpc": "2.0", "id": 2, "method": "tools/list"},
    ]
    answers = call(binary, "mcp", text="".join(json.dumps(request) + "\n" for request in requests))[1]
    for tool in json.loads(answers.splitlines()[-1])["result"]["tools"]:
        schema = tool["inputSchema"]
        yield " ".join(["tool", tool["name"], "requires", *sorted(schema.get("required", []))])
        for name, argument in schema["properties"].items():
            items = f" of {argument['items']['type']}" if "items" in argument else ""
            yield f"argument {tool['name']} {name} {argument['type']}{items}"


def option_problem(binary, command, option, value=""):
    """Asks the parser, since an option may leave the help. None of these command lines runs anything."""
    word, expected = (option, "needs a value") if value else (f"{option}=?", "takes no value")
    answer = call(binary, command, word)[1]
    if f"'{option}' {expected}" not in answer:
        return answer.strip() or "no answer"
    for choice in value.partition("[")[0].split("|"):
        if re.fullmatch("[a-z][a-z0-9-]*", choice):
            status, answer = call(binary, command, option, choice, "-h")
            if status != 0:
                return f"{choice}: {answer.strip()}"
    return None


def problem(binary, present_tools, words):
    if words[0] == "option":
        return option_problem(binary, *words[1:])
    if words[0] == "tool":
        kept = any(now[:2] == words[:2] and set(now) <= set(words) for now in present_tools)
        return None if kept else "it is gone, or requires more"
    return None if words in present_tools else "it is gone, or has another type"


def main(action, binary, file=None):
    if action == "list":
        print(*sorted({*options(binary), *tools(binary)}), sep="\n")
        return
    present_tools = [line.split() for line in tools(binary)]
    lines = Path(file).read_text().splitlines()
    assert lines, f"{file} is empty"
    for line in lines:
        if why := problem(binary, present_tools, line.split()):
            print(f"{line}: {why.splitlines()[0]}")


main(*sys.argv[1:])
