#!/usr/bin/env bash
# Oracle's server: threads that spin on the clock and take it from the TSC.
# needs: root mysql_config_editor
# soak: it is not in Debian
set -e
PATH=$(dirname "$(command -v mysql_config_editor)"):$PATH # MariaDB's programs have the same names, but not this one
d=$(mktemp -d)
mysqld --no-defaults --initialize-insecure --user=root --datadir="$d/db" 2>"$d/init" || { tail "$d/init"; exit 1; }
SIMRUN_NODE=mysql mysqld --no-defaults --user=root --datadir="$d/db" --socket="$d/s" --port=3307 --mysqlx=0 >"$d/log" 2>&1 &
for ((i = 0; i < 100; i++)); do mysqladmin -uroot -S "$d/s" ping >/dev/null 2>&1 && break; sleep 0.3; done
mysql -uroot -S "$d/s" -e 'create database t; use t; create table a(i int primary key, v text);
	insert into a values (1, "x"), (2, uuid()); select i, length(v) from a'
mysqladmin -uroot -S "$d/s" shutdown
wait
rm -rf "$d"
