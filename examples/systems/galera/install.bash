# shellcheck shell=bash
# Debian 12 has MariaDB 10.11 and Galera 26.4.
need ps ss
debian_packages mariadb-{server,server-core,client-core} galera-4 rsync lib{popt0,aio1,uring2}
go_build client . github.com/go-sql-driver/mysql@v1.9.3

# Small files and few threads make a start cheap.
printf '%s\n' '[mariadbd]' bind_address=127.0.0.1 skip_name_resolve socket=socket \
	key_buffer_size=64K aria_pagecache_buffer_size=512K innodb_buffer_pool_size=8M innodb_log_{file_size=4M,buffer_size=2M} \
	innodb_temp_data_file_path=ibtmp1:3M:autoextend innodb_buffer_pool_{load_at_startup,dump_at_shutdown}=off \
	innodb_{stats_persistent,use_native_aio}=off innodb_purge_threads=1 >build/common.cnf
echo 'create table test.lists (id int primary key, list text);' >build/table.sql
LD_LIBRARY_PATH=$PWD/build/usr/lib/x86_64-linux-gnu build/usr/bin/mariadb-install-db --defaults-file="$PWD/build/common.cnf" \
	--basedir="$PWD/build/usr" --datadir="$PWD/data/1" --auth-root-authentication-method=normal \
	--extra-file="$PWD/build/table.sql" >build/log 2>&1
rm -r data/1/sys # a hundred views that a state transfer would copy
# The default timeouts are so long that a short run would hardly change the membership.
timeouts='evs.keepalive_period=PT0.5S;evs.suspect_timeout=PT1.5S;evs.inactive_timeout=PT4S;evs.install_timeout=PT3S;gmcast.time_wait=PT1S'
for n in 1 2 3; do
	[ $n = 1 ] || cp -a data/1 data/$n
	cp build/common.cnf build/$n.cnf
	printf '%s\n' port=700$n innodb_flush_log_at_trx_commit=1 innodb_snapshot_isolation=on innodb_autoinc_lock_mode=2 \
		binlog_format=row wsrep_on=on wsrep_sync_wait=15 wsrep_retry_autocommit=0 wsrep_node_name=n$n \
		wsrep_node_address=127.0.0.1:80${n}0 wsrep_sst_receive_address=127.0.0.1:80${n}5 \
		wsrep_cluster_address=gcomm://127.0.0.1:8010,127.0.0.1:8020,127.0.0.1:8030 \
		"wsrep_provider_options='$timeouts;gcache.size=1M;gcache.page_size=1M;gmcast.listen_addr=tcp://127.0.0.1:80${n}0'" >>build/$n.cnf
done
touch data/1/new-cluster
[ "$(id -u)" != 0 ] || chown -R nobody data
