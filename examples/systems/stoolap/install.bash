# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages stoolap-python==0.5.0b2
python_sdk
