#!/bin/bash
# Without simrun: a leader is cut off with one write pending, and then receives a snapshot slowly. The senders drop and delay messages.
# Exits with 0 only if the write is acknowledged, and no member has it. MODE=control takes no snapshot.
# shellcheck source=examples/systems/lib/native.bash
. "$(dirname "$0")/../lib/native.bash"

cat >cluster.py <<'END'
import os, time
from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

addresses, cut, answers = [f"127.0.0.1:800{n}" for n in "123"], set(), []

class Store(SyncObj):
    def __init__(self, me):
        super().__init__(me, [a for a in addresses if a != me], SyncObjConf(connectionRetryTime=0.5))
        self.data = {}
        transport = self._SyncObj__transport
        send = transport.send

        def faulty_send(to, message):
            if message.get("serialized"):
                time.sleep(0.2)  # the receiver applies its log between two chunks
            return bool({me, to.id} & cut) or send(to, message)

        transport.send = faulty_send

    @replicated
    def put(self, key, value):
        self.data[key] = value

def leader(among):
    while not (found := [member for member in among if member._isLeader()]):
        time.sleep(0.05)
    return found[0]

members = [Store(a) for a in addresses]
time.sleep(3)
old = leader(members)
old.put("first", 1, sync=True, timeout=20)
time.sleep(0.5)
cut.add(old.selfNode.id)
old.put("lonely", 1, callback=lambda result, error: answers.append(error))
new = leader([member for member in members if member is not old])
for value in range(5):
    new.put("later", value, sync=True, timeout=20)
if os.getenv("MODE") != "control":
    new.forceLogCompaction()
time.sleep(1)
cut.clear()
time.sleep(5)
acknowledged, copies = answers == [FAIL_REASON.SUCCESS], sum("lonely" in member.data for member in members)
print(f"acknowledged: {acknowledged}; members with the write: {copies}", flush=True)
os._exit(0 if acknowledged and not copies else 1)
END
# On a busy machine, another election can interfere.
for _ in 1 2 3; do PYTHONPATH=$here/build/lib timeout 60 /usr/bin/python3 -B cluster.py && exit; done
exit 1
