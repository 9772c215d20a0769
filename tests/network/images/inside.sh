#!/bin/sh
# Prints what a node sees in the image of redis_image.py. Its text is the argument of sh -c.
id
# shellcheck disable=SC3028
echo "$PWD $HOME $PATH $LANG $FLAVOUR $ENTERED $HOSTNAME $TZ"
stat -c '%n %u:%g %a' / /data /etc/shadow /usr/bin/cat
echo x >made && stat -c '%n %u:%g' made
chown 0 made 2>/dev/null || echo 'no chown'
ls -RN /opt
cat /opt/hard /opt/absolute
ls -d /var/spare /dev/urandom /sys/devices /dev/../data /proc/../data /../../data
readlink /proc/self/exe /proc/self/cwd /proc/self/root /proc/self/fd/3 3<made
while read -r line; do case $line in *simrun-roots*) echo "$line" ;; esac; done </proc/self/maps
getent hosts db
cat /etc/resolv.conf >/dev/null && cd /dev/shm && env -u PWD sh -c pwd
