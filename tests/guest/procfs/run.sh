#!/usr/bin/env bash
# Writes to /proc and /sys that only a simulation can try: warnings, every sysctl, separate machines, replay. TAP.
# shellcheck disable=SC2016 # the guest's shell expands the scripts
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
# Guests have the caller's user ID, and only root writes sysctls.
as_root=()
[ "$(id -u)" = 0 ] || as_root=(unshare -r)
[ "$(id -u)" = 0 ] || have_namespaces sysctls 'an ordinary user cannot become root' || done_testing

guest() { # SCRIPT [OPTION...]
	"${as_root[@]}" "$simrun" -faults none -timeout 60s "${@:2}" sh -c "$1" >../out 2>&1
}

passed_with() { # NAME REGEX...
	clean "$1" "$(said '^PASS' "${@:2}")"
}

guest 'for f in $(find /proc/sys -type f -perm -200); do
	v=$(cat "$f")
	echo "$v" 2>/dev/null >"$f" || printf "%s " "${f##*/}" >>/tmp/refused
	[ "$(cat "$f")" = "$v" ] || exit 1
done; echo "refused: $(tr " " "\n" </tmp/refused | sort | xargs)."'
passed_with 'each sysctl accepts its default, except where Linux does not' \
	'refused: dirty_background_bytes dirty_bytes nr tainted tcp_available_congestion_control\.' \
	'refused a write to /proc/sys/kernel/tainted'
silent 'writing the default is silent' 'no effect'

guest 'cd /proc/sys/vm && echo 65536 >dirty_bytes && echo "is $(cat dirty_bytes dirty_ratio | xargs)."'
passed_with 'a changed sysctl is kept and named' 'is 65536 0\.' '/proc/sys/vm/dirty_bytes can be read back but has no effect'

guest 'for f in /proc/sys/vm/drop_caches /proc/sys/kernel/hostname /sys/kernel/mm/transparent_hugepage/enabled \
	/proc/self/clear_refs /proc/self/uid_map; do if echo 1 >$f; then exit 1; fi; done'
passed_with 'writes to read-only and missing files are named' 'refused a write to '{/proc/sys/{vm/drop_caches,kernel/hostname},/sys/kernel/mm/,/proc/PID/{clear_refs,uid_map}}

guest 'f=/proc/sys/net/core/somaxconn; echo 77 >$f
SIMRUN_NODE=a sh -c "echo shared \$(cat $f)."
SIMRUN_NODE=b SIMRUN_IP=10.0.0.9 sh -c "echo own \$(cat $f).; echo 5 >$f"
echo "driver $(cat $f)."' -v
passed_with 'each machine has its own sysctls' 'shared 77\.' 'own 4096\.' 'driver 77\.'

guest 'echo 500 >/proc/self/oom_score_adj; echo "is $(cat /proc/self/oom_score_adj)."' -keep
"${as_root[@]}" "$simrun" replay seed-1 >../out 2>&1
passed_with 'a replay keeps written values too' 'is 500\.'
done_testing
