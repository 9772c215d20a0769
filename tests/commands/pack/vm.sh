#!/bin/bash
# Runs in the virtual machines of `tests/commands/pack/run.sh soak`. Usage: vm.sh record|replay
set -u
PATH=$PWD:$PATH
top=$PWD

pack() { # NAME OPTIONS_AND_PROGRAM...
	simrun -q -faults none "${@:2}" >"/mnt/$1.log" 2>&1
	simrun pack -o "/mnt/$1.tar.zst" seed-1 >/dev/null
}

if [ "$1" = record ]; then
	cd tests/commands/pack/project || exit 1
	pack sh ./test.sh
	pack crash -fault crash:at=1s,node=server,downtime=100ms ./crash.sh
	tar -c -C /mnt . | base64
else
	rm -r tests/commands/pack/project
	for name in sh crash; do
		simrun replay -q "$top/build/pack-vm/$name.tar.zst" 2>&1 | sed "s/^/$name: /" | grep -E ': (simrun:|FAIL|determinism)'
	done
fi
