#!/usr/bin/env bash
# sdk/python and its catalogue. tests/real/runners/run.sh hunt tests its installation and its pytest plug-in.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../lib/command.sh"
cp -r "$top/tests/sdk/python" .
cp -r "$top/sdk/python/src/simrun" python/
program=(python3 -S python/program.py)

clean 'the messages are those of sdk/golden.txt' "$(python3 -S -X utf8 python/conversation.py | diff - "$top/sdk/golden.txt")"
answers 0 'natively: functions return neutral values' '^False 9 False True [0-9]+$' "${program[@]}" all
answers 0 'natively: properties are not checked' '^False$' "${program[@]}" false
answers 1 'natively: fail raises' '^AssertionError: lost' "${program[@]}" fail
answers 2 'natively: inconclusive exits' 'inconclusive: no leader' "${program[@]}" inconclusive
answers 0 'every message is accepted, and the run is deterministic' '^True 4 False True [0-9]{10,}$' \
	"$simrun" -check -ops 4 -faults none "${program[@]}" all
answers 1 'a false property' 'always "holds" is false: \{"n":1\} \(python/program.py:[0-9]+\)' "$simrun" "${program[@]}" false
fails_with 'a stale read' 'linearizab' "$simrun" "${program[@]}" stale
fails_with 'eventually' 'liveness: driver: settles: not true within' "$simrun" "${program[@]}" stuck
fails_with 'fail' 'assert: driver: lost \(python/program.py' "$simrun" "${program[@]}" fail
answers 2 'inconclusive' '^INCONCLUSIVE.*no leader' "$simrun" "${program[@]}" inconclusive
answers 2 'a sweep reports a property that is never reached' 'settles.*never reached \(python/program.py' \
	"$simrun" -seeds 1-2 -catalog python/program.py "${program[@]}" none

catalog() { "$simrun" catalog -json - "$@" | jq -r '.[] | "\(.kind) \(.location | sub(".*/"; "")) \(.message)"'; }
expected=$(
	cat <<'EOF'
always catalogued.txt:12 plain
sometimes catalogued.txt:13 two parts and "more"
always catalogued.txt:14 grouped lines
eventually catalogued.txt:18 after a lambda
reachable catalogued.txt:19 AéA'\q continued
unreachable catalogued.txt:21 raw\n\"
always catalogued.txt:22 no field
EOF
)
clean 'catalogue: imports and literals' "$(catalog python/catalogued.txt | diff - <(echo "$expected"))"
sed -i 's/$/\r/' python/catalogued.txt
clean 'catalogue: CR LF' "$(catalog python/catalogued.txt | diff - <(echo "$expected"))"
clean 'catalogue: knows every property function' "$(diff <(catalog python/conversation.py | cut -d' ' -f1,3- | head -n -3) \
	<(jq -r 'select(.location) | "\(.simrun) \(.message)"' "$top/sdk/golden.txt" | uniq))"
mkdir -p tree/_private tree/env tree/.hidden
touch tree/env/pyvenv.cfg
for file in __init__.py _private/a.py env/a.py .hidden/a.py test_a.py conftest.py a.txt; do
	printf 'from simrun import *\nreachable("%s")\n' "$file" >"tree/$file"
done
clean 'catalogue: a directory, without tests and virtual environments' \
	"$(catalog tree | cut -d' ' -f3 | diff - <(printf '%s\n' __init__.py _private/a.py))"
mkdir cut
python3 -S -c 'text = open("python/catalogued.txt").read()
for n in range(len(text)): open(f"cut/{n}.py", "w").write(text[:n])'
answers 0 'catalogue: sources that end anywhere' 'after a lambda' "$simrun" catalog cut
done_testing
