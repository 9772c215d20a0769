#!/bin/bash
# Without simrun: shows that the node syncs no directory of its metadata store, and then edits that store as a power loss can.
# Exits with 0 if the node does not restart without the rename of `config`, and loses a confirmed message without the store's directory.
# shellcheck source-path=SCRIPTDIR source=native.bash
. "$(dirname "$0")/native.bash"
coordination=$PWD/data/rabbit@localhost/coordination/rabbit@localhost

start strace -D -f --seccomp-bpf -qq -y -o calls -e trace=fsync,fdatasync
request '{"type":"enqueue","value":7}' | grep enqueue_ok
sleep 2 # until the queue's name is saved
crash
store=$(echo "$coordination"/RABBIT*)
grep -m1 -F "<$store/config.tmp>" calls
if grep -F -e "<$coordination>" -e "<$store>" calls; then exit 1; fi
cp -a data intact

mv "$store/config" "$store/config.tmp"
start
grep 'BOOT FAILED' server.log
if wait "$server"; then exit 1; fi
grep -m1 'exit:{error,enoent}' server.log

rm -r data && mv intact data && rm -r "$store"
start
grep 'virgin node' server.log
request '{"type":"dequeue"}' | tee answer
grep -q '"value":null' answer
