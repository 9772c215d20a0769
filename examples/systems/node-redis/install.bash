# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
conda_package redis-server=8.8.0
npm_packages redis@6.4.0
