#!/bin/bash
# Forwards the workload's requests to a member.
exec 3<>"/dev/tcp/127.0.0.1/$SIMRUN_TARGET" || exit
while read -r request && echo "$request" >&3 && read -r reply <&3; do echo "$reply"; done
