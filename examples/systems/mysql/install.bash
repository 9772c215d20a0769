# shellcheck shell=bash
conda_package mysql-server=9.6.0
go_build client . github.com/go-sql-driver/mysql@v1.9.3

# Durability has its defaults, which sync the redo log and the binary log at each commit. Only buffers are smaller.
printf '%s\n' '[mysqld]' "user=$(id -un)" "datadir=$PWD/data/db" bind_address=127.0.0.1 port=7001 socket=socket mysqlx=off \
	innodb_buffer_pool_size=16M innodb_log_buffer_size=1M performance_schema=off >build/my.cnf
echo 'create database test; create table test.lists (id int primary key, list text);' >build/table.sql
build/conda/bin/mysqld --defaults-file=build/my.cnf --initialize-insecure --init-file="$PWD/build/table.sql" >build/log 2>&1
