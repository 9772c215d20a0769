# shellcheck shell=bash
# Shared by tests/commands/pack and tests/network/images. $work is a directory that every user may enter; $here is the suite's folder.
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
umask 022
share_with_users
mkdir -m 1777 "$work/scratch"
out_file=$work/out
# shellcheck disable=SC2034 # the suites use it
me=$(id -u)

# Runs a command as root, or as the user with this number. Its PATH has the simrun under test.
as() { # USER COMMAND...
	local user=$1 prefix=()
	shift
	[ "$user" = "$(id -u)" ] || prefix=(setpriv --reuid "$user" --regid "$user" --clear-groups)
	mkdir -p "$work/home-$user"
	"${prefix[@]}" env -i PATH="$work/bin:/usr/bin:/bin" HOME="$work/home-$user" USER="user$user" TMPDIR="$work/scratch" \
		${SIMRUN_UNPACK_MIB:+SIMRUN_UNPACK_MIB="$SIMRUN_UNPACK_MIB"} ${SANITIZER_REPORTS:+SANITIZER_REPORTS="$SANITIZER_REPORTS"} \
		${SIMRUN_SANDBOX:+SIMRUN_SANDBOX="$SIMRUN_SANDBOX"} timeout 300 "$@"
}

# Makes a checkout of tests/commands/pack/project that belongs to the user, with times of its own.
checkout() { # USER DIR
	mkdir -p "$(dirname "$2")"
	cp -r "$here/project" "$2"
	ln -s data/first.txt "$2/link"
	ln "$2/data/first.txt" "$2/data/same.txt"
	chown -hR "$1" "$2"
	[ "$(id -u)" != 0 ] || chgrp -hR "$1" "$2"
}

# Records seed 1 in DIR, and keeps its hash line in DIR.hash.
record() { # USER DIR OPTIONS_AND_PROGRAM...
	local user=$1 dir=$2
	shift 2
	(cd "$dir" && as "$user" simrun -q -keep "$@" 2>&1) >"$dir.log"
	hash_line "$dir.log" >"$dir.hash" || show "$dir.log"
}

# Complains unless the command ends with STATUS and prints the recorded hash. Its output stays in $work/out.
repeats() { # RECORDED_DIR STATUS COMMAND...
	local recorded=$1 want=$2 status=0
	shift 2
	"$@" >"$work/out" 2>&1 || status=$?
	if [ "$status" != "$want" ] || [ ! -s "$recorded.hash" ] || ! hash_line | cmp -s - "$recorded.hash"; then
		echo "status $status; expected $want and $(cat "$recorded.hash")"
		cat "$work/out"
	fi
}

dynamic_linker=$(ldd /bin/sh | grep -o 'ld-linux[^ ]*')

# A root file system with simrun and musl, and without glibc at its usual paths. It has no other program.
make_bare_root() {
	local libarchive
	[ ! -d "$work/bare" ] || return 0
	libarchive=$(PATH=$PATH:/sbin:/usr/sbin ldconfig -p | awk '/libarchive.so.13 .*(x86-64|AArch64)/ { print $NF; exit }')
	mkdir -p "$work"/bare/{proc,dev,sys,tmp,lib,etc,old,opt/simrun,work}
	chmod 1777 "$work/bare/tmp" "$work/bare/work"
	# shellcheck disable=SC2046
	cp "$work/bin/simrun" "$libarchive" $(ldd "$work/bin/simrun" "$libarchive" | grep -oE '/[^ ]+ \(' | cut -d' ' -f1 | sort -u) \
		"$work/bare/opt/simrun/"
	[ ! -e "/lib/ld-musl-$HOSTTYPE.so.1" ] || cp "/lib/ld-musl-$HOSTTYPE.so.1" "$work/bare/lib/"
}

# Runs simrun in /work of that root, into which the archive is copied as run.tar.zst.
in_bare_root() { # USER ARCHIVE SIMRUN_ARGUMENTS...
	make_bare_root
	install -m 644 "$2" "$work/bare/work/run.tar.zst"
	timeout 300 unshare -m /usr/bin/python3 -S "$here/enter_root.py" "$work/bare" "$1" \
		"/opt/simrun/$dynamic_linker" --library-path /opt/simrun /opt/simrun/simrun "${@:3}"
}
