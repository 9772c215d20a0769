#!/usr/bin/env bash
# The tests of run.sh that need only one container. It runs them there: inside.sh PART...
# shellcheck disable=SC2016,SC2317 # guests expand their scripts; the parts are called by name
set -u
[ -e /.confine ] || { echo 'inside.sh: run this through container.sh' >&2 && exit 2; }
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
chmod 755 "$work" "$work/bin" "$work/cwd"
mkdir "$work/tmp"
export TMPDIR=$work/tmp

part_choice() {
	local addresses=(simrun -faults none cat /proc/self/maps) first
	succeeds 'a run needs no option' simrun -keep sh -c 'echo new >made && cat made'
	equal 'it names the sandbox once' "$(grep -c 'using the plain sandbox' "$out_file")" 1
	equal 'run.json records it' "$(jq -r .config.sandbox .simrun/seed-1/run.json)" plain
	equal 'the file is kept, and not made' "$(find . -name made -path './.simrun/*' -exec cat {} + -o -name made -print)" new
	answers 0 'doctor names it' '^OK +sandbox +plain' simrun doctor
	answers 125 'namespaces can be forced' 'to do: ' simrun -sandbox namespaces true
	answers 125 'a wrong default is refused' 'SIMRUN_SANDBOX must be' env SIMRUN_SANDBOX=none simrun true
	answers 0 'a program gets a dynamic linker that the host lacks' ' /new64/ld-linux' simrun -check sh -ec 'mkdir /new64
		cp /lib64/ld-linux-x86-64.so.2 /new64; sed s,/lib64/ld,/new64/ld, /bin/cat >t; chmod +x t; ./t /proc/self/maps'
	echo 'int main(void) { return 7; }' | cc -no-pie -Wl,-dynamic-linker=/new.so -xc -o fixed -
	answers 0 'so does one with fixed addresses, unless that linker is damaged' '^7 126$' simrun -check sh -c '
		cp /lib64/ld-linux-x86-64.so.2 /new.so; ./fixed; first=$?; echo junk >/new.so; ./fixed; echo $first $?'
	mkdir /dev/shm/image
	answers 125 'an image on a noexec mount is refused' 'on a noexec mount; move it' simrun simrun start n -root /dev/shm/image /x
	mkdir -p unsearchable/entry && chmod 444 unsearchable
	answers 0 'a directory that can only be read has its names' '^entry$' simrun ls unsearchable
	chmod 755 unsearchable
	succeeds 'an unlimited stack' simrun -check sh -c 'ulimit -s unlimited; cat /proc/self/maps'
	capture "${addresses[@]}" && first=$(last_hash)
	capture "${addresses[@]}"
	equal 'addresses repeat' "$(last_hash)" "${first-}"
	succeeds 'a copied program and a script run' simrun -check sh -ec 'cp /bin/cat /dev/shm/c; echo "#!/dev/shm/c /proc/self/maps" >s
		chmod +x s; ./s | grep " /dev/shm/c$"'
}

part_operations() {
	local seed guest count=1000 operations=(python3 -IS "$top/tests/host/plain/operations.py")
	for seed in $(seq "${SEEDS:-3}"); do
		mkdir "$work/tree$seed" && cd "$work/tree$seed" && mkdir -p a/b && cd a/b && "${operations[@]}" make || exit 1
		"${operations[@]}" describe >"$work/before"
		guest=(-faults none sh -c 'cd "$0" && exec "$@" 7<a' "$PWD" "${operations[@]}" run "$seed" "$count")
		if ((UID == 0 && seed % 3 == 1)); then
			capture env -C "$work/cwd" "SIMRUN_DEBUG_SNAPSHOTS=3,1,$work/oracle$seed" "$simrun-debug" "${guest[@]}"
			clean "seed $seed: branches equal the straight run" "$(said ^PASS
				awk '$1 == "differs" { print } { n += $3 } END { if (!n) print "no branch" }' "$work/oracle$seed" 2>&1)"
			capture env -C "$work/cwd" simrun -fault power:node=db,at=1s \
				sh -c 'SIMRUN_NODE=db sh -c "\"\$@\"; sleep 2" sh "$@"' sh "${guest[@]:2}"
			says "seed $seed: the power fails before the operations are durable" 'power loss of db .* of [1-9][0-9]* unsynced operations'
		fi
		capture env -C "$work/cwd" simrun "${guest[@]}"
		clean "seed $seed: the host's tree is unchanged" "$(said ^PASS && "${operations[@]}" describe | diff "$work/before" -)"
		"${operations[@]}" run "$seed" "$count" >"$work/native" 7<a
		clean "seed $seed: $count operations agree with the kernel" "$(said '^op ' && grep '^op ' "$out_file" | diff "$work/native" - | head -n 8)"
		chmod -R u+rwx "$work/tree$seed"
	done
	cd "$work/cwd" || exit 1
}

