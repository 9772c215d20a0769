#!/bin/bash
# Three members whose leases guard two locks. After the installation: simrun hunt -faults pause ./locks.sh
url=http://127.0.0.1
for n in 1 2 3; do
	SIMRUN_NODE=n$n build/etcd --name=n$n --data-dir=data/$n --{listen,advertise}-client-urls=$url:700$n \
		--{listen,initial-advertise}-peer-urls=$url:800$n --initial-cluster=n1=$url:8001,n2=$url:8002,n3=$url:8003 &
done
simrun workload lock -targets etcd://n1:7001,etcd://n2:7002,etcd://n3:7003 -keys 8 -clients 9 -timeout 300ms -for 13s
