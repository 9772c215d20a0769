#!/usr/bin/env bash
# Every branch of a snapshot equals the straight run (docs/design/snapshots.md); TAP on standard output.
#
#     tests/snapshots/run.sh [long|soak] [PART...]      parts: files maps plans kill guests stock examples
#
# SALT chooses other syscalls for the snapshots. ONLY is a regular expression that selects among the stock programs. As
# root, the parts run as an ordinary user too.
# shellcheck disable=SC2317 # the parts are called by name
set -u
top=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
tier=quick
case ${1:-} in long | soak) tier=$1 && shift ;; esac
PATH=$PATH:/usr/sbin
work=$(mktemp -d)
trap 'cd /; rm -rf "$work"' EXIT
chmod 755 "$work"
simrun=$work/simrun # where an ordinary user can execute it
cp "${SIMRUN:-$top/build/simrun}" "$simrun"
mkdir -m 777 "$work/logs"
log=$work/logs/oracle
users=(self)
[ "$(id -u)" != 0 ] || users+=(nobody)

# Starts a new log and an empty directory for this user.
begin() { # USER
	as=()
	cd / && rm -rf "$work/run" "$log" && mkdir "$work/run" && cd "$work/run" || exit 1
	[ "$1" = nobody ] || return 0
	as=(setpriv --reuid=65534 --regid=65534 --clear-groups env HOME=/nonexistent)
	chown 65534:65534 .
}

oracle() { # SNAPSHOTS ARGUMENT...
	SIMRUN_DEBUG_SNAPSHOTS=$1,${SALT:-1},$log "${as[@]}" "$simrun" "${@:2}" >"$work/out" 2>&1 </dev/null
}

# Passes if the last command did, if the log has branches, and if all of them were the same. REPLANNED: how many of them
# must have had another plan.
all_same() { # NAME [REPLANNED]
	local status=$? complaints
	complaints=$(awk -v least="${2:-0}" '$1 == "differs" || $1 == "fallback" { print } { n += $3; other += $4 }
		END { if (!n || other < least) print n " branches, " other " with another plan" }' "$log" 2>&1)
	[ "$status" = 0 ] || complaints+="status $status: $(tail -n 8 "$work/out")"
	if [ -z "$complaints" ]; then ok "$1"; else not_ok "$1" "$complaints"; fi
}

part_files() { # USER
	begin "$1"
	mkdir dir && echo old >dir/changed && echo old >removed && echo old >renamed
	chown -R --reference=. .
	oracle 5 -faults none -seed 1 bash -ec 'SIMRUN_NODE=n1 sleep 9 & echo new >>dir/changed; rm removed; mv renamed dir; mkdir -p a/b
		exec 3<>a/b/open; echo 1 >&3; echo >link; ln link second; ln -s link symlink; cd a; rm -r b; echo 2 >&3; cd ..
		truncate -s 1M link; chmod 600 link; stat -c "%n %i %h %a %s %Y" link dir/*; cat dir/* /etc/hosts; rmdir a'
	all_same "changed, removed and open files ($1)"
}

part_maps() { # USER
	begin "$1"
	cp "$work/maps" .
	oracle 2 -faults none -seed 1 -keep ./maps
	all_same "/proc/PID/maps after a copy has changed its mappings ($1)"
	sed -i 's/"procfs_version": 2/"procfs_version": 1/' .simrun/seed-1/run.json
	rm "$log"
	oracle 2 replay seed-1
	clean "the same with procfs_version 1 falls back ($1)" "$(grep -q '^fallback.*/proc/PID/maps' "$log" || cat "$log")"
}

part_plans() { # USER
	begin "$1"
	cat >plan.json <<-'END'
		{"version": 1, "faults": [{"kind": "reseed", "at": "300ms", "seed": 7},
		  {"kind": "power", "node": "n1", "at": "650ms", "downtime": "10ms"}]}
	END
	cat >cluster.sh <<-'END'
		SIMRUN_NODE=n1 bash -c 'cat log; while echo $SRANDOM >>log; do sync log; echo x >>log; sleep 0.2; done' &
		sleep 1
	END
	oracle 2 -plan plan.json -seed 1 bash cluster.sh
	all_same "a branch gets a reseed and a power loss, or loses them ($1)" 2
	begin "$1"
	cp "$work/race" .
	oracle 2 -faults none -seed 1 -switch at=add,pass=3,hold=1ms ./race
	all_same "a branch gets a switch, or loses it ($1)" 2
}

# The processes whose current directory is in $work/run: simrun, its supervisors, the snapshots and the guests.
survivors() {
	find /proc/[0-9]*/cwd -maxdepth 0 -lname "$work/run*" 2>/dev/null | cut -d / -f 3
}

part_kill() { # USER
	local pid i count=0
	begin "$1"
	cd / || exit 1
	SIMRUN_DEBUG_SNAPSHOTS=20,1,$log "${as[@]}" env -C "$work/run" "$simrun" -faults none -seed 1 \
		bash -c 'sleep 99 & for ((i = 0; i < 3000; i++)); do echo >file; done' >/dev/null 2>&1 </dev/null &
	pid=$!
	for ((i = 0; i < 3000 && count < 30; i++)); do
		sleep 0.02
		count=$(survivors | wc -l)
	done
	{ kill -9 "$pid" && wait "$pid"; } 2>/dev/null
	for ((i = 0; i < 300; i++)); do
		[ -n "$(survivors)" ] || break
		sleep 0.1
	done
	clean "kill -9 leaves no snapshot and no file ($1)" "$(
		[ "$count" -ge 30 ] || echo "only $count processes were seen"
		survivors
		ls -A "$work/run"
	)"
}

