#!/bin/sh
# Prints what differs between checkouts and users, and reaches files of the host in indirect ways.
id
pwd
echo "$HOME"
stat -c '%n %u %g %a %s %y %d %i' . .. / /tmp /usr/bin/env test.sh link data/*.txt
ls -ai . data / /tmp
cat link data/same.txt /etc/hosts
[ -e missing.conf ] && exit 0
[ -w /usr ] && echo 'may write to /usr'
cat /root/no-such-file
dir=$(mktemp -d)
ln -s "$PWD/data" "$dir/data"
stat -c '%s %y' "$dir/data/sub/linked.txt"
mv data/sub/renamed.txt "$dir/moved"
cat "$dir/moved"
rmdir data/sub
echo new >created
stat -c '%u %d %i' created "$dir"
simrun event finished
exit 1
