# shellcheck shell=bash
# shellcheck source=examples/systems/lib/clients/install.bash
. ../lib/clients/install.bash
python_packages chromadb==1.5.9
go_build client .
PYTHONPATH=build/lib /usr/bin/python3 -S prepare.py >build/collection
