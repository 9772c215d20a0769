#!/usr/bin/env bash
# The tests of run.sh. This script is pid 1 of the namespaces, so its end kills the engine and all containers.
# shellcheck disable=SC2317 # the parts are called by name
set -u
if [ $$ != 1 ] || [ -z "${ENGINE_FILES-}" ]; then
	echo "$0 starts Docker and changes mounts; use tests/host/engine/run.sh" >&2
	exit 1
fi
here=$(realpath "$(dirname "$0")")
packages=$ENGINE_FILES/packages
PATH=$ENGINE_FILES/bin:$packages/usr/bin:$packages/usr/sbin:/usr/bin:/usr/sbin:/bin:/sbin
# shellcheck source=tests/lib/command.sh
. "$here/../../lib/command.sh"
share_with_users
out_file=$work/out
time_limit=1800
registry=127.0.0.1:5000
same='^the same run as recorded'
state=$ENGINE_FILES/state
export DOCKER_HOST=unix://$state/docker.sock DOCKER_CONFIG=$state/client DOCKER_BUILDKIT=0 XDG_CACHE_HOME=$work/cache
unset DOCKER_CONTEXT DOCKER_TLS_VERIFY COMPOSE_PROFILES

# Hides the host's cgroups and sockets, and keeps the engine from changing its files, sysctls or kernel modules.
isolate() (
	set -e
	umount --lazy /sys
	mount -t sysfs -o ro sysfs /sys
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	mkdir /sys/fs/cgroup/init # a cgroup with processes cannot pass controllers to its children
	echo 1 >/sys/fs/cgroup/init/cgroup.procs
	mount --bind -o ro /proc/sys /proc/sys
	mount -t tmpfs tmpfs /run
	for dir in etc var opt; do
		mkdir -p "$state/$dir"/{upper,work}
		mount -t overlay -o "lowerdir=/$dir,upperdir=$state/$dir/upper,workdir=$state/$dir/work" overlay /$dir
	done
	rm -rf /etc/docker /etc/containerd
	ln -s /bin/false "$ENGINE_FILES/bin/modprobe"
	ip link set lo up
)

# The engine gets no bridge and no firewall rules, which could load kernel modules. Containers use this namespace's loopback.
start_engine() {
	LD_LIBRARY_PATH=$packages/lib/$HOSTTYPE-linux-gnu:$packages/usr/lib/$HOSTTYPE-linux-gnu \
		dockerd --host "$DOCKER_HOST" --data-root "$state/data" --storage-driver overlay2 --exec-opt native.cgroupdriver=cgroupfs \
		--bridge=none --iptables=false --ip6tables=false --ip-forward=false --init-path "$packages/usr/bin/tini-static" \
		>"$work/dockerd.log" 2>&1 &
	await $! grep -qs 'API listen on' "$work/dockerd.log" || return
	echo "{version: 0.1, storage: {filesystem: {rootdirectory: $state/registry}}, http: {addr: '$registry'}}" >"$state/registry.yml"
	docker-registry serve "$state/registry.yml" >"$work/registry.log" 2>&1 &
	await $! grep -qs 'listening on' "$work/registry.log"
}

enter_copy_of() { # DIRECTORY
	cp -r "$here/$1" "$work/$1" && cd "$work/$1" || exit 1
}

load_images() { # SET...
	python3 "$top/tests/network/compose/example_images.py" "$work/images.tar" "$@" && docker load -q -i "$work/images.tar"
}

# Writes an image with only these files of the host and their libraries. The image has no ld.so.cache, so those must come
# from the default folders.
import_programs() { # IMAGE PATH...
	local root file
	root=$(mktemp -d "$work/root-XXXXXX")
	chmod 755 "$root" && mkdir -m 1777 "$root/tmp" "$root/bin" && cp "${@:2}" "$root/bin/" &&
		for file in "${@:2}"; do ld.so --inhibit-cache --list "$file" 2>/dev/null || :; done |
		grep -oP '(?<!\S)/\S+' | sort -u | xargs cp -L --parents -t "$root" &&
		tar -C "$root" -c . | docker import - "$1"
}

