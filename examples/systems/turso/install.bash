# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages pyturso==0.8.4
need cc
cc -O1 -o build/relay ../../../bench/deep/releases/lib/relay.c
