# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages pysyncobj==0.3.17
python_sdk
