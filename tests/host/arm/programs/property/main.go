// Violates a property of the Go SDK.
package main

import (
	"os"
	"simrun"
)

func main() {
	simrun.Always(len(os.Args) > 1, "the program has an argument")
}