# ---- the same probes under Compose and under simrun ----

build_musl_probe() {
	local lib=$packages/usr/lib/$HOSTTYPE-linux-musl
	cp "$packages/lib/$HOSTTYPE-linux-musl/libc.so" "ld-musl-$HOSTTYPE.so.1" &&
		gcc -nostdinc -nostdlib -isystem "$packages/usr/include/$HOSTTYPE-linux-musl" -o musl-probe "$lib/Scrt1.o" musl.c \
			"ld-musl-$HOSTTYPE.so.1" -Wl,-dynamic-linker,"/lib/ld-musl-$HOSTTYPE.so.1"
}

# The images reach the engine through the registry.
publish_probes() {
	load_images plain && build_musl_probe || return
	for image in shell musl; do
		docker build -q --network host -f "$image.Dockerfile" -t "$registry/$image" . && docker push -q "$registry/$image" &&
			docker rmi "$registry/$image" || return
	done
	docker-compose pull -q
}

# Both functions print the lines SERVICE.FACT=VALUE. The services stop-* are restarted once they have installed their handlers.
probe_docker() {
	local service
	docker-compose up -d >&2 || return
	for service in $stopped; do
		await $$ eval "docker-compose logs $service | grep -q ready" && docker-compose restart -t 3 "$service" >&2 || return
	done
	docker-compose ps -aq | xargs docker wait >/dev/null
	for service in $services; do docker-compose logs --no-log-prefix "$service" | sed -n "/=/s/^/$service./p"; done
	docker-compose down >&2
}

probe_simrun() {
	local service faults=()
	for service in $stopped; do faults+=(-fault "stop:node=$service,at=1s,grace=3s,downtime=1s"); done
	simrun -keep -check -compose compose.yaml -faults none "${faults[@]}" sleep 30 >&2 || return
	for service in $services; do sed -n "/=/s/^/$service./p" ".simrun/seed-1/output/$service"; done
}

test_probes() {
	local services stopped
	enter_copy_of probes
	publish_probes >"$out_file" 2>&1 || { not_ok 'the images are built, pushed and pulled' "$(show "$out_file")" && return; }
	services=$(docker-compose config --services | sort)
	stopped=$(grep ^stop- <<<"$services")
	clean 'the probes run under Compose' "$(probe_docker >docker.txt 2>"$out_file" || show "$out_file")"
	clean 'they run under simrun, from the engine' "$(probe_simrun >simrun.txt 2>"$out_file" || show "$out_file")"
	equal 'every probe has reached its end in both' "$(grep -c '\.end=' docker.txt) $(grep -c '\.end=' simrun.txt)" \
		"$(wc -l <<<"$services") $(wc -l <<<"$services")"
	diff docker.txt simrun.txt | sed -n 's/^</Docker:/p; s/^>/simrun:/p' >differences.txt
	echo "# $(wc -l <docker.txt) facts under Docker. The differences:" && sed 's/^/#   /' differences.txt
	sed -n 's/^\([^#][^\t]*\)\t.*/.\1=/p' accepted.tsv >accepted.txt
	clean 'only the accepted differences remain' "$(grep -vFf accepted.txt differences.txt || true)"
}

# ---- a find and the next build ----

test_rebuild() {
	mkdir "$work/rebuild" && cd "$work/rebuild" && load_images plain >/dev/null || exit 1
	build() { printf 'FROM plain\nCMD ["sh", "-c", "echo version %s; exit 1"]\n' "$1" | docker build -q -t app - >/dev/null; }
	echo 'services: {app: {image: app}}' >compose.yaml
	build 1
	answers 1 'a service fails' 'version 1$' simrun -v -compose compose.yaml -faults none
	build 2
	answers 1 'after the next build, the find replays from the cache' "$same" simrun replay seed-1
	answers 0 'clearing the cache names the find' 'removed the cached image .*seed-1 needs' simrun images -clear
	answers 1 'it then replays from the untagged image of the engine' "$same" simrun replay seed-1
	exits 0 'and it packs' simrun pack seed-1
}

# ---- a project in a default container ----

