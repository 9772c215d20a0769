# shellcheck shell=bash disable=SC2154,SC2016
# The input store.

same='the same run as recorded'

enter() { # USER NAME
	user=$1 store=.simrun/.inputs-$1
	mkdir "$work/$2" && chown "$1" "$work/$2" && cd "$work/$2" || exit 1
}

sim() { as "$user" simrun "$@"; }
copies_with() { grep -rlsF -- "$1" "$store" | wc -l; }
write_test() { printf '#!/bin/sh\necho %s; exit 1\n' "$1" >t.sh && chmod +x t.sh; }

# The assertions cannot execute a function.
gives() { # STATUS NAME REGEX COMMAND...
	local status=0
	"${@:4}" >"$out_file" 2>&1 || status=$?
	clean "user $user: $2" "$([ $status = "$1" ] || echo "status $status: $(show "$out_file")"; said "$3")"
}

# Runs simrun in a mount namespace, in which $system has the cache of ld.so and a directory of /usr.
on_system() { # SIMRUN_ARGUMENT...
	as 0 unshare -m sh -ec 'mount --bind "$0/cache" /etc/ld.so.cache; mount --bind "$0/lib" /usr/share/misc; exec "$@"' \
		"$system" setpriv --reuid "$user" --regid "$user" --clear-groups simrun "$@"
}

install_library() { # NAME FILE_VERSION RESULT
	rm -f "$system/lib/lib$1".*
	"${CC:-cc}" -shared -Wl,-soname,"lib$1.so.1" -o "$system/lib/lib$1.so.$2" -x c - <<<"int $1(void) { return $3; }"
	ln -s "lib$1.so.$2" "$system/lib/lib$1.so.1"
	unshare -m sh -ec 'mount --bind "$0/lib" /usr/share/misc; mount -t tmpfs none /var/cache
		/sbin/ldconfig -X -i -C "$0/cache" /usr/share/misc' "$system"
}

build() { # ADDEND
	"${CC:-cc}" -o app -x c - -x none "$system/lib/libanswer.so.1" <<<"int answer(void); int main(void) { return answer() + $1; }"
}

test_system() { # USER
	local run system=$work/system-$1
	enter "$1" "upgraded-$1"
	mkdir -p "$system/lib"
	install_library answer 1.0 1
	build 0
	gives 1 'a hunt has a find' '^reproduce: ' on_system hunt -runs 2 -j 1 ./app
	run=$(sed -n 's/^reproduce: .*simrun replay //p' "$out_file" | tail -n 1)
	on_system -faults none sh -c 'ls /usr/share/misc; exit 1' >/dev/null 2>&1
	install_library unrelated 1.0 0
	gives 1 'it replays after ldconfig' "$same" on_system replay "$run"
	says "user $user: the change is named" 'guests do not see that /etc/ld.so.cache has changed'
	gives 1 'so does a run that listed the directory' "$same" on_system replay seed-1
	install_library answer 1.0 0
	gives 1 'it replays after its library was replaced' "$same" on_system replay "$run"
	install_library answer 1.1 0
	gives 1 'and after the link has moved to a new version' "$same" on_system replay "$run"
	chmod o+w app
	gives 1 "three changed system files do not hide the user's change" 'do not see that .*/app has another mode' on_system replay "$run"
	gives 3 "-inputs current takes today's library" 'the run passes now' on_system replay -inputs current "$run"
	gives 0 'so does retest' 'pass' on_system retest -runs 2 -j 1 "$run"
	build 7
	gives 3 "a rebuilt program gets today's library" 'status 7' on_system replay "$run"
	gives 1 '-inputs recorded gives both old files' "$same" on_system replay -inputs recorded "$run"
	rm -r "$store"
	gives 3 'without the store, the replay says what it lacks' 'ld.so.cache has changed, and .simrun has no copy' \
		on_system replay seed-1
}

test_rebuild() { # USER
	enter "$1" "rebuilt-$1"
	write_test first-version
	sim -faults none -seeds 1-3 -j 1 ./t.sh >/dev/null 2>&1
	equal "user $user: three runs share one private copy" \
		"$(copies_with first-version) $(find "$store" -printf '%m\n' | sort -u | xargs)" '1 600 700'
	write_test other-version
	gives 3 'a changed program runs' '^other-version' sim replay seed-1
	says "user $user: and the replay names the option" 'add -inputs recorded'
	rm t.sh
	gives 1 'the option replays a program that is gone' "$same" sim replay -inputs recorded seed-1
	says "user $user: the command to reproduce it has the option" '^reproduce: .* replay -inputs recorded '
	gives 0 'pack takes it from the store' '/t.sh$' sim pack -o old.tar.zst seed-1
	gives 1 'the archive replays' "$same" sim replay old.tar.zst
	write_test other-version
	sim -faults none -seed 4 ./t.sh >/dev/null 2>&1
	sim runs -remove seed-1 seed-2 >/dev/null
	equal "user $user: a copy stays while a run needs it" "$(copies_with first-version)" 1
	sim runs -remove seed-3 >/dev/null
	equal "user $user: and no longer" "$(copies_with first-version) $(copies_with other-version)" '0 1'
	write_test third-version
	sim -faults none -seed 4 ./t.sh >/dev/null 2>&1
	equal "user $user: a failure that lost its name keeps its copy" "$(copies_with other-version) $(copies_with third-version)" '1 1'
	write_test other-version
	grep -rlsF third-version "$store" | xargs -r sed -i s/third/wrong/
	gives 125 'a damaged copy is not used' 't.sh has changed, and .simrun has no copy' sim replay -inputs recorded seed-4
	sim runs -remove -all >/dev/null
	equal "user $user: the store goes with the last run" "$(ls -A .simrun)" .gitignore
}

