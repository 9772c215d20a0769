// A guest for run.sh: the argument selects a branch.
package main

import "os"

func main() {
	done := make(chan bool)
	go func() {
		if os.Args[1] == "a" {
			println("first")
		} else {
			println("other")
		}
		done <- true
	}()
	<-done
}
