#!/usr/bin/env bash
# The Go standard library's own tests, natively (in a network of their own) and under simrun: what passes there passes here,
# but for what docs/reference/linux.md says of namespaces, mounts, raw sockets and devices. gostd.sh [PACKAGE...]
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
PATH=$PATH:/usr/local/go/bin
limit=${LIMIT:-300}
packages=("$@")
[ $# -gt 0 ] || packages=(os os/exec os/signal os/user syscall time net sync context io/fs path/filepath internal/poll log/syslog)
root=$(go env GOROOT 2>/dev/null)
if [ ! -d "$root/src/os/testdata" ] || [ "$(id -u)" != 0 ]; then
	skip gostd 'no Go with its tests, or not root'
	done_testing
fi
# Namespaces and mounts; sockets that are no part of the simulated network; a tun device; capabilities that simrun's root lacks.
known='^Test(AmbientCaps|CloneNEWUSER|CloneTimeNamespace|EmptyCredGroups|GroupCleanupUserNamespace|PidFDWithUserNS|UnshareMount)
^TestFindExecutableVsNoexec|^TestIPConn|^TestMultiPathTCP|^TestReadError/ErrNotPollable|^Test(Unshare|CloneNEW)'

passes() { sed -n 's/^ *--- PASS: \([^ ]*\).*/\1/p' "$1" | grep -vE "$(tr '\n' '|' <<<"$known" | sed 's/|$//')" | sort -u; } # FILE

for p in "${packages[@]}"; do
	bin=$work/${p//\//-}.test
	if ! go test -c -o "$bin" "$p" >"$work/log" 2>&1; then
		not_ok "$p is built" <"$work/log"
		continue
	fi
	cd "$root/src/$p" || exit 1
	timeout -k 5 "$limit" unshare -n sh -c 'ip link set lo up; exec "$@"' - "$bin" -test.v -test.short >"$work/native" 2>&1 </dev/null
	timeout -k 5 "$limit" "$simrun" -faults none -env PATH -seed "${SEED:-1}" -timeout "${limit}s" "$bin" -test.v -test.short >"$work/simrun" 2>&1 </dev/null
	rm -rf .simrun
	lost=$(comm -23 <(passes "$work/native") <(passes "$work/simrun"))
	n=$(passes "$work/native" | wc -l)
	if [ -n "$lost" ] || [ "$n" = 0 ]; then
		not_ok "$p: what passes natively passes, of $n" "$lost
$(grep -A 5 -E '^ *--- FAIL' "$work/simrun" | head -n 30)"
	else
		ok "$p: $n of $n"
	fi
done
done_testing
