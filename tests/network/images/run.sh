#!/usr/bin/env bash
# Nodes with their own root directory (docs/reference/services.md). Usage: run.sh [quick|long|soak]
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/../../commands/pack/lib.sh"
mkdir "$work/images" "$work/outside"
other=65534
images=$work/images
export PYTHONDONTWRITEBYTECODE=1
unsynced=(redis-server --protected-mode no --appendonly yes --appendfsync no)
power=(-fault 'power:node=db,at=500ms,policy=all-lost')

cd "$images" || exit 1
cp "$here/durable.sh" "$work/bin/"
# shellcheck disable=SC2016
declare -A exit_code=([x86_64]='mov $60, %eax; xor %edi, %edi; syscall' [aarch64]='mov x8, 93; mov x0, 0; svc 0')
echo "void _start(void) { __asm__(\"${exit_code[$HOSTTYPE]}\"); }" | cc -nostdlib -static -xc -o ok - &&
	cc -g -o crash "$here/crash.c" && python3 "$here/redis_image.py" crash &&
	python3 "$here/odd_images.py" "$work/outside" ok >odd.txt || exit 1
echo victim >"$work/outside/victim"

host_state() { find "$images" "$work/outside" -printf '%p %y %m %U %s %C@\n' | sort; }
host_state >"$work/before"

# Enters a new directory of this user.
project() { # USER NAME
	mkdir "$work/$2-$1" && cd "$work/$2-$1" && chown "$1" . || exit 1
}

# Complains unless the command ends with STATUS. Its output stays in $work/out.
ends() { # STATUS COMMAND...
	local want=$1 status=0
	shift
	"$@" >"$work/out" 2>&1 </dev/null || status=$?
	[ "$status" = "$want" ] || { echo "status $status; expected $want" && tail -30 "$work/out"; }
}

# The output of a node that `simrun start` starts beside the node db.
node_prints() { # USER START_OPTIONS...
	# shellcheck disable=SC2016
	as "$1" simrun -v -faults none sh -c 'simrun start db -ip 10.0.0.2 sleep 9 & sleep 1; simrun start app "$@"; kill $!' \
		sh "${@:2}" 2>&1 </dev/null | sed 's/^[0-9.]*s app | //; /^PASS seed\|^determinism hash/d'
}

test_inside() { # USER IMAGE
	project "$1" "inside-${2##*/}"
	clean "user $1, ${2##*/}: files, user, environment, /dev, /proc and host names" \
		"$(node_prints "$1" -root "$2" sh -c "$(cat "$here/inside.sh")" | diff "$here/inside.expected" -)"
}

# shellcheck disable=SC2016
test_options() { # USER
	project "$1" options
	clean "user $1: a directory, with another user and working directory" "$(
		node_prints "$1" -root "$images/rootfs" -user redis:77 -cwd /new/dir sh -c 'id; pwd; echo >/data/x; stat -c %u /data/x /etc; getent hosts db' |
			diff - <(printf '%s\n' 'uid=999(redis) gid=77(certs) groups=77(certs)' /new/dir 999 0 '10.0.0.2        db')
	)"
	clean "user $1: root in an image, another entry point, and the order of variables" "$(
		ends 0 as "$1" simrun -v -faults none -env TZ=run -env LANG=run sh -c 'FLAVOUR=script PATH=$PATH:/x simrun start app \
			-root "$0" -user 0 -entrypoint sh -env HOME=/own -- -c "$1"' "$images/oci" \
			'cat /etc/shadow; echo >/etc/shadow; chown 5:6 /tmp; echo $TZ $LANG $FLAVOUR $PATH $HOME "[$ENTERED]" $(stat -c %u:%g /tmp)'
		said 'app . secret$'
		said 'app . run C script /usr/local/bin:/usr/bin /own \[\] 5:6$'
	)"
	clean "user $1: nodes do not share files, and keep their own; with -at" "$(
		cp -r "$images/oci" .
		ends 0 as "$1" simrun -faults none -at /project sh -ec 'for n in a b a; do simrun start $n -root oci sh -c "echo $n >>log"; done
			echo $(cat /simrun-roots/a/data/log) / $(cat /simrun-roots/b/data/log); ls -A "$0"' "$work/scratch"
		said '^a a / b$'
		! grep -a simrun-images "$work/out"
	)"
}

