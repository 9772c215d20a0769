#!/bin/bash
# A run never changes the host, whatever is mounted where, and guests can write where their user can natively.
#
#   tests/host/sandbox/run.sh [PATTERN]        only the tests whose name matches
#
# Every test has a private mount namespace and a directory of its own. Started by an ordinary user, the suite runs in a
# user namespace, where the tests that need several user ids or /dev/fuse do not apply.
# shellcheck disable=SC2016,SC2317 # guests expand their scripts; tests are called by name
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/host/sandbox/tables.bash
. "$here/tables.bash"
group=50
PATH=$PATH:/usr/sbin:/sbin

# ---- inside a test's namespace: whatever is printed is a complaint ----

become() { # WHO
	owner=0:0
	case $1 in
	root) as=(env) ;;
	container) as=(unshare --map-root-user) ;; # root of a user namespace: its mounts are locked
	user) as=(unshare --map-user=1234 --map-group=1234) ;;
	esac
	if [ "$real_root" ] && [ "$1" != root ]; then
		owner=1234:1234
		[ "$1" != nobody ] || owner=65534:65534 # also the id that unmapped owners show
		[ "$1" = container ] || as=()
		as=(setpriv --reuid "${owner%:*}" --regid "${owner#*:}" --groups "$group" "${as[@]}")
	fi
}

snapshot() {
	find . -name .simrun -prune -o -type d -printf '%p %m %U:%G\n' -o -printf '%p %y %m %U:%G %s %n %T@ %C@\n' | sort
	find . -name .simrun -prune -o -type f -exec cksum {} + | sort
}

# sim OPTION... COMMAND...: the guests' output goes to $out.guest, all to $out.
sim() {
	timeout -k 5 120 "${as[@]}" "$work/simrun" -seed 1 -v -faults none "$@" 2>&1 </dev/null | cat >"$out"
	sed -nE 's/^ *[0-9.]+s [a-z0-9]+ +\| //p' "$out" >"$out.guest"
}

passed() { grep -q '^PASS' "$out" || { echo "no PASS in:" && tail -n 30 "$out"; }; }
printed() { grep -q -- "$1" "$out" || { echo "expected '$1' in:" && tail -n 30 "$out"; }; }
no_warning() { grep 'in the sandbox' "$out" || :; }
guest_printed() { diff <(printf '%s\n' "$@") "$out.guest"; }
remember() { snapshot >"$out.before"; }
unchanged() { snapshot | diff "$out.before" -; }

# The host is unchanged, the run repeats, and every result is the native one.
like_native() { # TABLE
	local places=() hash
	"table_$1"
	remember
	sim -- "$work/changes" "${places[@]}"
	passed
	no_warning
	hash=$(grep '^determinism' "$out")
	sim -- "$work/changes" "${places[@]}"
	printed "$hash"
	unchanged
	"${as[@]}" "$work/changes" "${places[@]}" | sed 's/\t/\\t/g' >"$out.native"
	sed 's/\t/\\t/g' "$out.guest" | diff "$out.native" - | head -n 40
}

