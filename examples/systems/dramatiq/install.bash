# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
need redis-server
python_packages dramatiq==2.2.1 redis==8.2.1
