#!/usr/bin/env bash
# The templates of simrun init pass as they are written, and their checks can fail. Usage: run.sh [soak [TEMPLATE]]
# tests/network/compose has the test for a Compose project.
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/../pack/lib.sh"
time_limit='' # the function "as" has its own
users=("$me")
((me)) || users+=(65534)
declare -A needs=([replicated]=python3 [embedded]=python3 [redis]=redis-server [postgres]=psql)
# The fault that shows each planted bug. A lost reply stops a worker between its two steps.
power=power:spec=all,policy=all-lost,at=2s
declare -A faults=([replicated]=$power [embedded]=$power
	[redis]='lost-message:on=worker,data=sadd,which=reply' [postgres]='lost-message:on=worker,data=UPDATE jobs,which=reply,when=2')
# The class of the failure after the power loss. The replicas cannot read their emptied files, and SQLite loses commits.
declare -A classes=([replicated]=liveness [embedded]=linearizability)

# Writes a template as this user into a new directory, enters that, and sets $test to the script that init names.
write_template() { # USER TEMPLATE
	cd "$(mktemp -d "$work/template-XXXXXX")" && chmod 755 . && chown "$1" . || exit 1
	exits 0 "$2, user $1: init" as "$1" simrun init -template "$2"
	test=$(sed -n 's/.*then run: simrun hunt //p' "$out_file")
}

# Plants the bug that the template's comments suggest, or one like it.
plant_bug() { # TEMPLATE
	case $1 in
	replicated) sed -i '/os.fsync(file.fileno())/d' example_server.py ;;
	embedded) sed -i 's/= EXTRA/= OFF/' server.py ;;
	redis) sed -i "s/redis eval .*/redis sadd done \$job; redis incr total/" worker.sh ;;
	postgres)
		cat >worker.sh <<-'END'
			#!/bin/sh -e
			while :; do
				jobs=$(timeout 5 psql -XAqtc 'UPDATE jobs SET done = true WHERE NOT done RETURNING id')
				for job in $jobs; do timeout 5 psql -XAqtc "INSERT INTO counted VALUES ($job)"; done
				sleep 2
			done
		END
		;;
	esac
}

for template in replicated embedded redis postgres; do
	[ "${2-$template}" = "$template" ] || continue
	have "$template" "${needs[$template]}" || continue
	if [ "${1-}" = soak ]; then
		write_template "${users[-1]}" "$template"
		succeeds "$template: a hunt passes" as "${users[-1]}" simrun hunt -seed 1 -runs "${RUNS:-6}" "$test"
		faulty=(as "${users[-1]}" simrun -fault "${faults[$template]}" -json result.json "$test")
		succeeds "$template: it passes with the fault" "${faulty[@]}"
		plant_bug "$template"
		succeeds "$template: a planted bug does not show without faults" as "${users[-1]}" simrun -faults none "$test"
		if [ -e worker.sh ]; then
			answers 1 "$template: a lost reply shows a planted bug" 'a job was not counted exactly once' "${faulty[@]}"
		else
			exits 1 "$template: a power loss shows a planted bug" "${faulty[@]}"
			json_has "$template: the failure is that of the bug" \
				".verdict == \"fail\" and .class == \"${classes[$template]}\"" result.json
		fi
		continue
	fi
	for user in "${users[@]}"; do
		write_template "$user" "$template"
		succeeds "$template, user $user: it passes without faults" as "$user" simrun -faults none "$test"
	done
	succeeds "$template: it passes with the default faults" as "$user" simrun -seed 2 "$test"
	[ "$template" = embedded ] || continue
	succeeds 'embedded: a hunt of one run' as "$user" simrun hunt -j 1 -runs 1 "$test"
	silent "embedded: the workload's writes get no warning" 'writes may be untested'
	answers 0 'embedded: it stops if SQLite cannot open its journal' \
		'node db stopped after a disk error: .*unable to open database file' as "$user" simrun -panics fail \
		-fault crash:id=c,node=db,call=fdatasync,path=kv.db,since=1s,downtime=1ms \
		-fault disk-error:node=db,scope=data,call=openat,path=kv.db-journal,end-of=c,for=1s,then=restart "$test"
done

cd "$work/cwd" || exit 1
answers 129 'a mistyped template' 'embedded' simrun init -template embeded
answers 129 'a template has no other file name' 'fixed names' simrun init -template redis my.json
echo mine >test.sh
answers 0 'an existing test is kept' '^kept test\.sh' simrun init -template redis
equal 'it is unchanged' "$(cat test.sh)" mine
done_testing
