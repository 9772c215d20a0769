# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
need go python3 curl jq
postgres_cluster ''
GOBIN=$PWD/build CGO_ENABLED=0 go install miniflux.app/v2@v2.3.5
