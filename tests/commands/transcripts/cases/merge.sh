# shellcheck shell=bash
# A merge of all shards passes, and one that lacks a shard does not.
capture simrun -j 1 -seeds 1-4 -faults none -shard 1/2 -shard-dir shards true
piped simrun merge shards
capture simrun -j 1 -seeds 1-4 -faults none -shard 2/2 -shard-dir shards true
piped simrun merge shards