# A link to a directory of the host replaces the directory of a file that is still open.
part_links() {
	local before
	mkdir host && echo precious >'host/f (deleted)' && before=$(stat -c '%n %z' host host/*)
	succeeds 'a removed file takes an attribute' simrun -faults none python3 -ISc 'import os
os.mkdir("d"); os.mknod("d/f"); f = "/proc/self/fd/%d" % os.open("d/f", os.O_PATH)
os.unlink("d/f"); os.rmdir("d"); os.symlink(os.path.abspath("host"), "d")
os.setxattr(f, "user.x", b"1"); assert os.listxattr(f) == ["user.x"]'
	equal "the host's file does not" "$(said ^PASS && stat -c '%n %z' host host/*)" "$before"
	SIMRUN_DEBUG_SNAPSHOTS=6,1,$work/links capture "$simrun-debug" -faults none bash -ec 'mkdir d; exec 3>d/e 4>d/f; ln d/e d/f .
		rm -r d; ln -s "$PWD/host" d; for i in {1..300}; do echo >>e; done; echo guest >&4; rm e f'
	equal 'restoring a snapshot does not follow the link' \
		"$(said ^PASS && grep -q 'cannot open .*/d/[ef] ' "$work/links" && stat -c '%n %z' host host/*)" "$before"
	answers 0 'a link survives a power loss' "^4 'link' -> 'host'" simrun -keep -seed 2 -fault power:node=db,at=1s sh -c '
		SIMRUN_NODE=db sh -c "ln -s host link; sync; echo lost >>link/f\ \(deleted\); sleep 2"; stat -c "%s %N" link'
	equal 'the power loss leaves the host unchanged' "$(said ^PASS && stat -c '%n %z' host host/*)" "$before"
	equal 'the kept link has its target' "$(find .simrun/seed-2 -name link -printf %l)" host
}

# For an ordinary user.
part_limits() {
	local attributes=(python3 -IS "$top/tests/host/plain/attributes.py") command
	mkdir listed "$work/listed" && "${attributes[@]}" listed && "${attributes[@]}" "$work/listed" || exit 1
	TMPDIR=$work/listed succeeds 'attributes do not depend on TMPDIR' simrun -faults none "${attributes[@]}"
	says 'a refused access control list is reported' 'plain sandbox has no access control lists'
	clean 'the scratch directory is removed' "$(said ^PASS && ls -A "$work/listed")"
	mkdir -m 0 closed && install -m 0 /dev/null unreadable
	for command in 'chmod 600 unreadable' 'chmod 700 closed; ls closed'; do
		answers 1 "$command: the limit is reported" 'make it readable before the run' simrun -faults none sh -c "$command"
	done
	capture simrun -faults none cat unreadable closed/file
	silent 'a true denial is not' 'make it readable'
	echo old >open
	answers 0 'a file is copied when few descriptors are left' '^600 old' prlimit --nofile=902 simrun -faults none perl -e '
		open F, "<open"; open $f[$n++], "<", "/etc/passwd" or die $! for 1 .. 850;
		chmod 0600, \*F or die $!; printf "%o %s", (stat F)[2] & 0777, <F>'
}

part_users() {
	mkdir -m 700 private && echo secret >private/file
	succeeds 'a guest that changes its user has only the rights of that user' simrun -check sh -ec '
		cat private/file; mkdir data; chown 7:7 data
		setpriv --reuid 7 --regid 7 --clear-groups sh -ec "echo x >data/f; cat /proc/self/maps
			if cat private/file || touch here || chown 8 data/f; then exit 1; fi"
		[ "$(stat -c %u:%g data/f)" = 7:7 ]'
}

part_hunt() {
	local find command
	have 'the hunt of the README' sqlite3 || return
	cp "$top/examples/first/commit.sh" .
	answers 1 'a hunt finds a lost commit' 'a committed row is lost' simrun hunt -j 1 -runs 60 -until-fail -shrink 0 ./commit.sh
	find=$(sed -n 's/^reproduce: .* replay //p' "$out_file")
	answers 1 'the find replays' 'the same run as recorded' simrun replay "$find"
	for command in replay shrink why retest; do
		answers 125 "$command honours -sandbox" 'to do: ' simrun "$command" -sandbox namespaces "$find"
	done
	answers 125 'hunt honours -sandbox' 'to do: ' simrun hunt -sandbox namespaces ./commit.sh
	answers 2 'flaky honours -sandbox' 'to do: ' simrun flaky -sandbox namespaces ./commit.sh
}

part_snapshots() {
	mkdir dir && echo old >dir/file && echo same >one && ln one two && ln one three
	SIMRUN_DEBUG_SNAPSHOTS=6,1,$work/oracle capture "$simrun-debug" -faults none bash -ec 'exec 3<dir/file 4<one 5<two 6<three; echo new >>dir/file
		for i in 1 2; do mkdir d; ln -s $i d/link; echo $i >d/f; chmod 0 d; chmod 700 d; ls -li d; rm -r d; done; rm -r dir; cat - t* <&3'
	clean 'branches equal the straight run' "$(said ^PASS
		awk '$1 == "differs" || $1 == "fallback" { print } { n += $3 } END { if (!n) print "no branch" }' "$work/oracle")"
}