test_copied() {
	enter 4001 original
	write_test first-version
	sim -faults none ./t.sh >/dev/null 2>&1
	write_test other-version
	user=0
	gives 125 "another user's store is named, and not used" 't.sh has changed, and .* private to another user; ask its owner' \
		sim replay -inputs recorded seed-1
	enter 0 copied
	cp -r ../original/. .
	gives 1 "a copy of another user's .simrun has its files" "$same" sim replay -inputs recorded seed-1
}

test_changed_mode() {
	enter "$me" before-move
	echo text >file
	sim -faults none sh -c 'cat file; test -x file' >/dev/null 2>&1
	mv "$work/before-move" "$work/after-move" && cd "$work/after-move" && chmod +x file
	gives 3 '-inputs current shows a new mode in a moved checkout' 'the run passes now' sim replay -inputs current seed-1
}

test_limits() {
	local i
	enter "$me" limits
	sim -keep-inputs off -faults none false >/dev/null 2>&1
	equal '-keep-inputs off' "$(find .simrun -mindepth 1 -maxdepth 1 -type d)" .simrun/seed-1
	sim -shard 1/1 -seeds 1-2 -j 1 -faults none false >"$out_file" 2>&1
	clean 'a shard stores nothing' "$(said '^FAIL' && find .simrun -name '.inputs-*')"
	sim hunt -keep-inputs off -until-fail -runs 50 -j 1 -faults crash \
		sh -c 'SIMRUN_NODE=db sh -c "mkdir d || simrun fail twice; sleep 9" & sleep 5' >"$out_file" 2>&1
	clean 'also for the shrunk find of a hunt' "$(said '^reproduce: ' && find .simrun -name '.inputs-*')"
	mkdir -p elsewhere .simrun && ln -s ../elsewhere "$store"
	gives 1 "a link in the store's place is refused" 'not all files .* cannot use' sim -faults none false
	rm "$store"
	gives 1 'a full store is reported' 'is full; raise -keep-inputs' sim -keep-inputs 1M -seeds 1-3 -j 1 -faults none false
	holds 'once, and it keeps its limit' "$(grep -c 'is full' "$out_file") == 1 && $(cat "$store"/* | wc -c) <= 1048576"
	truncate -s 30M large
	for i in {0..9}; do echo "small-file-$i" >"small-$i"; done
	sim -keep-inputs 20M -seeds 1-4 -j 1 -faults none bash -c ': "$(head -c 1 large)"; cat small-$((SRANDOM % 10)); exit 1' >/dev/null 2>&1
	equal 'a file that does not fit leaves room for those of later runs' \
		"$(grep -h ^small-file "$store"/* | sort)" "$(grep -ah ^small-file .simrun/seed-*/output/* | sort -u)"
	(umask 077 && echo outer-secret >../key && echo inner-secret >key)
	sim -keep -faults none cat ../key key >/dev/null 2>&1
	equal 'a private file is copied only from the project' "$(copies_with outer-secret) $(copies_with inner-secret)" '0 1'
	mkdir -m 700 ../keys && echo enclosed-secret >../keys/key && echo outer-text >../text
	sim -keep -faults none cat ../keys/key ../text >/dev/null 2>&1
	equal 'so is a file in a private directory' "$(copies_with enclosed-secret) $(copies_with outer-text)" '0 1'
	echo home-secret >key && echo home-text >text
	as "$me" env HOME="$PWD" simrun -keep -faults none cat key text >/dev/null 2>&1
	equal 'the home directory is no project' "$(copies_with home-secret) $(copies_with home-text)" '0 1'
}

# Each command stores a file of its own, while others remove runs or are killed in the middle of a copy.
test_concurrency() {
	local i pid
	enter "$me" concurrent
	for i in 1 2 3 4 5 6; do
		echo "data $i" >"data-$i"
		{
			sim -keep -faults none -seed $i cat "data-$i"
			((i % 2)) || sim runs -remove "seed-$i"
		} >/dev/null 2>&1 &
	done
	wait
	truncate -s 200M large
	simrun -keep -faults none -seed 9 head -c 1 large >/dev/null 2>&1 &
	pid=$!
	await $pid test -e .simrun/seed-9/inputs.json
	kill -9 $pid 2>/dev/null
	wait $pid 2>/dev/null
	clean 'kill -9 leaves no partial copy' "$(find "$store" -size +10M ! -size 209715200c)"
	rm data-* large
	for i in 1 3 5; do gives 0 "concurrent command $i has its copy" "$same" sim replay -inputs recorded "seed-$i"; done
}

test_own_directory() {
	enter "$me" own-directory
	mkdir "$work/another-place" && cp "$work/bin/simrun" "$work/another-place/"
	sim -keep -faults none ls -lR /dev/simrun >/dev/null 2>&1
	gives 0 "guests do not see the binary's directory" "$same" as "$me" "$work/another-place/simrun" replay seed-1
	drop_behaviours .simrun/seed-1 WORKLOAD_CHECKS_ALL LIB_IS_DIRECTORY WORKLOAD_DOUBTS_CLIENT
	gives 3 'an older run has its link' 'lib -> /.*/\.\./lib$' sim replay seed-1
}

test_rebuild "$me"
if [ "$me" = 0 ]; then
	test_rebuild 4001
	test_copied
	if have_namespaces 'changed system files' 'the tests make mounts'; then
		test_system 0
		test_system 4001
	fi
else
	skip 'changed system files' 'needs root'
fi
test_changed_mode
test_limits
test_concurrency
test_own_directory