# Nothing was synced, so a power loss brings back all that the node had changed.
power_loss() { # TABLE
	local places=()
	"table_$1"
	remember
	sim -fault power:node=db,call=getpriority,downtime=1ms,policy=all-lost -- bash -c '
		show() { for d; do (cd "$d" && echo * old/*/* && cat append overwrite unlink rename old/sub/file); done; }
		before=$(show "$@")
		SIMRUN_NODE=db bash -c "[ -e /dev/shm/once ] && exit; sleep 1
			for d; do (cd \"\$d\" && echo x >>append && echo x >overwrite && rm -r unlink old && mv rename moved &&
				mkdir old fresh && echo x >fresh/file) || echo failed; done; nice" - "$@" &
		sleep 0.5; : >/dev/shm/once; wait
		[ "$before" = "$(show "$@")" ] && echo restored || show "$@"' - "${places[@]}"
	passed
	guest_printed restored
	grep 'could not' "$out"
	unchanged
}

killed() {
	local places=() pid line
	table_nested
	remember
	cp /proc/self/mountinfo "$out.mounts"
	mkfifo "$out.pipe"
	"${as[@]}" setsid "$work/simrun" -seed 1 -v -faults none -- bash -c \
		'find . -type f -delete; echo new >a/b/one/made; while :; do echo ready; done' >"$out.pipe" 2>&1 </dev/null &
	pid=$!
	{
		while read -r -t 60 line && [[ $line != *'| ready' ]]; do :; done
		[[ $line = *'| ready' ]] || echo "the guest did not get to its loop"
		kill -9 -- "-$pid"
		wait "$pid"
	} <"$out.pipe" 2>/dev/null
	unchanged
	diff "$out.mounts" /proc/self/mountinfo
}

links_and_descriptors() {
	volume mount
	echo host >mount/file
	give_away .
	remember
	sim -- bash -c 'exec 2>/dev/null
		for root in /proc/{self,1,2}/root /proc/{self,1,2}/cwd/../../../../../.. /sys /sys/.. /proc/.. /proc/self/fd/{3..20}; do
			ln -s "$root" link; echo guest >"$root$PWD/mount/file"; echo guest >"link$PWD/mount/file"; rm link
		done
		for n in {3..20}; do echo guest >&$n; echo guest >/proc/self/fd/$n; echo guest >/proc/1/fd/$n; done
		ls -A /sys/"$PWD"; cat mount/file' 7>>mount/file 8<.
	guest_printed guest
	unchanged
}

launch_dir_and_hidden() {
	volume mount
	mkdir -p .simrun/seed-9 secret dir
	touch file secret-file dir/{a,b} mount/{c,d}
	give_away .
	remember
	sim -hide secret -hide secret-file -hide dir/a -hide mount/c -at /tmp/app/src -- bash -c '
		for d in "$PWD" "$1"; do cd "$d" && echo $(find . | sort) && echo x | tee file dir/b mount/d >/dev/null; done' - "$PWD"
	passed
	guest_printed '. ./dir ./dir/b ./file ./mount ./mount/d'{,}
	unchanged
}

launch_dir_through_link() {
	mkdir real project
	ln -s "$PWD/real" link
	give_away .
	remember
	(cd project && sim -at "$OLDPWD/link/new" -- pwd -P)
	guest_printed "$PWD/real/new"
	unchanged
}

# /tmp shows only the run's own entries, and /usr/lib has the Antithesis library, also when they are rebuilt.
system_directories() {
	volume /tmp mode=1777
	volume /tmp/others-mount
	touch /tmp/others-file
	mount -t tmpfs volume "$(find /usr/lib -mindepth 1 -maxdepth 1 -type d \( -name apt -o -name dpkg \) -print -quit)"
	echo '192.0.2.1 from-the-host' >hosts
	mount --bind hosts /etc/hosts
	remember
	sim -- bash -c 'touch /tmp/own; ls /tmp /tmp/others-file /usr/lib/libvoidstar.so; grep -c -e driver -e from-the-host /etc/hosts'
	guest_printed /tmp/others-file /usr/lib/libvoidstar.so '' /tmp: own 2
	unchanged
}

own_etc() { # KIND: plain, linked, device or missing
	mkdir etc
	case $1 in
	plain) touch etc/hosts etc/resolv.conf ;;
	linked) touch names resolver && ln -s "$PWD/names" etc/hosts && ln -s "$PWD/resolver" etc/resolv.conf ;;
	device) mknod null c 1 3 && mount --bind null /dev/null && ln -s /dev/null etc/resolv.conf ;;
	esac
	mount --bind etc /etc
}

# What simrun writes for name resolution is no result of the run.
own_files_stay() { # ETC
	own_etc "$1"
	chown "$owner" .
	remember
	sim -- wc /etc/hosts /etc/resolv.conf
	passed
	grep -e -copy-args "$out"
	sim -copy-args -- wc /etc/hosts /etc/resolv.conf
	passed
	sim -copy-out . -- sh -c 'rm -f /etc/resolv.conf; echo >result'
	rm result
	unchanged
}

# The files that simrun writes show no wall-clock time, even if the clock of files has not passed the start of the run.
own_file_times() { # ETC
	local script='stat -L -c "%n %x %w %y %z" /etc/hosts /etc/resolv.conf; stat -c "%n %y" /dev/simrun/*'
	own_etc "$1"
	remember
	sim -- sh -c "$script"
	passed
	printed '| /etc/resolv.conf '
	cp "$out.guest" "$out.expected"
	as+=(env LD_PRELOAD="$work/late_start.so" ASAN_OPTIONS=verify_asan_link_order=0)
	sim -- sh -c "$script"
	printed '^the clock is ahead'
	diff "$out.expected" "$out.guest"
	unchanged
}

# expect_read_only DIR: it holds a file named "file".
expect_read_only() {
	remember
	sim -- true
	passed
	no_warning
	sim -- bash -c 'cat "$1/file"; echo guest 2>/dev/null >"$1/file" || rm "$1/file" 2>/dev/null || echo refused' - "$1"
	guest_printed host refused
	printed "$PWD/$1 is read-only in the sandbox"
	ln -s "$1" link
	sim -- bash -c '! touch link/new'
	passed
	printed "$PWD/$1 is read-only in the sandbox"
	rm link
	unchanged
}

too_deep() {
	local writer
	volume layers
	mkdir layers/{0,u1,w1,1,u2,w2} deep
	echo host >layers/0/file
	touch layers/0/secret
	mkfifo layers/0/fifo
	give_away .
	mount -t overlay -o "lowerdir=layers/0,upperdir=layers/u1,workdir=layers/w1" overlay layers/1
	mount -t overlay -o "lowerdir=layers/1,upperdir=layers/u2,workdir=layers/w2" overlay deep
	volume deep/mount
	give_away deep/mount
	# In a user namespace the mount below makes it a rebuilt directory, whose files can be copied.
	sim -- bash -c 'echo guest >deep/mount/file'
	passed
	umount deep/mount
	expect_read_only deep
	sim -hide deep/file -- cat deep/file
	grep -x host "$out.guest"
	# A process of the host waits in open() for a reader.
	(echo host >deep/fifo) &
	writer=$!
	sim -- bash -c 'echo guest >deep/fifo & cat deep/fifo'
	guest_printed guest
	[ "$(timeout 120 cat deep/fifo)" = host ] || echo "the guest has woken the host's writer"
	wait "$writer"
}

fat() {
	mkdir efi
	truncate -s 2M "$out.image"
	mkdosfs "$out.image" >/dev/null
	mount -t vfat -o loop,umask=0 "$out.image" efi
	echo host >efi/file
	give_away . 2>/dev/null
	expect_read_only efi
}

expect_hidden() { # DIR REASON
	sim -- bash -c 'echo guest >made'
	passed
	no_warning
	sim -- bash -c 'cd ..; ls -A "$OLDPWD/x/../$1/" "./${OLDPWD##*/}/$1" >/dev/null 2>&1; :' - "$1"
	printed "$PWD/$1 is hidden in the sandbox: .*$2"
}

kernel_interfaces() {
	mkdir -p chroot/proc
	give_away .
	mount --rbind /proc chroot/proc
	expect_hidden chroot/proc "kernel's proc"
	sim -- ls -A chroot/proc
	cat "$out.guest"
}

fuse() { # dead|hung: nobody serves the mount
	mkdir remote
	give_away .
	exec 9<>/dev/fuse
	mount -i -t fuse.test -o fd=9,rootmode=40000,user_id=0,group_id=0,allow_other remote remote
	if [ "$1" = dead ]; then
		exec 9<&-
		expect_hidden remote 'not connected'
	else
		sim -- bash -c 'ls remote; echo guest >made' 9<&-
		passed
		printed "$PWD/remote is hidden in the sandbox: its server does not answer"
	fi
}

# No guest starts if the call that protects the host fails, or only pretends to succeed.
fails_closed() {
	local mount_setattr=442 real=("${as[@]}")
	as=("${real[@]}" "$work/deny" "$mount_setattr" 1)
	sim -- echo started
	printed "mount_setattr"
	cat "$out.guest"
	as=("${real[@]}" "$work/deny" "$mount_setattr" 0)
	sim -- echo started
	printed 'does not protect the host.* is writable'
	cat "$out.guest"
}

if [ "${1-}" = --inside ]; then
	work=$2 real_root=$3
	become "$4"
	shift 4
	dir=$(mktemp -d "$work/test-XXXXXX")
	out=$dir/out
	chmod 755 "$dir"
	mkdir "$dir/tree"
	cd "$dir/tree" || exit 1
	"$@"
	exit 0
fi

# ---- the suite ----

# shellcheck source=tests/lib/tap.sh
. "$here/../../lib/tap.sh"
pattern=${1-}
work=$(mktemp -d /var/tmp/simrun-sandbox-XXXXXX)
trap 'cd /; chmod -R u+rwX "$work"; rm -rf "$work"' EXIT
chmod 755 "$work"
umask 022
cp "${SIMRUN:-$here/../../../build/simrun}" "$work/simrun" || exit 1
for program in changes deny; do
	${CC:-gcc} -std=gnu11 -Wall -o "$work/$program" "$here/$program.c" || exit 1
done
${CC:-gcc} -std=gnu11 -Wall -D_GNU_SOURCE -shared -fPIC -o "$work/late_start.so" "$here/late_start.c" || exit 1
have_namespaces 'mounts of the host' 'each test makes mounts' || done_testing
export SIMRUN_SANDBOX=namespaces
if [ "$(id -u)" = 0 ]; then real_root=yes enter=(unshare -m); else real_root='' enter=(unshare -rm); fi

check() { # WHO TEST [ARGUMENT]
	local name="$1: ${*:2}"
	[[ $name =~ $pattern ]] || return 0
	clean "${name//_/ }" "$(LC_ALL=C "${enter[@]}" --propagation private "$here/run.sh" --inside "$work" "$real_root" "$@" 2>&1)"
}

for who in root user; do
	for table in plain nested flags covered names files; do check $who like_native $table; done
	check $who power_loss plain
	check $who power_loss nested
	for etc in plain linked; do
		check $who own_file_times $etc
		check $who own_files_stay $etc
	done
	for test in killed links_and_descriptors launch_dir_and_hidden launch_dir_through_link system_directories too_deep \
		kernel_interfaces fails_closed; do
		check $who $test
	done
done
check root own_file_times missing
check container like_native nested
check user like_native read_only
if [ "$real_root" ]; then
	for who in user nobody; do
		for table in unlistable owners owners_rebuilt; do check $who like_native $table; done
	done
	check user power_loss groups
	check root own_files_stay device
	for who in root user; do
		if [ -c /dev/fuse ]; then check $who fuse dead; else skip "$who: fuse dead" "no /dev/fuse"; fi
		# tests/host/vm/run.sh provides a kernel that has it.
		if grep -qw vfat /proc/filesystems; then check $who fat; fi
	done
	if [ -c /dev/fuse ]; then check user fuse hung; else skip "user: fuse hung" "no /dev/fuse"; fi
fi
done_testing
