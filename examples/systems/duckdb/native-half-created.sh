#!/bin/bash
# Without simrun: a kill before the first write to a new database.
# Exits with 0 only if the file is then neither opened nor created again.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"

kill_at pwrite64 db
fails_with 'not a valid DuckDB database file'
