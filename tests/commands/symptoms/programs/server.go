// Panics if it has an argument. Otherwise it logs a panic from which it has recovered, and fails when it is told to end.
package main

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
)

func load() { panic("no footer") }

func try() {
	defer func() {
		stack := make([]byte, 4096)
		fmt.Fprintf(os.Stderr, "panic: %v\n\n%s", recover(), stack[:runtime.Stack(stack, false)])
	}()
	load()
}

func main() {
	if len(os.Args) > 1 {
		load()
	}
	try()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	os.Exit(2)
}