part_memory() {
	answers 125 'the host refuses process_vm_readv' 'process_vm_readv is refused' simrun -sandbox namespaces true
	answers 0 'doctor passes, and names the cost' '^OK +sandbox .*slower without process_vm_readv' simrun doctor
	answers 125 'too few descriptors are refused' 'at least 902 descriptors.*ulimit -n' prlimit --nofile=901 simrun true
	answers 125 "guests use up the supervisor's descriptors" 'limit of 902 open files' prlimit --nofile=902 simrun -faults none \
		perl -e 'open $f[$n++], "<", "/etc/passwd" or last for 1 .. 1000; syswrite STDOUT, "$!\n"'
}

has_written() { [ -n "$(find "$TMPDIR" -name written 2>/dev/null)" ]; }
is_clean() { [ -z "$(ls -A "$TMPDIR")" ] && [ -z "$(ours)" ]; }
none_left() { [ -z "$(ours)" ]; }
# The container has a pid namespace, so these are this test's.
# shellcheck disable=SC2009 # pgrep refuses so long a pattern
ours() { ps -eo state=,comm= | grep -E '^[^Z] +(simrun|template|dash|[0-9]+$)'; }

start_endless() {
	simrun -faults none dash -c 'echo >written; while :; do echo >/dev/null; done' >"$out_file" 2>&1 &
	pid=$!
	disown
	await "$pid" has_written
}

part_cleanup() {
	local pid left killed=
	succeeds 'a run makes a very deep tree' simrun python3 -ISc 'import os
for _ in range(150): os.mkdir("d" * 50); os.chdir("d" * 50)'
	clean 'nothing is left of it' "$(said ^PASS && ls -A "$TMPDIR")"
	start_endless && kill -9 "$pid" && killed=yes
	clean 'nothing is left after kill -9' "$([ "$killed" ] || echo 'no run was killed'
		await $$ is_clean || { ours; ls -A "$TMPDIR"; })"

	start_endless
	capture simrun true
	clean "another command leaves a running one's files" "$(said ^PASS && has_written || echo 'they are gone')"
	kill -9 "$(pgrep -P "$pid" simrun-janitor)" "$pid" && await $$ none_left
	left=$(echo "$TMPDIR"/.simrun-scratch-*)
	mkdir -m 700 precious "$TMPDIR/.simrun-scratch-unmarked" && touch precious/{file,made-by-simrun}
	ln -s "$PWD/precious" "$left/link" && ln -s "$PWD/precious" "$TMPDIR/.simrun-scratch-link"
	capture simrun true
	equal 'the next command removes only what was abandoned' "$(cd "$TMPDIR" && echo .simrun-* "$OLDPWD"/precious/f*)" \
		".simrun-scratch-link .simrun-scratch-unmarked $PWD/precious/file"
}

