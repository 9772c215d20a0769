#!/usr/bin/env bash
# The hunt inside a retest: what it injects, which of its failures count, and simrun pin -check.
# shellcheck disable=SC2016 # the scripts are the guests'
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
json=$work/runs.json

# A crash of the cache has the same symptom as the bug of db, and the pin does not ask for it.
cat >test.sh <<'END'
echo 0 >a; echo 0 >b
SIMRUN_NODE=cache bash -c '[ ! -e up ] || simrun fail "the value is lost"; : >up; sleep 9' &
SIMRUN_NODE=db sh db.sh
END
db() { echo "[ -s a ] || simrun fail 'the value is lost'; [ -s b ] || simrun fail 'another bug'; sleep 1; $1; sleep 1" >db.sh; }
db 'echo 1 >a'
exits 1 'the bug' simrun -fault crash:node=db,call=write,path=a,before sh test.sh
answers 0 'pin -check' '^with other seeds and another environment, [1-9][0-9]* of 30 runs fail .* [1-9][0-9]* of 15 in the hunt' \
	simrun pin -check -runs 30 seed-1 pin.json
says 'pin -check: says which -runs is enough' '^enough runs: simrun retest -runs [1-9][0-9]*0 pin.json$'
equal 'pin -check: keeps no run' "$(echo .simrun/*-*)" .simrun/seed-1
answers 129 '-runs needs -check' '-check' simrun pin -runs 3 seed-1 other.json

db 'echo 1 >>a; echo 1 >b'
answers 2 'another bug is unclear' '^INCONCLUSIVE  0 failures .*-known' simrun retest -runs 40 -json "$json" -junit "$work/xml" pin.json
others=$(jq -s 'map(select(.only_listed)) | length' "$json")
says 'it is counted apart' " $((40 - others)) passed, 0 failed, $others unclear in "
says 'JUnit has the other failure' "pin.json: $others runs? ended with another failure: .*another bug" "$work/xml"
says 'it is listed' 'unclear.*another bug'
silent 'and has no line for scripts' '^reproduce: '
equal 'half of the runs are those of the hunt' "$(jq -s 'map(select(.chosen_as == "hunt")) | length' "$json")" 20
equal 'they have only the pinned kind and node' "$(jq -r '.plan[]' "$json" | grep -v ^reseed |
	sed -E 's/^crash-points:.*kinds=([^,]+),.*nodes=([^,]+).*/\1 \2/; s/:.*node=([a-z]+).*/ \1/' | sort -u)" 'crash db'
answers 1 'the listed run replays' 'another bug' simrun replay "$(jq -r '.listed_folder // empty' "$json")"
mkdir known && cp pin.json known/ && capture simrun pin "$(jq -r '.listed_folder // empty' "$json")" known/other.json
answers 0 '-known accepts it' '^PASS  0 new failures .*1 known failure \(-known\)' simrun retest -runs 40 -known known pin.json
silent '... and does not count its runs as excused too' 'had an error that simrun excuses'
answers 2 'pin -check of a pin that no longer fails' 'may pass with its bug' simrun pin -check -runs 6 pin.json

db 'echo 1 >a'
sed -i s/NODE=db/NODE=store/ test.sh
sed -i /cache/d test.sh
answers 1 'the hunt finds a renamed node' 'has only moved' simrun retest -until-fail pin.json
exits 1 '-known never accepts the stored failure' simrun retest -until-fail -known known pin.json

echo 'SIMRUN_NODE=db sh -c "echo >>starts; sleep 2"; [ $(wc -l <starts) = 1 ] || { echo started twice; exit 1; }' >test.sh
exits 1 'a failure with only a last line' simrun -seed 4 -fault crash:node=db,at=1s sh test.sh
sed -i "1i trap 'echo closing' EXIT" test.sh
sed -i s/NODE=db/NODE=store/ test.sh
answers 1 'a new last line does not hide it' 'has only moved' simrun retest -until-fail seed-4
sed -i 's/exit 1/exit 7/' test.sh
answers 2 'with another status it is another failure' 'in another way \(unclear\)' simrun retest -runs 12 seed-4

lease() { # MILLISECONDS OPERATIONS
	cat >test.sh <<END
[ \$(simrun budget 500) -le $2 ] || simrun fail 'the lease is lost'
start=\$(date +%s%3N)
SIMRUN_NODE=db sleep 0.1
[ \$((\$(date +%s%3N) - start)) -lt $1 ] || simrun fail 'the lease is lost'
END
}
bounded() { # NAME SEARCH...
	local name=$1
	shift
	lease 120 500
	exits 1 "$name: a short pause" simrun "$@" -ops 10 sh test.sh
	capture simrun pin -f short.json
	lease 2500 10
	succeeds "$name: bounds the hunt of its pin" simrun retest -runs 24 short.json
}
bounded '-faults mild' hunt -runs 40 -until-fail -faults mild
bounded -fault -seed 3 -fault pause:node=db,at=50ms,for=200ms
jq 'del(.bounds.faults)' short.json >long.json
answers 1 'without that bound, long pauses fail' 'has only moved' simrun retest -until-fail long.json
jq '.bounds.op = 1' short.json >bad.json
answers 125 'invalid bounds' 'bad.json: invalid "bounds"' simrun retest bad.json

# The model of ext4 before 0.3.0 kept the data of a file that replaces another.
echo 'rm settings; echo new >settings' >save.sh
cat >test.sh <<'END'
echo old >settings; sync
SIMRUN_NODE=app sh -c '[ -e started ] || { : >started; sync; . ./save.sh; sleep 2; }'
grep -qxE 'old|new' settings || simrun fail 'the settings are lost'
END
exits 1 'a lost write' simrun -seed 2 -fault power:node=app,at=1s,lose=write:settings sh test.sh
capture simrun pin seed-2 new.json
jq '.config += {behaviour: 4, without: ["EXT4_ZEROS"]}' new.json >old.json
echo 'echo new >new; mv new settings' >save.sh
answers 1 "an old pin gets today's behaviours" 'has only moved' simrun retest -until-fail old.json
equal 'and its run records them' "$(jq '.config | .behaviour > 4 and (has("without") | not)' .simrun/old.json.retest-*/run.json)" true
echo 'echo new >new; sync; mv new settings; : >other; sync; echo x >>other' >save.sh
echo '[ -s other ] || [ ! -e other ] || simrun fail "another bug"' >>test.sh
answers 2 'other losses of a neighbour are unclear' 'unclear.*another bug' simrun retest -runs 50 -json "$json" new.json
equal 'a close neighbour had those' "$(jq -s 'any(.chosen_as == "close" and .only_listed)' "$json")" true
done_testing
