#!/usr/bin/env bash
# Stock programs and languages, each a file of tests/real/stock with what people do with it: passes natively, passes under simrun
# for three seeds, run twice each and compared while every CPU is busy.
#
#     tests/real/stock/run.sh            those that are not marked "soak"
#     tests/real/stock/run.sh all        those marked "soak" too; quiet and under load, the same hashes and output
#     tests/real/stock/run.sh NAME...    these
#     tests/real/stock/run.sh all NAME...    these as with all
#
# A file begins with "# needs: PROGRAM..." (root is a need, too) and "# soak: why" where that is so. Sources are built here,
# once, natively. In its environment BUILT is a directory of files that stay what they are between runs.
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
seeds=${SEEDS:-3}
all=
if [ "${1:-}" = all ]; then
	all=1
	shift
fi
PATH=$PATH:/usr/sbin:/usr/local/go/bin:$HOME/.cargo/bin
chmod a+rx "$work"
mkdir "$work/run" "$work/run elsewhere" "$work/user" "$work/out" "$work/built" # in run, and beside it, a program may look around
cd "$work/run" || exit 1
export BUILT=$work/built

# What else differs for the sweep under load, besides the directory and the page cache: the environment outside, the CPU, the host's
# name and clocks.
changed=(env "LONG=$(printf '%4000s' x)" TZ=Asia/Tokyo taskset -c "$(($(nproc) - 1))")
if unshare -u -T true 2>/dev/null; then
	# shellcheck disable=SC2016 # the inner shell expands it
	changed+=(unshare -u -T --monotonic 1000000 --boottime 3000000 sh -c 'hostname other; exec "$@"' -)
fi

header() { sed -n "1,8s,^\(#\|//\) $2: *,,p" "$1"; } # FILE WORD

# What the file needs and is not here.
missing() { # FILE
	local p
	for p in $(header "$1" needs); do
		case $p in
		root) [ "$(id -u)" = 0 ] || echo 'not root' ;;
		postgresql) compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || echo 'no PostgreSQL server' ;;
		*) command -v "$p" >/dev/null || echo "no $p" ;;
		esac
	done | head -n 1
}

# The command that runs the file, into the array command; builds it.
build() { # FILE NAME
	local log=$work/out/build
	command=("$BUILT/$2")
	case $1 in
	*.go) CGO_ENABLED=0 GOFLAGS=-buildvcs=false go build -o "$BUILT/$2" "$1" >"$log" 2>&1 ;;
	*.cc) g++ -std=c++23 -O2 -pthread -o "$BUILT/$2" "$1" >"$log" 2>&1 ;;
	*.rs) rustc --edition 2024 -O -o "$BUILT/$2" "$1" >"$log" 2>&1 ;;
	*.java)
		command=(java -cp "$BUILT/$2.classes" Java)
		javac -d "$BUILT/$2.classes" "$1" >"$log" 2>&1
		;;
	*.cs)
		export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
		command=(env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet "$BUILT/$2/app.dll")
		dotnet new console -n app -o "$work/out/app" >"$log" 2>&1 && cp "$1" "$work/out/app/Program.cs" &&
			dotnet build "$work/out/app" -o "$BUILT/$2" >"$log" 2>&1
		;;
	*) command=("$1") ;;
	esac
}

# The hashes of the last sweep.
hashes() {
	sed 's/.*"seed":\([0-9]*\),.*"host_calls":\([0-9]*\),"determinism_hash":"\([0-9a-f]*\)".*/\1 \2 \3/' ../out/j | sort -n
}

# What the nodes of all seeds printed, into printed.
printed() {
	local n
	mkdir -p ../out/printed
	for ((n = 1; n <= seeds; n++)); do cp -r ".simrun/seed-$n/output" "../out/printed/$n"; done
}

# sweep WRAPPER... -- OPTION...: some seeds of command.
sweep() {
	local wrapper=()
	while [ "$1" != -- ]; do
		wrapper+=("$1")
		shift
	done
	shift
	"${wrapper[@]}" "$simrun" -faults none ${all:+-at /run/here} -env "BUILT=$BUILT" -seeds "1-$seeds" -keep -json ../out/j "$@" "${command[@]}" 2>&1 </dev/null
}

# Stock programs ask who they are, or who owns a file: the hash is not root's, but it repeats.
as_user() { # FILE NAME
	local user=(setpriv --reuid=65534 --regid=65534 --clear-groups env -C "$work/user" "HOME=$work/user" USER=nobody
		PATH=/usr/bin:/usr/sbin) out
	[ "$(id -u)" = 0 ] && ! header "$1" needs | grep -qw root || return 0
	chown 65534:65534 "$work/user"
	if [ -n "$(PATH=/usr/bin:/usr/sbin missing "$1")" ] || ! "${user[@]}" test -x "$simrun" -a -r "$1"; then
		skip "$2: twice as an ordinary user" 'not all that it needs is installed for everybody'
	elif out=$("${user[@]}" "$simrun" -faults none -env "BUILT=$BUILT" -timeout 5m -check "${command[@]}" 2>&1 </dev/null); then
		ok "$2: twice as an ordinary user"
	else
		not_ok "$2: twice as an ordinary user" "$(tail -n 20 <<<"$out")"
	fi
}

real() { # FILE
	local name lacks out first command status load=()
	name=$(basename "${1%.*}")
	name=${name,,}
	lacks=$(missing "$1")
	if [ -n "$lacks" ]; then
		skip "$name" "$lacks"
		return
	fi
	if ! build "$1" "$name"; then
		not_ok "$name: builds" <"$work/out/build"
		return
	fi
	native_begin "${command[@]}" # alone: some look at how long they sleep
	native_end "$name natively"
	[ -n "$all" ] || load=("$top/tests/lib/load.sh")
	rm -f ../out/j
	out=$(sweep "${load[@]}" -- -timeout 4m -j 2 -check)
	status=$?
	if [ $status = 0 ] && [ -n "$(hashes)" ]; then
		ok "$name: $seeds seeds, each twice"
	else
		not_ok "$name: $seeds seeds, each twice" "$(echo "$out" | grep -v '^warning' | tail -n 5)
$(tail -n 5 .simrun/*/output/driver 2>/dev/null)"
		rm -rf .simrun
		return
	fi
	if [ -n "$all" ]; then
		first=$(hashes)
		printed
		rm -rf .simrun
		cd '../run elsewhere' || exit 1
		[ ! -w /proc/sys/vm/drop_caches ] || echo 1 2>/dev/null >/proc/sys/vm/drop_caches
		out=$(sweep "$top/tests/lib/load.sh" "${changed[@]}" -- -timeout 5m)
		clean "$name: the same under load" "$(diff <(echo "$first") <(hashes))"
		clean "$name: the same output under load" "$(mv ../out/printed ../out/before && printed && diff -r ../out/before ../out/printed)"
		rm -rf ../out/before ../out/printed .simrun
		cd ../run || exit 1
		as_user "$1" "$name"
	fi
	rm -rf .simrun
}

case ${1:-} in
'')
	for f in "$top"/tests/real/stock/*/*.*; do
		[ -e "$f" ] || { not_ok 'programs' 'tests/real/stock has none'; break; }
		[ -n "$all" ] || [ -z "$(header "$f" soak)" ] || continue
		real "$f"
	done
	;;
*)
	for n; do
		found=
		for f in "$top"/tests/real/stock/*/"$n".*; do
			[ ! -e "$f" ] || { found=1 && real "$f"; }
		done
		[ -n "$found" ] || not_ok "$n" "tests/real/stock has no $n"
	done
	;;
esac
done_testing
