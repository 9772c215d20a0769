#!/bin/bash
# Without simrun: mbsync is killed after it has marked a message as deleted, and that rename is undone.
# Exits with 0 only if the next run restores the message on the far side. MODE=control keeps the rename.
# shellcheck source=examples/systems/isync/native.bash
. "$(dirname "$0")/native.bash"

first_sync
far=$(echo far/cur/*) near=$(echo disk/near/new/*)
mv "$far" "${far}T"
kill_at fdatasync .mbsyncstate.journal
[ "${MODE-}" = control ] || mv disk/near/cur/*T "$near"
"${mbsync[@]}"
ls "$far"
