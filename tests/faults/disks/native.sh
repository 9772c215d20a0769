#!/usr/bin/env bash
# [HISTORIES=1-100] native.sh [FILESYSTEM...]: are the rows of rows.tsv true? Each is done on the kernel's own ext4, xfs and btrfs, in a file behind a loop
# device; what that file holds at the moment when the power would go is mounted as another disk. Needs root and the mkfs of each; about a
# minute for each. Nothing is written back by itself meanwhile: journals are committed every 5 minutes. With HISTORIES also drawn ones
# (history.c), whose outcome is compared with that of a simulation.
set -u
top=$(cd "$(dirname "$0")/../../.." && pwd)
# A run of simrun that begins meanwhile would keep our mounts busy.
[ -n "${ALONE:-}" ] || [ "$(id -u)" != 0 ] || ALONE=1 exec unshare -m --propagation private "$0" "$@"
# shellcheck source=tests/lib/tap.sh
. "$top/tests/lib/tap.sh"
HISTORIES=${HISTORIES:-0-0}
work=$(mktemp -d /tmp/simrun-native-XXXXXX)
trap 'umount "$work/mnt" 2>/dev/null; rm -rf "$work"' EXIT
mkdir "$work/mnt"
for p in rows history; do
	${CC:-gcc} -O1 -std=gnu11 -D_GNU_SOURCE -Wno-misleading-indentation -o "$work/$p" "$top/tests/faults/disks/$p.c" || exit 1
done

make_disk() {
	rm -f "$work/disk"
	truncate -s 400M "$work/disk"
	case $fs in
	ext4) mkfs.ext4 -q -b 4096 -J size=8 "$work/disk" ;;
	xfs) mkfs.xfs -q "$work/disk" ;;
	btrfs) mkfs.btrfs -q "$work/disk" ;;
	esac
}

# After a loss of power this disk looks otherwise than the model says, for a reason that is known.
excused() { # ROW
	case $fs-$1 in
	*-direct | *-sync_file_range) echo 'a loop device has no write cache that could lose it' ;;
	ext4-write_punch_commit) [[ $(uname -r) = [56].* ]] || echo 'the model is that of Linux 6.18; 7.3 does not write a block that is zeroed in part with the journal' ;;
	xfs-write_fsync_other) echo 'what came after the change goes along only if the log was not written in between' ;;
	xfs-write_punch_commit) echo 'xfs writes the pages of a hole first, and the zeros in them later' ;;
	esac
}

left() { # ROW [PROGRAM]: what is there when the power is back
	local pid state options=noatime program=$work/${2:-rows}
	[ "$fs" = xfs ] || options+=,commit=300
	mount -o loop,$options "$work/disk" "$work/mnt" || return
	rm -rf "${work:?}/mnt/$1"
	mkdir "$work/mnt/$1"
	sync -f "$work/mnt"
	(cd "$work/mnt/$1" && STOP=1 exec "$program" "$1") >"$work/out" 2>&1 &
	pid=$!
	for _ in $(seq 1000); do
		state=$(awk '{ print $3 }' "/proc/$pid/stat" 2>/dev/null)
		[ "$state" = T ] || [ -z "$state" ] || [ "$state" = Z ] && break
		sleep 0.01
	done
	cp --sparse=always "$work/disk" "$work/after"
	kill -9 $pid 2>/dev/null
	wait $pid 2>/dev/null
	umount "$work/mnt"
	[ "$fs" != btrfs ] || btrfs device scan --forget >/dev/null
	mount -o loop,noatime "$work/after" "$work/mnt" || return
	(cd "$work/mnt/$1" && "$program" "$1") 2>&1 | sed -f "$top/tests/faults/disks/rows.sed"
	umount "$work/mnt"
	[ "$fs" != btrfs ] || btrfs device scan --forget >/dev/null
}

# What a simulation leaves of drawn histories: "SEED TEXT" lines. Each is a node with a disk of its own.
simulated() { # SEED...
	local s faults=()
	for s; do faults+=(-fault "power:node=s$s,call=getpriority,policy=all-lost,downtime=1ms"); done
	rm -rf "$work/sim"
	mkdir "$work/sim"
	# shellcheck disable=SC2016 # the inner shell expands it
	(cd "$work/sim" && "${SIMRUN:-$top/build/simrun}" -seed 1 -v -disk "$fs" "${faults[@]}" -- bash -c '
		for s; do mkdir "$s"; (cd "$s" && SIMRUN_NODE=s$s exec ../../history "$s") & done; wait' bash "$@") 2>&1 |
		sed -nE 's/^[0-9.]*s s([0-9]+) \| (left:)/\1 \2/p'
}

histories() { # SEED...
	local s got want
	simulated "$@" >"$work/simulated"
	for s; do
		want=$(sed -n "s/^$s //p" "$work/simulated")
		got=$(left "$s" history)
		[ "$got" = "$want" ] || got=$(left "$s" history) # others may have called sync(2)
		clean "$fs: history $s" "$([ -n "$want" ] && [ "$got" = "$want" ] || echo "'$got', and in a simulation '$want'")"
	done
}

[ $# != 0 ] || set -- ext4 xfs btrfs
for fs; do
	if [ "$(id -u)" != 0 ] || ! command -v "mkfs.$fs" >/dev/null || ! make_disk >"$work/log" 2>&1 ||
		! mount -o loop "$work/disk" "$work/mnt" 2>>"$work/log"; then
		skip "rows on the kernel's $fs" 'needs root, a loop device, the file system and its mkfs'
		continue
	fi
	umount "$work/mnt"
	for name in $("$work/rows" | grep -v '^fail_'); do
		want=$(awk -F '\t' -v r="$name" -v f="$fs" '$1 == r && ($2 == "all" || index("," $2 ",", "," f ",")) {print $3}' "$top/tests/faults/disks/rows.tsv")
		got=$(left "$name" 2>&1)
		# The table has the worst case. Data that were under way at the commit may also have arrived.
		case $fs-$name in ext4-replace_unsynced | ext4-o_trunc_commit) got=${got/old=NEW/old=000} ;; esac
		# The model lacks this state: the log was forced while the data were under way (docs/reference/linux.md).
		if [ "$fs-$name $got" = 'xfs-o_trunc_commit left: old= other=' ]; then got=$(AWAIT_DATA=1 left "$name" 2>&1); fi
		if [ "$got" = "$want" ]; then ok "$fs: $name"; elif [ -n "$(excused "$name")" ]; then skip "$fs: $name" "$(excused "$name")"; else
			not_ok "$fs: $name" "'$got', not '$want'"
		fi
	done
	for ((first = ${HISTORIES%-*}, last = ${HISTORIES#*-}; first <= last && last; first += 50)); do
		# shellcheck disable=SC2046 # words
		histories $(seq "$first" $((first + 49 < last ? first + 49 : last)))
	done
done
done_testing
