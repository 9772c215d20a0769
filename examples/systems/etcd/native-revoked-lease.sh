#!/bin/bash
# Without simrun: after the leader was stopped, a lease ends that has just been renewed. Exits with 0 if one does.
cd "$(dirname "$0")" || exit 2
PATH=$PWD/build:$PATH exec ../../../tests/lib/private_net.sh ../../streams/native-lease-revoked.py
