# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
npm_packages postgres@4.4.0
postgres_cluster 'create table entries (transfer int, side int)'
