// Package lists performs the list-append workload on a store of bytes.
package lists

import (
	"bytes"
	"encoding/json"
	"simrun"
)

const padding = 100 // for each element, so that a short run fills tables and segments

// Apply takes the value of the step's key, and returns its new value, or nil if the step only reads.
func Apply(step *simrun.Step, stored []byte) []byte {
	var list []int64
	if len(stored) > 0 {
		Check(json.Unmarshal(stored, &list))
	}
	if step.F == "r" {
		step.Read = list
		return nil
	}
	return append(Must(json.Marshal(append(list, step.Value))), bytes.Repeat([]byte{' '}, padding*len(list))...)
}

// ApplyAll performs a transaction on a value that has all lists, and returns the new value.
func ApplyAll(steps []simrun.Step, stored []byte) []byte {
	table := map[int64][]int64{}
	if len(stored) > 0 {
		Check(json.Unmarshal(stored, &table))
	}
	for i, step := range steps {
		if step.F == "r" {
			steps[i].Read = table[step.Key]
		} else {
			table[step.Key] = append(table[step.Key], step.Value)
		}
	}
	return Must(json.Marshal(table))
}

// Check panics after an error. That fails the run in a node, and makes the operation unknown in a client.
func Check(err error) {
	if err != nil {
		panic(err)
	}
}

// Must is Check for a function with a result.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}
