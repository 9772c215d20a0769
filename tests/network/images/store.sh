#!/usr/bin/env bash
# The names of images, their cache, and images from a container engine (docs/reference/services.md).
# engine.sh is the engine.
# shellcheck disable=SC2016 # guests expand these variables
set -u
# shellcheck source=tests/commands/pack/lib.sh
. "$(dirname "$0")/../../commands/pack/lib.sh"
export PYTHONDONTWRITEBYTECODE=1
engine=$work/engine
cache=$work/home-$me/.cache/simrun-image-cache
mkdir -p "$engine"/{docker,podman}
install "$here/engine.sh" "$work/bin/docker"
install "$here/engine.sh" "$work/bin/podman"
echo '#include <stdio.h>
int main(int n, char **v) { return puts(v[n - 1]) < 0; }' | cc -static -s -xc -o echo - &&
	python3 "$here/named_images.py" echo || exit 1

ends() { # STATUS REGEX SIMRUN_ARGUMENTS...
	local status=0
	as "$me" simrun "${@:3}" >"$out_file" 2>&1 </dev/null || status=$?
	[ "$status" = "$1" ] || echo "status $status; expected $1"
	said "$2"
}
starts() { ends 0 "image $2\$" -v -faults none simrun start app -root "$1"; } # SOURCE NAME
refuses() { ends 125 "$2" simrun start app -root "$1"; }                       # SOURCE REGEX
saves() { grep -c ' save ' "$engine/log"; }
cached() { as "$me" simrun images | sed -n 's|.*/\(.\)\.tar\(  needed by .*\)\?$|\1|p' | tr -d '\n'; }
leftovers() { compgen -G "$cache/work-*"; }

# ---- names ----

while read -r name image; do
	clean "$name chooses $image" "$(starts "all.tar:$name" "$image")"
done <<EOF
db:7 db:7
library/db:7 db:7
index.docker.io/db:7 db:7
docker.io/vendor/db:7 vendor/db:7
queue queue:latest
docker.io/library/queue:latest queue:latest
docker.io/library/built localhost/built:latest
host:5000/db:7 host:5000/db:7
EOF
clean 'a name without a tag means latest' "$(refuses all.tar:db "no image has the tag 'db'")"
clean 'a tag alone must be unique' "$(refuses all.tar:7 'several images')"
clean 'a digest chooses an image' "$(starts "baseline:app:1@$(cat baseline.digest)" baseline)"
clean 'another digest does not' "$(refuses "baseline:latest@$(cat v2.digest)" 'records no image as')"
clean 'an index may list variants that were not saved' "$(starts baseline baseline && starts v2 v2)"
clean 'but one must be there' "$(refuses neither 'blobs/sha256/.*No such file')"

# ---- the cache ----

clean '-clear empties the cache' "$(ends 0 '^0 images' images -clear && find "$cache" -mindepth 1 ! -name lock)"
clean '-clear removes nothing else' "$(
	mkdir "$cache"/{image,work,alias}-mine && ends 0 '^0 images' images -clear
	rmdir "$cache"/{image,work,alias}-mine 2>&1
)"
clean 'a cached image gives the same run' "$(
	starts sized/a.tar a && hash_line >first.hash
	[ -s first.hash ] || show "$out_file"
	starts sized/a.tar a && hash_line | diff first.hash -
)"
clean 'the cache is keyed by digest, not by path' "$(
	cp sized/a.tar same.tar && starts same.tar a && ends 0 '^1 image,' images
)"
clean 'a changed archive is read again, also with its old size and time' "$(
	starts same.tar a && cat sized/b.tar >same.tar && touch -r sized/a.tar same.tar && starts same.tar b
)"
clean 'an entry that has lost its files is replaced' "$(rm -r "$cache"/image-*/root && starts sized/a.tar a)"
clean 'guests do not list the cache' "$(ends 0 '^\[\]$' -faults none sh -c "echo \"[\$(ls -A ${cache%/*})]\"")"
clean 'guests cannot change the cache' "$(
	contents() { find "$cache"/image-*/root -printf '%p %m %s %T@\n' | sort; }
	contents >before && [ -s before ] || echo 'the cache is empty'
	ends 0 '^PASS' -faults none sh -ec 'simrun start app -root sized/a.tar
		for root in /simrun-roots/app "$@"; do find "$root" -type f -exec truncate -s 1 {} + -exec chmod 0 {} +; done' \
		sh "$cache"/image-*/root
	contents | diff before -
)"
clean 'the least recently used image leaves first' "$(
	ends 0 'of at most 4.0M' images -clear -limit 4M
	for name in a b a c; do starts "sized/$name.tar" $name; done
	[ "$(cached)" = ac ] || echo "cached: $(cached)"
)"
clean 'an image that a stored run needs leaves last, and with a warning' "$(
	ends 0 ^PASS -keep -faults none simrun start app -root sized/a.tar
	for name in b c; do starts "sized/$name.tar" $name && grep removed "$out_file"; done
	[ "$(cached)" = ac ] || echo "cached: $(cached)"
	ends 0 '^1 image,' images -limit 2M
	mkdir other && cd other && ends 0 ^PASS -keep -faults none simrun start app -root ../sized/b.tar
	said 'removed the cached image [0-9a-f]{12}, which .*/seed-1 needs'
	cd .. && rm -r other .simrun/seed-1
)"
clean 'an image that exceeds the limit runs, and is not kept' "$(
	ends 0 '^0 images' images -limit 1M && starts sized/a.tar a && ends 0 '^0 images' images
)"
clean 'a run is the same without the cache' "$(
	ends 0 '^0 images' images -limit off && starts sized/a.tar a && hash_line | diff first.hash -
	ends 0 '^0 images' images -limit 1G
)"
clean 'a cache that others may enter is not used' "$(
	chmod 755 "$cache" && starts sized/a.tar a && ends 125 'must belong to this user and have mode 700' images
	chmod 700 "$cache" && ends 0 '^0 images' images
)"
clean 'an invalid limit' "$(ends 129 'expected a size' images -limit much)"