describe_host() { find "$@" -printf '%p %y %m %U %G %s %T@ %C@\n' -type f -exec cksum {} + | sort; }

# run.sh has built the images in $IMAGES, and has turned Landlock off, so only simrun's own checks protect the host.
part_volumes() {
	local script=$top/tests/host/plain/volumes.sh watched pid
	export XDG_CACHE_HOME=$work/cache
	mkdir conf && echo host | tee conf/a >one.conf && cp "$IMAGES"/*.tar . || exit 1
	succeeds 'the images are unpacked' simrun -faults none sh -ec 'for i in app plain; do simrun start $i -root $i.tar sh -c :; done'
	mapfile -t watched < <(find "$XDG_CACHE_HOME" -type d -name usr -printf '%h\n')
	equal 'the cache has both' "${#watched[@]}" 2
	watched+=(conf one.conf)
	describe_host "${watched[@]}" >"$work/before"
	answers 0 'nodes change their images and volumes, but not read-only ones' '^all attempts made' \
		simrun -check -fault power:node=db,at=2s sh "$script" 0
	clean 'the host and the cache are unchanged' "$(said ^PASS && describe_host "${watched[@]}" | diff "$work/before" -)"
	simrun -faults none dash "$script" never >"$out_file" 2>&1 &
	pid=$!
	disown
	await "$pid" has_written && kill -9 "$pid"
	clean 'after kill -9 too, and nothing is left' "$(said '^all attempts made'
		await $$ is_clean || { ours; ls -A "$TMPDIR"; }
		describe_host "${watched[@]}" | diff "$work/before" -)"
}

# run.sh has prepared /small.
part_disk() {
	answers 125 'a full disk is no failure of the program' '/small has no space left .* set TMPDIR' \
		env TMPDIR=/small simrun sh -c 'head -c 9000000 /dev/zero >big'
	equal "the sweep has spared a mount and another user's directory" \
		"$(said /small && cat /small/.simrun-scratch-*/sub/file | xargs)" 'kept kept'
	local how
	cc -o fill "$top/tests/host/plain/fill.c"
	for how in store read; do
		answers 125 "nor is it if a mapping meets it, and the space is freed: $how" '/small has no space left' \
			env TMPDIR=/small simrun ./fill "$how"
	done
	answers 1 "a store beyond a file's end is the program's failure" SIGBUS env TMPDIR=/small simrun -fault-counts ./fill beyond
	rm -rf .simrun
	answers 125 'a full disk ends a hunt' '^simrun: /small has no space left' env TMPDIR=/small simrun hunt -j 1 -runs 6 \
		-faults crash:downtime=1ms -junit junit.xml sh -c 'SIMRUN_NODE=a sh -c "[ ! -e up ] || yes >big; : >up; sleep 99" & sleep 20'
	silent 'it is no find' '^(failure|reproduce:|ERROR|FAIL) '
	silent 'nor a failure in JUnit' '<failure' junit.xml
	equal 'and leaves no run directory' "$(find . -name run.json | wc -l)" 0
	answers 125 'a limit on addresses is refused' 'remove the limit of ulimit -v' prlimit --as=4000000000 simrun true
	answers 1 'the limit on files holds' 'limit of 4.* of files' simrun -max-files 4M sh -c 'head -c 9000000 /dev/zero >big'
}

part_sanitizers() {
	echo '#include <pthread.h>
int n; void *f(void *p) { n++; return p; }
int main(void) { pthread_t t; pthread_create(&t, 0, f, 0); n++; return pthread_join(t, 0); }' >race.c
	echo 'package main
func main() { n := 0; c := make(chan int); go func() { n++; c <- 0 }(); n++; <-c }' >race.go
	if simrun doctor 2>&1 | grep -q 'no ThreadSanitizer'; then
		skip ThreadSanitizer 'vm.mmap_rnd_bits is above 28'
	else
		cc -fsanitize=thread -o tsan race.c
		answers 1 'ThreadSanitizer reports a race' 'ThreadSanitizer: data race' simrun -check ./tsan
	fi
	cc -fsanitize=address -o asan race.c
	succeeds AddressSanitizer simrun -check ./asan
	have "Go's race detector" go || return
	go build -race -o go-race race.go
	answers 1 "Go's race detector reports a race" 'DATA RACE' simrun -check ./go-race
}

for part; do
	"part_$part"
done
done_testing
