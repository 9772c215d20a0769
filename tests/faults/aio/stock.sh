#!/usr/bin/env bash
# Stock programs that use kernel AIO, or io_uring.
#
#     stock.sh fio|mariadb [io_uring]
# shellcheck disable=SC2317 # the parts are called by name
set -u
# shellcheck source=tests/lib/command.sh
. "$(dirname "$0")/../../lib/command.sh"
out_file=$work/out
PATH=$PATH:/usr/sbin
interface=${2:-aio}

requests() { # SYSCALL: how many of them were requests in seed 1
	grep -c "\"$1(.*<$interface> = [0-9]" .simrun/seed-1/trace.jsonl
}

part_fio() {
	local fio=(fio --name=job --filename=data --ioengine="${interface/aio/libaio}" --direct=1 --iodepth=16 --rw=randwrite --size=1M
		--verify=crc32c)
	requires fio fio
	succeeds 'fio verifies its data' simrun -check -keep -trace calls "${fio[@]}" --fsync=32
	holds "through $interface" "$(requests pwrite64) == 256 && $(requests pread64) == 256"
	local polls=(--userspace_reap)
	[ "$interface" = aio ] || polls=(--sqthread_poll=1 --fixedbufs --registerfiles)
	succeeds 'in a thread that reads the ring' simrun -check "${fio[@]}" --thread "${polls[@]}" --iodepth_batch_complete=0 --size=128k
	succeeds 'without O_DIRECT' simrun "${fio[@]}" --direct=0
	answers 1 'it notices a corrupted write' 'verify failed|verify: bad' simrun -fault bad-write:on=driver,call=pwrite64,when=9,how=flipped "${fio[@]}"
}

part_mariadb() {
	local run=(-j 1 -c setup.json -faults none -timeout 10m)
	local power=(-fault 'power:node=db,call=pwrite64+pwritev,path=t.ibd,when=10+15,after,downtime=100ms')
	[ "$interface" != aio ] || run+=(-io-uring off)
	requires MariaDB mariadbd mariadb mariadb-install-db
	cp "$top/tests/faults/aio/mariadb.sh" .
	echo '{"faults_after_setup": true}' >setup.json
	mkdir tmp
	capture "$private_net" mariadb-install-db --no-defaults --datadir="$PWD/db" --skip-test-db --innodb-log-file-size=4M ||
		not_ok 'a data directory' "$(cat "$out_file")"

	succeeds 'MariaDB loses power between page writes' simrun "${run[@]}" "${power[@]}" -check -keep -trace calls ./mariadb.sh
	says 'it keeps its commits' '^([5-9]|1[0-8])[0-9] commits, 0 lost'
	holds "it wrote and read pages through $interface" "$(requests pwrite64) + $(requests pwritev) > 50 && $(requests pread64) + $(requests preadv) > 0"
	holds 'it lost power repeatedly' "$(grep -c 'power loss of db' .simrun/seed-1/trace.jsonl) >= 2"
	succeeds 'random power losses' simrun "${run[@]}" -seeds 2-4 -faults power:rate=30/m,downtime=100ms -json "$work/runs.json" ./mariadb.sh
	holds 'they happened' "$(jq -s 'map(.faults.power.effective) | add' "$work/runs.json") >= 3"
	answers 1 'it fails if its page writes are never synced' '[Cc]orrupt|commits, [1-9][0-9]* lost' simrun "${run[@]}" -durable setup \
		-fault fsync-lie:node=db,call=fsync+fdatasync,path=t.ibd -fault "${power[1]},policy=all-lost" ./mariadb.sh
	SIMRUN_DEBUG_SNAPSHOTS=3,1,$work/oracle capture "$simrun-debug" "${run[@]}" "${power[@]}" ./mariadb.sh
	says 'its branches equal the straight run' '^same [1-9] [1-9]' "$work/oracle"
}

"part_$1"
done_testing