# shellcheck disable=SC2016
test_container() { # USER
	project "$1" container
	cat >inside.sh <<-'EOF'
		echo "$(cat /etc/hostname /proc/sys/net/ipv4/ip_unprivileged_port_start) [$TZ$TERM] [$(ls -A /dev/shm)]" | (read -r a; read -r b; echo $a $b)
		cd /dev/shm && echo >$HOSTNAME && readlink /proc/self/cwd /proc/self/fd/3 3<$HOSTNAME && ls -d ../null
		(exec >/dev/null; echo "log of $HOSTNAME" >/proc/1/fd/1)
		exec redis-server --port 80 --save '' --dir /data --loglevel warning --protected-mode no
	EOF
	clean "user $1: /etc/hostname, no TZ, its own /dev/shm until a restart, /proc/1/fd and a low port" "$(
		ends 0 as "$1" simrun -v -fault crash:node=a,at=1s,downtime=100ms sh -ec 'for n in a b; do i=$((i + 1))
			simrun start $n -ip 10.0.0.$i -root "$0" sh -c "$(cat inside.sh)" & sleep 0.3; done
			sleep 2; redis-cli -h a -p 80 ping; echo "outside: [$(ls /dev/shm)]"' "$images/oci"
		said 'b . b 0 \[\] \[\]$' 'b . /dev/shm$' 'b . /dev/shm/b$' 'b . \.\./null$' 'b . log of b$' PONG 'outside: \[\]'
		[ "$(grep -ac 'a . a 0 \[\] \[\]$' "$work/out")" = 2 ] || show "$work/out"
	)"
}

test_power() { # USER NAME START_OPTIONS...
	local user=$1 name=$2
	shift 2
	project "$user" "power-$name"
	clean "user $user, $name: synced writes survive a power loss" "$(
		ends 0 as "$user" simrun -check -keep "${power[@]}" durable.sh "$@"
		said '^4 keys'
		grep -aq 'node db is up again' .simrun/seed-1/trace.jsonl || echo 'no restart'
	)"
}

