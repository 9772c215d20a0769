#!/usr/bin/env bash
# Sweeps: their limits, -R, their reports for CI, and their progress line.
# shellcheck disable=SC2016 # what guests shall expand stands in single quotes
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
err_file=err

run() { exits "$1" "$2" "$simrun" "${@:3}"; } # STATUS WHAT ARGS...

# ---- many ----
random_fail='test "$(od -An -N1 -tu1 /dev/urandom)" -lt 200 || { echo unlucky; exit 1; }'
run 1 'a sweep' -seeds 1-40 sh -c "$random_fail"
says 'a sweep: FAIL lines' '^FAIL seed [0-9]+ '
says 'a sweep: summary' '^40 seeds: [0-9]+ passed, [0-9]+ failed in '
equal 'a sweep: its command repeats the first failure' "$(grep '^reproduce: ' out | grep -o 'simrun -seed [0-9]*')" \
	"simrun -seed $(grep -m1 -oE '^FAIL seed [0-9]+' out | grep -oE '[0-9]+')"
equal 'a sweep: folders of the failed seeds alone' "$(find .simrun -mindepth 1 -maxdepth 1 ! -name .gitignore ! -name '.inputs-*' | wc -l)" "$(grep -c '^FAIL seed' out | grep -vx 0)"
silent_or_empty 'a sweep: no progress line without a terminal' 'done' err
eval "$(sed -n 's/^reproduce: //p' out)" >again 2>/dev/null </dev/null
equal 'a sweep: the command reproduces' "$(tail -n 1 again)" "$(grep -m1 -oE 'determinism hash.*' out)"
grep -oE '^FAIL seed [0-9]+' out | sort >alone
run 1 '-j 2' -seeds 1-40 -j 2 sh -c "$random_fail"
equal '-j 2: the same seeds fail' "$(grep -oE '^FAIL seed [0-9]+' out | sort | cmp - alone && [ -s alone ] && echo same)" same
first=$(sort -t' ' -k3n alone | head -n 1 | grep -oE '[0-9]+')
for j in 1 2; do
	run 1 "-until-fail -j $j" -until-fail -j $j sh -c "$random_fail"
	equal "-until-fail -j $j: the first seed" "$(grep '^reproduce: ' out | grep -oE 'seed [0-9]+')" "seed $first"
done
run 1 'a sweep of many alike' -seeds 1-9 false
equal 'a sweep of many alike: all are named, three with their folder' "$(grep -c '^FAIL seed' out) $(grep -c '^  run folder' out)" '9 3'
run 2 'faults that could not come' -faults default -seeds 1-3 true
says 'faults that could not come: the summary says so' '^no fault was injected in any seed: '
run 2 'faults that could not come, one seed' -faults default -seed 3 true
says 'faults that could not come, one seed: said too' '^faults: none was injected: '
run 0 '-until-output' -until-output 'n.*47' -seeds 1-60 sh -c 'echo number $(($(od -An -N1 -tu1 /dev/urandom) % 50))'
says '-until-output: names the seed' '^PASS seed [0-9]+ .* output matched'
run 2 '-until-output without a match' -until-output 'n.*47' -seeds 1-2 sh -c 'echo other'
says '-until-output without a match: says so' '^INCONCLUSIVE .*; no seed printed'
rm -rf .simrun
run 1 '-max-failures' -max-failures 3 sh -c "$random_fail"
equal '-max-failures: so many' "$(grep -c '^FAIL seed' out)" 3
run 1 '-max-failures beyond all' -max-failures 99 -seeds 1-40 sh -c "$random_fail"
says '-max-failures beyond all: all are run' '^40 seeds: '
rm -rf .simrun
run 0 '-for' -for 1s sleep 1
says '-for: ends by itself' '^[0-9]+ seeds: [0-9]+ passed, 0 failed in [1-9]'
run 129 '-for a strange time' -for ever true
run 129 '-max-failures of none' -max-failures 0 true
run 0 'a seed named twice counts once' -seeds 1-4,2,3-6 true
says 'a seed named twice counts once: summary' '^6 seeds: 6 passed'

# ---- -R: failing seeds are remembered ----
run 0 '-R: nothing to remember' -R -seeds 1-3 sh -c :
empty '-R: nothing to remember leaves nothing' "$([ -e .simrun ] && echo left)"
cp "$(command -v sh)" mysh
lucky() { run "$1" "$2" -R "${@:3}" ./mysh -c 'test "$(cat broken)" != yes || test "$(od -An -N1 -tu1 /dev/urandom)" -lt 200'; }
echo yes >broken
lucky 1 '-R: some fail' -seeds 1-40
sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' out >failed
equal '-R: the file names them' "$(cut -d' ' -f1 .simrun/failed | sort -n | paste -sd' ')" "$(sort -n failed | paste -sd' ')"
lucky 1 '-R: they come first' -seeds 41-42 -max-failures 1
says '-R: the first one at once' '^1 seed: 0 passed, 1 failed'
lucky 1 '-R alone: only they' -R
equal '-R alone: all of them fail again' "$(sed -n 's/^FAIL seed \([0-9]*\) .*/\1/p' out | sort -n | paste -sd' ')" "$(sort -n failed | paste -sd' ')"
says '-R alone: no other' "^$(wc -l <failed) seeds: 0 passed"
run 0 '-R: another command has failed nowhere' -R true
says '-R: another command runs its own seed' '^PASS seed 1 '
echo no >broken
lucky 0 '-R: mended' -R
empty '-R: they are forgotten' "$([ -e .simrun/failed ] && cat .simrun/failed)"
rm -rf .simrun mysh broken failed