as "$me" sh -c 'echo $$ >pid; exec simrun -seeds 1-100000000 -faults none simrun start a -root sized/a.tar' >sweep.log 2>&1 &
await $! compgen -G "$cache/image-*" >/dev/null
clean '-clear spares an image in use' "$(ends 0 '^1 image,' images -clear)"
{ kill -9 "$(cat pid)" && wait; } 2>/dev/null
await $$ eval '! leftovers >/dev/null'
clean 'kill -9 leaves the image usable, and nothing else' "$(starts sized/a.tar a && ! leftovers && ! grep -a cannot sweep.log)"

# ---- engines ----

cp sized/b.tar "$engine/docker/app.tar"
cp sized/c.tar "$engine/podman/other.tar"
clean 'an image from docker is saved once' "$(
	starts engine://app b && starts engine://app b && [ "$(saves)" = 1 ] || echo "$(saves) saves"
)"
clean 'an image that only podman has' "$(starts engine://other c)"
clean 'a rebuilt image is saved again' "$(cp sized/a.tar "$engine/docker/app.tar" && starts engine://app a)"
clean 'a missing image is not pulled' "$(refuses engine://none 'No such image: none.*never pulls' && ! grep pull "$engine/log")"
clean 'a name without engine:// gets a hint, and a missing archive does not' "$(
	refuses app:7 'write engine://NAME' && refuses none.tar 'cannot find it: '
)"
clean 'a name is no option' "$(refuses engine://--help 'invalid image name')"
clean 'without an engine' "$(
	as "$me" env PATH=/nonexistent "$simrun" "$simrun" start app -root engine://app >"$out_file" 2>&1
	said 'neither docker nor podman is installed'
)"
clean 'such a run replays, and its archive needs no engine' "$(
	ends 0 ^PASS -keep -faults none simrun start app -root engine://other && hash_line >engine.hash
	repeats engine 0 as "$me" simrun replay seed-1
	ends 0 tar.zst pack seed-1 && rm "$engine/podman/other.tar"
	repeats engine 0 as "$me" simrun replay .simrun/seed-1.tar.zst
)"

# Starts a command that stays in the middle of a save. Its output goes to NAME.log.
start_stalled() { # NAME
	touch "$engine/stall"
	as "$me" sh -c 'echo $$ >pid; exec simrun -v -faults none simrun start app -root engine://app' >"$1.log" 2>&1 &
}
parent_of() { awk '/^PPid/ { print $2 }' "/proc/$1/status"; }

as "$me" simrun images -clear >/dev/null 2>&1
: >"$engine/log"
start_stalled one
await $! test -s "$engine/stalled"
start_stalled two
await $! eval "[ \$(grep -c inspect $engine/log) = 2 ]"
rm "$engine/stall"
wait
clean 'two commands share one save' "$(grep -L 'image a$' one.log two.log; [ "$(saves)" = 1 ] || echo "$(saves) saves")"

as "$me" simrun images -clear >/dev/null 2>&1
rm -f "$engine/stalled"
start_stalled killed
if await $! test -s "$engine/stalled"; then
	read -r _ unpacker <"$engine/stalled"
	kill -9 "$(parent_of "$unpacker")" "$(cat pid)"
fi 2>/dev/null
wait 2>/dev/null
rm "$engine/stall"
clean 'the next command removes what a killed helper has left' "$(
	leftovers >/dev/null || echo 'nothing was left'
	starts engine://app a && ! leftovers
)"
clean 'no temporary file is left' "$(ends 0 '^1 image,' images && ls -A "$work/scratch")"
done_testing
