#!/bin/bash
# Without simrun: mbsync is killed after it has copied a message to a real ext4, whose image is copied while it is mounted.
# Exits with 0 only if later runs reject the journal. MODE=control syncs the file system before the copy.
[ $# != 0 ] || exec unshare --mount "$0" unshared
# shellcheck source=examples/systems/isync/native.bash
. "$(dirname "$0")/native.bash"

trap 'umount disk || true; rm -rf "$dir"' EXIT
mkdir disk && truncate -s 32M image && mkfs.ext4 -q -b 4096 image
mount -o loop image disk
first_sync && sync -f disk
deliver first && deliver second
kill_at write .mbsyncstate.new
[ "${MODE-}" != control ] || sync -f disk
cp image after && umount disk
mount -o loop after disk
od -c disk/near/.mbsyncstate.journal
for _ in 1 2; do "${mbsync[@]}" 2>&1 | grep 'incomplete journal entry'; done