prepare_shop() {
	local archive
	archive=$(ldconfig -p | awk '/libarchive.so.13 .*(x86-64|AArch64)/ { print $NF; exit }')
	load_images postgres uploads && docker build -q --network host -f db.Dockerfile -t example/db . &&
		docker build -q --network host -f worker.Dockerfile -t example/worker . &&
		docker save -o images.tar example/db example/redis example/worker &&
		import_programs runner "$simrun" "$archive" "$ENGINE_FILES/bin/docker-compose" /bin/{sh,sleep,cat,sed} &&
		chown -R 1000:1000 .
}

test_container() {
	local find
	local inside=(docker run --rm --network none --user 1000:1000 -v "$work/shop:/work" -w /work
		-e XDG_CACHE_HOME=/work/.cache -e LD_LIBRARY_PATH=/bin runner)
	local retest=("${inside[@]}" simrun retest -j 1 -runs 4 lost-order.pin.json)
	enter_copy_of shop
	prepare_shop >"$out_file" 2>&1 || { not_ok 'the images are built' "$(show "$out_file")" && return; }
	answers 125 'a default container refuses namespaces' seccomp "${inside[@]}" simrun -sandbox namespaces sleep 0
	answers 1 'a hunt in it finds that the worker loses an order' 'an order is lost' \
		"${inside[@]}" simrun hunt -j 1 -runs 40 -until-fail -shrink 0 -faults crash -compose compose.yaml -images images.tar ./test.sh
	grep -E "^(FAIL|find) " "$out_file" | sed "s/^/# /"
	find=$(sed -n 's/^ *reproduce: simrun replay //p' "$out_file" | head -n 1)
	says 'it had the plain sandbox' '"sandbox": *"plain"' "$find/run.json"
	exits 0 'the find is packed' "${inside[@]}" simrun pack "$find" -o find.tar.zst
	exits 0 'and pinned' "${inside[@]}" simrun pin "$find" lost-order.pin.json
	answers 1 'the pin fails' 'an order is lost' "${retest[@]}" -until-fail
	sed -i 's/ACKNOWLEDGE: early/ACKNOWLEDGE: late/' compose.yaml
	# The pin is not shrunk. One of its crashes waits for the second acknowledgement, which the fix moves behind the faults.
	answers 0 'it passes once the Compose file has the fix' 'differs from the stored run in: worker.env.ACKNOWLEDGE' \
		"${retest[@]}" -accept idle-pin
	mv find.tar.zst "$ENGINE_FILES/" # run.sh replays it
}

# ---- packaging/Dockerfile ----

# The base turns optimisation off, which saves most of the build's time.
test_dockerfile() {
	python3 -m http.server -b 127.0.0.1 -d "$ENGINE_FILES/debian/repository" 8000 >"$work/repository.log" 2>&1 &
	docker import -c 'ENV CFLAGS=-O0' -c 'ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin' "$ENGINE_FILES/debian/base.tar" base >/dev/null
	git -C "$top" archive -o "$work/source.tar" HEAD
	# shellcheck disable=SC2016 # the inner shell expands it
	exits 0 'packaging/Dockerfile builds' \
		sh -c 'docker build --network host --build-arg BASE=base -f packaging/Dockerfile -t simrun - <"$0"' "$work/source.tar"
	answers 0 "that image's doctor passes" '^OK ' docker run --pull never --rm --network none simrun
	succeeds 'it runs a test' docker run --pull never --rm --network none simrun simrun -faults none -check sleep 5
}

isolate >"$out_file" 2>&1
status=$? # in a condition, set -e would have no effect
if [ "$status" != 0 ] || ! start_engine; then
	not_ok 'the engine and the registry start' "$(show "$out_file" "$work"/*.log)"
	done_testing
fi
echo "# Linux $(uname -r), Docker $(docker version --format '{{.Server.Version}}'), Compose $(docker-compose version --short)"
for part; do
	case $part in
	probes | rebuild | container | dockerfile) "test_$part" ;;
	*) not_ok "$part" 'unknown part; expected probes, rebuild, container or dockerfile' ;;
	esac
done
done_testing
