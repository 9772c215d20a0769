# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
need redis-server
npm_packages bee-queue@2.0.0
