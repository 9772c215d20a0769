#!/bin/bash
# git commits, one after the other, on a machine that may lose its power. By default git does not make loose objects and references
# durable, so that a loss can leave them empty or away.
#
#     simrun -seeds 1-50 -faults power:rate=60/m examples/git/cluster.sh
#
# With SAFE=1 core.fsync is "all", and the repository is whole whenever the power goes.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=examples/lib/acks.bash
. "$here/../lib/acks.bash"
dir=$(mktemp -d)
trap 'kill "$pid" 2>/dev/null; exec 9>&-; wait; rm -rf "$dir" "$acked"' EXIT
export repo=$dir/repo HOME=$dir
git() { command git -C "$repo" "$@"; }

command git init -q -b main "$repo"
git config user.name someone
git config user.email someone@example.org
git config gc.auto 0
[ "${SAFE:-}" = 1 ] && git config core.fsync all
sync # what was there before the machine's first day is durable

# Commits until there are 20; a lock that the last loss has left is removed, as git advises.
cat >"$dir/work" <<'X'
cd "$repo" || exit
find .git -name '*.lock' -delete
made=0 # a damaged history cannot be counted, and must not make this loop endless
while n=$(($(git rev-list --count HEAD 2>/dev/null || echo 0) + 1)) && [ "$n" -le 20 ] && [ $((made += 1)) -le 20 ]; do
	echo "line $n" >>file
	git add file && git commit -q -m "commit $n" && echo "ok $(git rev-parse HEAD)" || exit
	sleep 0.05
done
X
node dev bash "$dir/work"
wait "$pid"
sleep 0.1 # until what it has said is read
broken=$(git fsck --full --no-dangling 2>&1) || { head -n 2 <<<"$broken"; echo "the repository is broken"; exit 1; }
# A loss may take the commit that it came on the heels of; whatever came before must be there.
lost=$(comm -23 <(said) <(git rev-list --all | sort) | tr '\n' ' ')
echo "$(said | wc -l) acknowledged commits; lost: ${lost:-none}"
