#!/bin/sh
# A member of etcd answers a serializable read alone, however long it has been cut off from the others.
# With SAFE=1 reads are linearizable.
url=http://127.0.0.1
for n in 1 2 3; do
	SIMRUN_NODE=etcd$n etcd --name etcd$n --listen-client-urls $url:700$n --advertise-client-urls $url:700$n \
		--listen-peer-urls $url:710$n --initial-advertise-peer-urls $url:710$n \
		--initial-cluster etcd1=$url:7101,etcd2=$url:7102,etcd3=$url:7103 &
done
python3 -S client.py read