# shellcheck disable=SC2016
test_stored() { # USER REPLAYING_USER
	local user=$1 dir
	project "$user" stored
	dir=$PWD
	cp "$images/saved.tar" .
	clean "user $user: unsynced writes are lost" "$(
		ends 1 as "$user" simrun "${power[@]}" durable.sh -root saved.tar:redis:7 -user root "${unsynced[@]}"
		said '^2 keys'
		hash_line >"$dir.hash"
	)"
	clean "user $user: the run replays on the host's tree" "$(
		repeats "$dir" 1 as "$user" simrun replay seed-1
		! grep -aE 'changed|guests see|warning' "$work/out"
	)"
	clean "user $user: the run directory and -copy-out have the node's files, and only those" "$(
		ends 1 as "$user" simrun replay -copy-out /simrun-roots/db/data:copied seed-1
		cmp "$(find copied -name '*.incr.aof')" .simrun/seed-1/files/simrun-roots/db/data/appendonlydir/*.incr.aof
		! grep simrun-roots .simrun/seed-1/files.jsonl | grep -v /simrun-roots/db/data/
	)"
	clean "user $user: -exec runs in the node's root" "$(
		ends 0 as "$user" simrun replay -exec 'echo "in $PWD: $(stat -c "%n %U" *)"' -exec-node db seed-1
		said 'in /data: appendonlydir redis'
	)"
	clean "user $user: the run is packed" "$(ends 0 as "$user" simrun pack seed-1; said 'seed-1.tar.zst')"
	clean "user $user: a replay of the archive takes other files from the image" "$(
		ends 0 as "$user" simrun replay -exec 'setpriv --reuid 999 cat /opt/absolute' -exec-node db .simrun/seed-1.tar.zst
		said '^new$'
	)"
	project "$user" clone
	cp -a "$dir"/{saved.tar,.simrun} .
	clean "user $user: the run replays in another checkout" "$(
		repeats "$dir" 1 as "$user" simrun replay seed-1
		said "guests see $PWD as recorded"
	)"
	clean "user $user: without the cache, a replay uses a changed image, and names it" "$(
		ends 0 as "$user" simrun images -clear
		rm saved.tar && cp -r "$images/odd/two" saved.tar && sed -i 's/"good"/"redis:7"/' saved.tar/index.json
		ends 125 as "$user" simrun replay seed-1
		said "it has no program 'redis-server'"
		said 'saved.tar:redis:7 has changed'
	)"
	rm -r saved.tar "$dir/saved.tar"
	clean "user $user: pack names a missing image" "$(ends 125 as "$user" simrun pack seed-1; said 'saved.tar:redis:7 no longer exists')"
	project "$2" "elsewhere-$user"
	install -m 644 "$dir/.simrun/seed-1.tar.zst" .
	clean "user $user: user $2 replays the archive without the image" "$(repeats "$dir" 1 as "$2" simrun replay seed-1.tar.zst)"
}

test_scenario() { # USER
	project "$1" scenario
	cp -r "$images/oci" .
	cat >simrun.json <<-EOF
		{"nodes": [{"name": "db", "count": 2, "ip": "10.0.0.1", "root": "oci", "env": {"LANG": "POSIX"}}],
		 "workload": [{"name": "client", "root": "oci", "entrypoint": "", "cwd": "/tmp", "user": "0", "env": {"FLAVOUR": "own"},
		   "cmd": "sleep 1; redis-cli -h db1 set k v; sleep 3; ls -lRi /opt /data /etc; ls -ai /; echo \$PWD \$FLAVOUR [\$(redis-cli -h db1 get k)] [\$(redis-cli -h db2 get k)]; exec crash"}]}
	EOF
	clean "user $1: simrun.json; a restart keeps the root; a backtrace has names" "$(
		ends 1 as "$1" simrun -v -c simrun.json -fault crash:node=db1,at=2s
		said '/tmp own \[v\] \[\]'
		said '#0 .* write_nowhere'
		hash_line >"$PWD.hash"
	)"
	clean "user $1: that run is packed and replays" "$(
		ends 0 as "$1" simrun pack seed-1
		rm -r oci
		repeats "$PWD" 1 as "$1" simrun replay .simrun/seed-1.tar.zst
		said '#0 .* write_nowhere'
	)"
	clean "user $1: a fault's path is the node's" "$(
		ends 0 as "$1" simrun -v -fault 'disk-error:node=app,path=/opt/k*,call=read' sh -c \
			"! simrun start app -root $images/oci cat /opt/kept"
		said 'cat: /opt/kept: Input/output error'
	)"
}

test_gdb() {
	project "$me" gdb
	# The host has no library at this path.
	cp -a "$images/rootfs" root && mv root/usr/lib/x86_64-linux-gnu root/usr/lib/moved &&
		ln -sf /usr/lib/moved/ld-linux-x86-64.so.2 root/usr/lib64/
	clean "gdb reads a node's libraries from its root" "$(
		ends 1 as "$me" simrun sh -c 'simrun start app -root root -env LD_LIBRARY_PATH=/usr/lib/moved crash; true'
		printf 'bt\ninfo sharedlibrary\n' | as "$me" simrun replay -gdb app seed-1 >"$work/out" 2>&1
		said '#0 .* write_nowhere .*p=0x0'
		said ' Yes.* target:/usr/lib/moved/libc.so.6'
	)"
}

test_refusals() {
	local image message
	project "$me" refusals
	while read -r image message; do
		clean "$image is refused" "$(
			ends 125 as "$me" simrun simrun start app -root "$images/$image"
			grep -aF -- "$message" "$work/out" | grep -aqF "cannot start app: root $images/$image: " || show "$work/out"
		)"
	done <"$images/odd.txt"
	clean 'links of an image stay inside it' "$(ends 0 as "$me" simrun sh -ec "simrun start app -root $images/odd/links
		cd /simrun-roots/app$work/outside; test -f new -a -f new2 -a -f new3 -a -d cwd"; said ^PASS)"
	clean 'a tag chooses an image' "$(ends 0 as "$me" simrun simrun start app -root "$images/odd/two:good"; said ^PASS)"
	clean 'an archive of a root file system' "$(ends 0 as "$me" simrun simrun start app -root "$images/odd/export.tgz" /ok; said ^PASS)"
	clean 'a root that the run made' "$(ends 125 as "$me" simrun sh -c 'mkdir r; simrun start a -root r /ok'; said 'the run itself made it')"
	clean '-root outside a simulation' "$(ends 129 as "$me" simrun start a -root .; said 'only in a simulation')"
}

stores() { compgen -G "$work/scratch/.simrun-images-*$1"; }

test_store() {
	local pid
	project "$me" store
	# The image is deleted after the first run, so later runs work only with what that one unpacked. There is no cache.
	cp "$images/odd/export.tgz" .
	XDG_CACHE_HOME=/nonexistent/cache TMPDIR=$work/scratch "$work/bin/simrun" -seeds 1-100000000 -faults none \
		-json "$work/sweep.json" "$work/bin/simrun" start a -root export.tgz /ok >log 2>&1 &
	pid=$!
	await "$pid" test -s "$work/sweep.json"
	rm export.tgz
	await "$pid" awk -v before="$(wc -l <"$work/sweep.json")" 'END { exit NR < before + 3 }' "$work/sweep.json"
	clean 'a sweep unpacks its image once' "$(kill -0 "$pid" || show log; stores '/*' | wc -l | grep -vx 1; ! grep -a 'cannot' log)"
	{ kill -9 "$pid" && wait "$pid"; } 2>/dev/null
	for _ in {1..600}; do stores '' >/dev/null || break; sleep 0.05; done
	clean 'kill -9 leaves no image behind' "$(ls -A "$work/scratch")"
}

test_hunt() { # USER
	project "$1" hunt
	clean "user $1: a hunt finds the lost write" "$(
		ends 1 as "$1" simrun hunt -runs 60 -until-fail -shrink 3 -faults power -disk ext4 durable.sh -root "$images/oci" "${unsynced[@]}"
		said '[0-3] keys'
	)"
}

# Images as other programs write them.
test_other_writers() {
	local image
	if ! command -v skopeo >/dev/null || ! command -v umoci >/dev/null || [ "$me" != 0 ]; then
		skip 'images of skopeo and umoci' 'needs root, skopeo and umoci'
		return
	fi
	project "$me" writers
	clean 'skopeo and umoci convert the image' "$(
		copy() { skopeo --insecure-policy copy -q "${@:2}" "oci:$images/oci" "$1"; }
		copy oci:skopeo-gzip:7 --dest-compress-format gzip --dest-compress-level 1 &&
			skopeo --insecure-policy copy -q oci:skopeo-gzip:7 docker-archive:skopeo-docker.tar:example/redis:7 &&
			copy oci-archive:skopeo-zstd.tar --dest-compress-format zstd &&
			umoci --log error unpack --image skopeo-gzip:7 bundle && cp -r skopeo-gzip umoci &&
			rm bundle/rootfs/etc/hosts && umoci --log error repack --image umoci:changed bundle
	)"
	for image in skopeo-gzip skopeo-docker.tar skopeo-zstd.tar umoci:changed; do
		test_inside "$me" "$work/writers-$me/$image"
	done
	test_power "$me" bundle -root "$work/writers-$me/bundle"
}

as_other() { # FUNCTION ARGUMENTS...
	if [ "$me" = 0 ]; then "$1" "$other" "${@:2}"; else skip "$1 as another user" 'needs root'; fi
}

case ${1:-quick} in
quick)
	test_inside "$me" "$images/oci"
	as_other test_inside "$images/saved.tar"
	test_options "$me"
	test_container "$me"
	test_scenario "$me"
	test_refusals
	test_store
	;;
long)
	test_inside "$me" "$images/saved.tar"
	as_other test_options
	as_other test_container
	as_other test_scenario
	test_power "$me" oci -root "$images/oci"
	test_power "$me" rootfs -root "$images/rootfs" -user redis -cwd /data "${unsynced[@]}" --appendfsync always
	as_other test_power saved.tar -root "$images/saved.tar" -user root
	test_stored "$me" "$((me ? me : other))"
	as_other test_stored 0
	test_gdb
	test_hunt "$me"
	;;
soak)
	test_other_writers
	;;
esac
clean 'the images and the host are unchanged, and no temporary file is left' "$(ls -A "$work/scratch"; host_state | diff "$work/before" -)"
done_testing
