#!/bin/sh
# A worker that stands in for yours. It counts each job once, and exits at any error.
# To see what a find looks like, mark a job as done in one request and count it in another, and hunt.
set -e
redis() { timeout 5 redis-cli -e "$@"; }

while :; do
	jobs=$(redis sdiff jobs 'done')
	for job in $jobs; do
		redis eval "if redis.call('sadd', 'done', $job) == 1 then return redis.call('incr', 'total') end" 0
	done
	sleep 1
done
