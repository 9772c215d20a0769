#!/bin/sh
# Prints the modes, owners and contents of the mounts, and whether the user can write there.
for path in /scratch /private /seeded /data /data/of-image /mounted /dev/shm /tmp /etc; do
	# shellcheck disable=SC2046 # the fields are wanted
	set -- $(ls -ldn $path)
	if [ -d $path ]; then file=$path/new; else file=$path; fi
	if (: >>$file) 2>/dev/null; then access=writable; else access=read-only; fi
	echo "$path=$1 $3 $4 $access"
done
echo contents=/seeded/* /data/*
echo end=
