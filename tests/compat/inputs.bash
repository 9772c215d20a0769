# shellcheck shell=bash disable=SC2154
# The present build reads, extends and prunes a release's input store.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with inputs
same='the same run as recorded'
write_test() { printf '#!/bin/sh\necho %s; exit 1\n' "$1" >test.sh && chmod +x test.sh; }
copies() { grep -rlF "$1" ".simrun/.inputs-$UID" | wc -l; }

write_test first-version
run "$old" -faults none -seeds 1-2 ./test.sh
equal 'the release has stored the program' "$(copies first-version)" 1
run "$new" -faults none -seed 3 ./test.sh
equal 'a new run shares that copy' "$(copies first-version)" 1
write_test second-version
run "$new" -faults none -seed 4 ./test.sh
run "$new" runs -remove seed-2 seed-3
ended 'runs of both versions are removed' 0
rm test.sh
run "$new" replay -inputs recorded seed-1
ended "the release's run replays from the store" 1 first-version "$same"
run "$new" pack -o "$work/reports/stored.tar.zst" seed-1
run "$new" runs -remove seed-1
equal 'its copy goes with its last run' "$(copies first-version) $(copies second-version)" '0 1'
run "$new" replay "$work/reports/stored.tar.zst"
ended 'an archive from the store replays' 1 first-version "$same"

# The mounts of a container.
if [ "$UID" = 0 ]; then
	# shellcheck disable=SC2016 # the inner shell expands it
	run unshare -m sh -c 'mount --bind . . && mount --bind /etc/hosts /etc/hosts && cd "$PWD" && exec "$@"' sh \
		"$old" -faults none -seed 5 -keep stat . /etc/hosts
	run "$new" replay seed-5
	ended "the release's run replays without its mounts" 0 "$same"
else
	skip "the release's run replays without its mounts" 'needs root'
fi
