#!/bin/sh
# Reports a write as saved before it has synced it.
echo old >data && sync
saved=$(SIMRUN_NODE=n sh -c 'echo new >>data && echo saved && sleep 1 && sync && sleep 2' | wc -l)
[ "$(grep -ac new data)" -ge "$saved" ]
