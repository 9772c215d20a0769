#!/bin/sh
# Stands in for docker and podman, under either name. It has the image NAME if engine/PROGRAM/NAME.tar exists beside its
# own directory, and logs its arguments to engine/log. While engine/stall exists, a save stops half-way.
state=$(dirname "$0")/../engine
program=$(basename "$0")
echo "$program $*" >>"$state/log"
id_of() { sha256sum <"$1" | cut -c1-64; }

case $1 in
image)
	for archive in "$state/$program"/*.tar; do # an id names its image too
		[ "$5" = "${5#sha256:}" ] || [ "sha256:$(id_of "$archive")" != "$5" ] || { echo "$5" && exit; }
	done
	[ -f "$state/$program/$5.tar" ] || { echo "Error: No such image: $5" >&2 && exit 1; }
	[ "$program" = podman ] || printf sha256:
	id_of "$state/$program/$5.tar"
	;;
save)
	for archive in "$state/$program"/*.tar; do
		[ "$(id_of "$archive")" = "${2#sha256:}" ] || continue
		head -c 1000 "$archive"
		while [ -e "$state/stall" ]; do
			echo $$ $PPID >"$state/stalled"
			sleep 0.05
		done
		tail -c +1001 "$archive"
		exit
	done
	exit 1
	;;
compose)
	shift
	exec "$state/compose" "$@"
	;;
*) exit 1 ;;
esac
