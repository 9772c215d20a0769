#!/bin/sh
# Prints a line that forbidden.json forbids.
echo 'FATAL: page 7 is lost'
sleep 1
