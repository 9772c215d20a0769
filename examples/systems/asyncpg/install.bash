# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages asyncpg==0.32.0
postgres_cluster 'create table entries (request int)'
