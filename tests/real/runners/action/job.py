"""Runs the steps of a composite action as one job. Directories under STORE stand in for GitHub's cache and artifacts.

job.py ACTION STORE RUN_ID [INPUT=VALUE...]
job.py ACTION                                 prints the steps as a workflow, because actionlint checks only those
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

path = Path(sys.argv[1])
action = yaml.safe_load((path / "action.yml").read_text())
if len(sys.argv) == 2:
    inputs = {name: {"type": "string"} for name in action["inputs"]}
    job = {"runs-on": "ubuntu-24.04", "steps": action["runs"]["steps"]}
    job["outputs"] = {name: output["value"] for name, output in action["outputs"].items()}
    print(yaml.safe_dump({"on": {"workflow_call": {"inputs": inputs}}, "jobs": {"steps": job}}))
    sys.exit()

store, temp = Path(sys.argv[2]), Path(tempfile.mkdtemp(dir=sys.argv[2]))
context = {f"inputs.{name}": spec.get("default", "") for name, spec in action["inputs"].items()}
context |= dict(f"inputs.{word}".split("=", 1) for word in sys.argv[4:])
context |= {"runner.temp": str(temp), "github.run_id": sys.argv[3], "github.run_attempt": "1"}
files = {name: temp / name for name in ("GITHUB_OUTPUT", "GITHUB_PATH")}
env = os.environ | files | {"GITHUB_ACTION_PATH": path, "RUNNER_TEMP": temp, "GITHUB_STEP_SUMMARY": store / "summary"}
status = 0


def expand(text):
    return re.sub(r"\$\{\{ (\S+) \}\}", lambda match: context[match[1]], text)


def holds(term):
    if term.endswith("()"):
        return {"always()": True, "failure()": status != 0, "success()": status == 0}[term]
    name, operator, value = term.split()
    return (context.get(name, "") == value.strip("'")) == (operator == "==")


def run(step):
    for file in files.values():
        file.write_text("")
    variables = env | {name: expand(value) for name, value in step.get("env", {}).items()}
    done = subprocess.run(["bash", "-ec", step["run"]], env=variables, cwd=expand(step.get("working-directory", ".")))
    env["PATH"] = ":".join([*files["GITHUB_PATH"].read_text().split(), env["PATH"]])
    return done.returncode, dict(line.split("=", 1) for line in files["GITHUB_OUTPUT"].read_text().splitlines())


def use(name, given):
    if name == "actions/cache/restore":
        for entry in sorted(store.glob(f"cache/{given['restore-keys']}*"))[-1:]:
            shutil.copytree(entry, given["path"])
        return 0, {"cache-primary-key": given["key"]}
    kind, key = {"actions/cache/save": ("cache", "key"), "actions/upload-artifact": ("artifacts", "name")}[name]
    shutil.copytree(given["path"], store / kind / given[key])
    return 0, {}


for step in action["runs"]["steps"]:
    if all(holds(term) for term in step.get("if", "success()").split(" && ")):
        given = {name: expand(value) for name, value in step.get("with", {}).items()}
        code, outputs = run(step) if "run" in step else use(step["uses"].split("@")[0], given)
        context |= {f"steps.{step.get('id')}.outputs.{name}": value for name, value in outputs.items()}
        status = status or code
shutil.rmtree(temp)
sys.exit(status)
