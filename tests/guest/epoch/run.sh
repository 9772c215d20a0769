#!/usr/bin/env bash
# The default date follows the host's files, and nothing else. The hidden option -debug-epoch puts the earliest default date
# between the system's files and those of this suite; tests/host/vm/run.sh runs the suite in 2028 without it.
# shellcheck disable=SC2016 # the guests' shells expand these
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"

hour=3600
now=$(date +%s)
base=$((now / hour * hour - 8 * hour))
# The machine may have been set up a moment ago.
run=(simrun -faults none -hide /etc/ld.so.cache)
[[ -n ${SIMRUN_VM:-} && $now -gt $((1798761600 + 24 * hour)) ]] || run+=(-debug-epoch "@$base")

aged() { # HOURS_AFTER_BASE FILE...
	touch -d "@$((base + $1 * hour + 600))" "${@:2}"
}

starts_at() { # NAME HOURS_AFTER_BASE COMMAND
	exits 0 "$1: passes" "${run[@]}" -json result.json sh -c "$3"
	says "$1" "\"epoch_s\":$((base + $2 * hour))," result.json
}

mkdir src
echo old >src/in
printf 'src/out: src/in\n\tcp src/in src/out\n' >src/edit.mk
printf 'all:\n\t@:\ndeps: src/in\n\techo x >>rounds; test `wc -l <rounds` -lt 5 && touch deps\ninclude deps\n' >src/loop.mk
cp src/in src/out
aged 1 src/in src/*.mk
aged 2 src/out
exits 0 'make sees an edit' "${run[@]}" sh -c 'echo new >src/in; make -f src/edit.mk; grep -q new src/out'
exits 0 'make remakes an included file once' "${run[@]}" make -f src/loop.mk
exits 1 'with -epoch before the files, make loops' "${run[@]}" -epoch "@$((base - hour))" make -f src/loop.mk
says 'that failure points to -epoch' '^hint: .* a file that is newer \(.*/src/.*-epoch now'

starts_at 'the date is the hour after a file that is read' 2 'cat src/in'
starts_at 'and after a file that is only looked up' 3 'test src/out -nt src/in'
starts_at 'also late in the run' 3 'cat src/in; for i in $(seq 80); do sleep 1; done; cat src/out'
equal 'output before the restart is shown once' "$(grep -c old out)" 2
exits 0 'output that depends on the date' "${run[@]}" sh -c 'date +%H; cat src/out'
says 'is shown again, with a notice' '^simrun: the run started again with a later date'
exits 0 "the host's file times are not shifted" "${run[@]}" -keep stat -c %Y src/in
says "guests see the host's file time" "^$((base + hour + 600))\$"
equal 'the run directory has the output of one attempt' "$(cat .simrun/seed-1/output/driver)" $((base + hour + 600))

exits 1 'a failing run' "${run[@]}" sh -c 'cat src/in; exit 1'
first=$(hash_line)
silent 'its date is not blamed' '^hint: .*-epoch'
line=$(sed -n 's/^reproduce: //p' out)
echo log >earlier.log && echo x >src/unrelated && aged 5 earlier.log src/unrelated
exits 1 'again, beside newer files that it does not read' "${run[@]}" sh -c 'cat src/in; exit 1'
equal 'those files do not change the run' "$(hash_line)" "$first"
echo 'exit 0' >new.sh && aged 6 new.sh
starts_at 'code in the working directory counts from the start' 7 true
exits 1 'the reproduce line' sh -c "$line"
equal 'the reproduce line keeps the date' "$(hash_line)" "$first"
exits 1 'replay' simrun replay seed-1
equal 'replay keeps the date' "$(hash_line)" "$first"
rm new.sh

# Which file a seed reads depends on the seed, so no seed may learn its date from another.
choose='[ "$(od -An -N1 -tu1 /dev/urandom)" -lt 128 ] && cat src/in || cat src/out'
dates() { sed -E 's/.*"seed":([0-9]+).*"determinism_hash":"([0-9a-f]+)".*"epoch_s":([0-9]+).*/\1 \2 \3/' | sort; }
"${run[@]}" -seeds 1-8 -j 2 -check -json - sh -c "$choose" 2>out | dates >sweep
for seed in $(seq 8); do "${run[@]}" -seed "$seed" -json - sh -c "$choose" 2>/dev/null; done | dates >alone
says 'a sweep passes -check' '^8 seeds: 8 passed'
equal 'its seeds have two dates' "$(cut -d ' ' -f 3 sweep | sort -u | wc -l)" 2
equal 'a seed is the same alone and in a sweep' "$(cat sweep)" "$(cat alone)"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=test -days 1 \
	-keyout src/key -out src/cert 2>out || not_ok 'openssl makes a certificate' <out
verify=(openssl verify -CAfile src/cert src/cert)
exits 0 'a fresh certificate is valid' "${run[@]}" "${verify[@]}"
exits 1 'a month later it is not' "${run[@]}" -epoch "@$((now + 720 * hour))" "${verify[@]}"
says 'that failure points to -epoch' '^hint: .* a certificate .*/src/cert\); -epoch now'
exits 0 'it is valid with -epoch now' "${run[@]}" -epoch now "${verify[@]}"

echo ahead >src/ahead && touch -d "@$((now + 9000 * hour))" src/ahead
exits 0 "a file dated ahead of the host's clock" "${run[@]}" sh -c 'stat -c %Y src/ahead; test "$(date +%s)" -gt "$(stat -c %Y src/ahead)"'
says 'it keeps its time' "^$((now + 9000 * hour))\$"

before=$(date +%s)
exits 1 '-epoch now' simrun -epoch now sh -c 'date +%s; exit 1'
shown=$(head -n 1 out)
exits 0 "-epoch now is the host's date" test "$shown" -ge "$before" -a "$shown" -le $(($(date +%s) + 2))
exits 1 'it fails again' simrun -epoch now sh -c 'date +%s; exit 1'
says 'the reproduce line has the date itself' '^reproduce: simrun -seed 1 -epoch 2[-0-9]+T[0-9:]+Z -- sh'
first=$(hash_line) line=$(sed -n 's/^reproduce: //p' out)
sleep 1
exits 1 'the reproduce line of -epoch now' sh -c "$line"
equal 'it gives the same run later' "$(hash_line)" "$first"

# Only in a virtual machine of the tests is the clock ours to set.
if [ -n "${SIMRUN_VM:-}" ] && [ "$(id -u)" = 0 ]; then
	exits 0 'a run with default options' simrun make -f src/loop.mk
	first=$(hash_line)
	date -s '+40 days' >/dev/null
	exits 0 'the same 40 days later' simrun make -f src/loop.mk
	equal 'it has the same hash' "$(hash_line)" "$first"
fi
done_testing
