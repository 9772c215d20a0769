#!/bin/sh
# Fails in one of two ways, or passes, by a random number.
case $(simrun random) in
*[0-3]) echo 'the table is damaged' >&2 && exit 3 ;;
*[4-6]) simrun fail 'the balance is negative' ;;
esac
