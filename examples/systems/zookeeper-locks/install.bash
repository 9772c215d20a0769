# shellcheck shell=bash
# shellcheck source=examples/systems/lib/zookeeper.bash
. ../lib/zookeeper.bash
# The three limits have no defaults, so they are those of zoo_sample.cfg.
install_zookeeper tickTime=2000 initLimit=10 syncLimit=5
