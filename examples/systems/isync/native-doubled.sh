#!/bin/bash
# Without simrun: mbsync is killed after it has copied a message, and its journal is cut to the length at its last sync.
# Exits with 0 only if the next run doubles the message. MODE=control keeps the journal.
# shellcheck source=examples/systems/isync/native.bash
. "$(dirname "$0")/native.bash"

first_sync
deliver new
kill_at write .mbsyncstate.new
[ "${MODE-}" = control ] || sed -i '/^F /,$d' disk/near/.mbsyncstate.journal
"${mbsync[@]}"
grep -rlx 'Subject: new' far | tee copies
[ "$(wc -l <copies)" = 2 ]
