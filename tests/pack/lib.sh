# shellcheck shell=bash
# Shared by the parts of tests/pack/run.sh. $tmp is a directory that every user may enter; $here is tests/pack.
: "${tmp:?}" "${here:?}"

# Runs a command as root, or as the user with this number. Its PATH has the simrun under test.
as() { # USER COMMAND...
	local user=$1 prefix=()
	shift
	[ "$user" = "$(id -u)" ] || prefix=(setpriv --reuid "$user" --regid "$user" --clear-groups)
	mkdir -p "$tmp/home-$user"
	"${prefix[@]}" env -i PATH="$tmp/bin:/usr/bin:/bin" HOME="$tmp/home-$user" USER="user$user" TMPDIR="$tmp/scratch" \
		${SIMRUN_UNPACK_MIB:+SIMRUN_UNPACK_MIB="$SIMRUN_UNPACK_MIB"} timeout 300 "$@"
}

hash_line() { grep -a '^determinism hash'; }

# Makes a checkout of tests/pack/project that belongs to the user, with times of its own.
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
	hash_line <"$dir.log" >"$dir.hash" || cat "$dir.log"
}

# Complains unless the command ends with STATUS and prints the recorded hash. Its output stays in $tmp/out.
repeats() { # RECORDED_DIR STATUS COMMAND...
	local recorded=$1 want=$2 status=0
	shift 2
	"$@" >"$tmp/out" 2>&1 || status=$?
	if [ "$status" != "$want" ] || ! hash_line <"$tmp/out" | cmp -s - "$recorded.hash"; then
		echo "status $status; expected $want and $(cat "$recorded.hash")"
		cat "$tmp/out"
	fi
}

said() { # PATTERN
	grep -aqE -- "$1" "$tmp/out" || { echo "expected '$1' in:" && cat "$tmp/out"; }
}

# A root file system with simrun and musl, and without glibc at its usual paths. It has no other program.
make_bare_root() {
	local libarchive
	[ ! -d "$tmp/bare" ] || return 0
	libarchive=$(PATH=$PATH:/sbin:/usr/sbin ldconfig -p | awk '/libarchive.so.13 .*x86-64/ { print $NF; exit }')
	mkdir -p "$tmp"/bare/{proc,dev,sys,tmp,lib,etc,old,opt/simrun,work}
	chmod 1777 "$tmp/bare/tmp" "$tmp/bare/work"
	# shellcheck disable=SC2046
	cp "$tmp/bin/simrun" "$libarchive" $(ldd "$tmp/bin/simrun" "$libarchive" | grep -oE '/[^ ]+ \(' | cut -d' ' -f1 | sort -u) \
		"$tmp/bare/opt/simrun/"
	[ ! -e /lib/ld-musl-x86_64.so.1 ] || cp /lib/ld-musl-x86_64.so.1 "$tmp/bare/lib/"
}

# Runs simrun in /work of that root, into which the archive is copied as run.tar.zst.
in_bare_root() { # USER ARCHIVE SIMRUN_ARGUMENTS...
	make_bare_root
	install -m 644 "$2" "$tmp/bare/work/run.tar.zst"
	timeout 300 unshare -m /usr/bin/python3 -S "$here/enter_root.py" "$tmp/bare" "$1" \
		/opt/simrun/ld-linux-x86-64.so.2 --library-path /opt/simrun /opt/simrun/simrun "${@:3}"
}
