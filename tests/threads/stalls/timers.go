// A stall of the thread that waits for the worker's timer lets the timeout expire too.
package main

import (
	"os"
	"sync/atomic"
	"time"
)

var done int32

func work() {
	time.Sleep(100 * time.Millisecond)
	time.Sleep(time.Millisecond)
	atomic.StoreInt32(&done, 1)
}

func main() {
	go work()
	time.Sleep(150 * time.Millisecond)
	if atomic.LoadInt32(&done) == 0 {
		println("timed out")
		os.Exit(1)
	}
}