# ---- for continuous integration ----
GITHUB_STEP_SUMMARY=$PWD/step.md run 1 '-junit' -junit j.xml -seeds 1-40 sh -c "$random_fail"
equal '-junit: counts, one case a seed, one failure each with its reproduction' "$(python3 -c 'import sys, xml.etree.ElementTree as x
s = x.parse("j.xml").getroot()
f = s.findall("testcase/failure")
print(s.tag, s.get("name"), s.get("tests"), len(s.findall("testcase")), int(s.get("failures")) == len(f) > 0, s.get("errors"),
    all(e.get("type") == "exit" and "status 1" in e.get("message") and "-seed " in e.text for e in f))' 2>&1)" 'testsuite sh 40 40 True 0 True'
says 'step summary: heading' "^### simrun: sh, FAIL .* in 40 runs .* $(grep -c '^FAIL seed' out) failed runs" step.md
says 'step summary: a seed' "^$(grep -m1 -oE '^FAIL seed [0-9]+' out) " step.md
says 'step summary: the command' '^reproduce: .* -seed ' step.md
printf '#!/bin/sh\nprintf "<&\\"\\001\\377>\\n"; kill -STOP $$\n' >odd
chmod +x odd
GITHUB_STEP_SUMMARY=$PWD/step.md run 1 '-junit of one, with odd characters' -junit j.xml -seed 3 ./odd
equal '-junit of one: it is XML' "$(python3 -c 'import xml.etree.ElementTree as x
print([c.get("name") + " " + c[0].get("type") for c in x.parse("j.xml").getroot()])' 2>&1)" "['seed 3 deadlock']"
equal 'step summary: appended' "$(grep -c '^### ' step.md)" 2
run 0 '-junit of what passes' -junit j.xml -seed 3 true
says '-junit of what passes: no failure' 'tests="1" failures="0" errors="0" skipped="0"' j.xml
run 125 '-junit into nowhere' -junit /no/such/dir/j true
run 1 '-html' -html r.html -j 2 -seeds 1-40 sh -c "$random_fail"
equal '-html: a square for each seed in its order, a link to each story that is told, and what is linked is there' "$(python3 - 2>&1 <<'PY'
import os, re
from html.parser import HTMLParser
class Page(HTMLParser):
    def __init__(self):
        super().__init__()
        self.seeds, self.links, self.ids, self.open = [], [], set(), []
    def handle_starttag(self, tag, attrs):
        a = dict(attrs)
        if 'title' in a:
            self.seeds.append((int(re.match(r'seed (\d+): (pass|fail)', a['title'])[1]), a['class']))
        if 'href' in a:
            self.links.append(a['href'])
        if 'id' in a:
            self.ids.add('#' + a['id'])
p = Page()
p.feed(open('r.html').read())
failed = len(re.findall(r'^FAIL seed', open('out').read(), re.M))
print([s for s, _ in p.seeds] == list(range(1, 41)), sum(c == 'fail' for _, c in p.seeds) == failed > 0, sum(i.startswith('#seed-') for i in p.ids) == min(failed, 3),
    all(l in p.ids if l[0] == '#' else os.path.exists(l) for l in p.links))
PY
)" 'True True True True'
run 1 '-html of one, with odd characters' -html r.html -seed 3 ./odd
says '-html of one: they are escaped' '&lt;&amp;&quot;' r.html
run 0 '-html of what passes' -html r.html -seed 3 true
says '-html of what passes' '<h1>true <span class="good">PASS</span></h1>' r.html
run 125 '-html into nowhere' -html /no/such/dir/r true
run 125 '-html on a full disk' -html /dev/full true
rm -rf .simrun odd j.xml r.html step.md
if command -v script >/dev/null; then
	TERM=xterm script -qec "$simrun -seeds 1-300 sleep 1" tty </dev/null >/dev/null 2>&1
	says 'progress on a terminal: done, failed, rate, time left' '[0-9]:[0-9]{2}, [0-9:]+ left  [0-9]+ of 300 seeds  0 failed  [0-9.]+ seeds/s' tty
	rm -f tty
fi

done_testing
