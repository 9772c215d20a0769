#!/bin/sh
# A worker that stands in for yours. It counts each job once, and exits at any error.
# To see what a find looks like, mark a job as done in one statement and count it in another, and hunt.
set -e

while :; do
	timeout 5 psql -XAqtc 'WITH taken AS (UPDATE jobs SET done = true WHERE NOT done RETURNING id)
		INSERT INTO counted SELECT id FROM taken'
	sleep 2
done
