// woken MODE: main expects a goroutine to answer within 2 ms, and keeps its own thread meanwhile.
// The goroutine is "new", or has been "waiting" for a channel.
package main

import (
	"fmt"
	"os"
	"sync/atomic"
	"syscall"
	"unsafe"
)

var answered int32

// A raw syscall is hidden from Go's scheduler, so only another thread can run the goroutine.
func pause() {
	length := syscall.NsecToTimespec(2e6)
	syscall.RawSyscall(syscall.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&length)), 0, 0)
}

func answer(request chan bool) {
	<-request // mark: receive
	atomic.StoreInt32(&answered, 1)
}

func main() {
	request := make(chan bool)
	if os.Args[1] == "waiting" {
		go answer(request)
	}
	pause()
	if os.Args[1] == "new" {
		go answer(request) // mark: start
	}
	close(request)
	pause()
	if atomic.LoadInt32(&answered) == 0 {
		fmt.Println("no answer")
		os.Exit(1)
	}
}
