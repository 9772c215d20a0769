#!/bin/bash
# shellcheck source=bench/applications/tests/common/servers.sh
. ./servers.sh
mkdir -p data/shop
SIMRUN_NODE=mariadb /usr/sbin/mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/data" --socket=/tmp/mariadb.socket \
	--bind-address=127.0.0.1 --skip-grant-tables --skip-innodb --default-storage-engine=MyISAM &
exec ./app
