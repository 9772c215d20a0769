# shellcheck shell=bash
# shellcheck source=examples/systems/lib/zookeeper.bash
. ../lib/zookeeper.bash
install_zookeeper tickTime=500 initLimit=10 syncLimit=3 snapCount=16 preAllocSize=16
