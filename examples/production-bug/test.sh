#!/bin/sh
SIMRUN_NODE=redis redis-server --appendonly yes --appendfsync always >/dev/null &
until redis-cli ping >/dev/null 2>&1; do sleep 0.1; done
simrun setup-complete
python3 shop.py
