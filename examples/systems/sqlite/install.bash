# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
need /usr/bin/python3
conda_package libsqlite=3.54.1
mkdir build/lib
python_sdk
