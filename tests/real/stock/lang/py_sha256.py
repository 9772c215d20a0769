#!/usr/bin/python3
# SHA-256 of a big buffer, without a call and without the interpreter's lock, while another thread could run.
# needs: /usr/bin/python3
# soak: it only computes, as guest/thread_computes does
import hashlib
import os
import threading

digests = []
t = threading.Thread(target=lambda: digests.append(hashlib.sha256(bytes(128 << 20)).hexdigest()))
t.start()
turns = 0
while not digests:
    turns += 1
    os.sched_yield()
t.join()
print(turns, digests[0])
assert digests[0].startswith("254bcc3fc4f27172")
