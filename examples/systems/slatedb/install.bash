# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages slatedb==0.17.0
need cc
cc -O1 -o build/relay ../../../bench/deep/releases/lib/relay.c