# No guest test may differ, and few may fall back.
part_guests() { # USER
	local name faults names complaints
	case $tier in
	quick) names='ipc_shm mmap_processes proc_write_oom sig_altstack thread_robust' ;;
	long) names=$(basename -s .c "$top"/tests/guest/*/*.c | sort | grep -v '^time_' | awk 'NR % 8 == 1') ;;
	soak) names=$(basename -s .c "$top"/tests/guest/*/*.c | sort) ;;
	esac
	: >"$work/all"
	for name in $names; do
		! grep -qP "^$name\t" "$top/tests/guest/skip.tsv" || continue
		begin "$1"
		cp -p "$top/build/tests/guest/$name" . && echo 'lower content' >lower.txt && touch -d @1000000000 lower.txt
		chown --reference=. ./*
		faults=()
		[[ $name != lan_* ]] ||
			faults=(-fault 'partition:on=driver,call=access,path=/lan-partition,groups=driver|peer,for=1h'
				-fault 'power:on=driver,call=access,path=/lan-power,node=peer,downtime=1h')
		oracle 2 -faults none "${faults[@]}" -seed 1 -timeout 20m -at /sim "./$name"
		tail -n 1 "$log" >>"$work/all" 2>/dev/null || echo "differs 0 0 0 $name: $(tail -n 1 "$work/out")" >>"$work/all"
	done
	grep -v '^same' "$work/all" | sed 's/^/# /'
	complaints=$(awk -v tier="$tier" '$1 == "differs" { print } $1 == "same" { same++ }
		END { if (!same || same < NR * (tier == "soak" ? 0.95 : tier == "long" ? 0.9 : 1)) print same " of " NR }' "$work/all")
	clean "$(grep -c '^same' "$work/all") of $(wc -l <"$work/all") guest tests branch alike ($1)" "$complaints"
}

stock() { # USER NAME NEED COMMAND...
	[[ "$2 $1" =~ ${ONLY:-} ]] || return 0
	if ! PATH=/usr/sbin:/usr/bin command -v "$3" >/dev/null; then
		skip "$2 ($1)" "no $3"
		return
	fi
	begin "$1"
	cp -r "$work/real" .
	oracle 1 -faults none -seed 1 -timeout 20m "${@:4}"
	all_same "$2 ($1)"
}

example() { # USER NAME NEED
	[[ "$2 $1" =~ ${ONLY:-} ]] || return 0
	if ! [ -e "$3" ] && ! command -v "$3" >/dev/null; then
		skip "the example $2 ($1)" "no $3"
		return
	fi
	begin "$1"
	mkdir built
	{ [ ! -x "$top/examples/$2/build" ] || "$top/examples/$2/build" "$PWD/built" >"$work/out" 2>&1; } &&
		oracle 1 -faults none -seed 1 -timeout 20m -env "BUILT=$PWD/built" "$work/examples/$2/cluster.sh"
	all_same "the example $2 ($1)"
}

part_stock() { # USER
	stock "$1" redis redis-server real/redis.sh
	[ "$tier" != quick ] || return 0
	stock "$1" Python python3 real/python3.py
	stock "$1" Node.js node real/node.js
	stock "$1" Go go real/go
	example "$1" nats nats-server
	[ "$tier" = soak ] || [ "$1" = self ] || return 0
	example "$1" etcd etcd
	[ "$tier" = soak ] || return 0
	example "$1" zookeeper /usr/share/java/zookeeper.jar
	stock "$1" PostgreSQL pg_createcluster real/postgres.sh
	stock "$1" MariaDB mariadbd real/mariadb.sh
}

# Every run that an example's own check makes.
part_examples() { # USER
	local check
	[ "$tier" = soak ] || return 0
	for check in "$top"/examples/*/check.sh; do
		begin "$1"
		SIMRUN=$simrun SIMRUN_DEBUG_SNAPSHOTS=1,${SALT:-1},$log "${as[@]}" "$check" >"$work/out" 2>&1 </dev/null
		if [ -s "$log" ]; then
			grep '^fallback' "$log" | sed 's/^/# /'
			clean "the runs of ${check#"$top"/} ($1)" "$(grep '^differs' "$log")"
		else
			skip "the runs of ${check#"$top"/} ($1)" 'it made no run'
		fi
	done
}

mkdir "$work/real"
[ "$tier" = quick ] || cp -r "$top/examples" "$work"
cp "$top"/tests/real/server/{redis,postgres,mariadb}.sh "$top"/tests/real/lang/{python3.py,node.js} "$work/real"
for program in race maps; do
	gcc -O1 -g -pthread -o "$work/$program" "$top/tests/snapshots/$program.c" || exit 1
done
if [ "$tier" != quick ] && [[ "Go nobody" =~ ${ONLY:-} || "Go self" =~ ${ONLY:-} ]] && command -v go >/dev/null; then
	CGO_ENABLED=0 GOFLAGS=-buildvcs=false go build -o "$work/real/go" "$top/tests/real/lang/go.go" || exit 1
fi
[ $# -gt 0 ] || set -- files maps plans kill guests stock examples
for part; do
	for user in "${users[@]}"; do
		"part_$part" "$user"
	done
done
done_testing
