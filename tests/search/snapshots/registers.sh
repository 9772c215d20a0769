#!/bin/sh
# A register in a file that keeps the largest value, for the model of examples/model.
echo 0 >largest
for _ in $(seq 20); do
	value=$(simrun random | tail -c 3 | tr 0 1)
	id=$(simrun op invoke 1 write k "$value")
	[ "$value" -le "$(cat largest)" ] || echo "$value" >largest
	simrun op ok "$id"
	id=$(simrun op invoke 1 read k)
	simrun op ok "$id" "$(cat largest)"
	sleep 0.2
done
