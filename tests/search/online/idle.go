// A nearly idle Go program with one processor. Every second it blocks in a syscall until another goroutine has run,
// which needs the runtime's monitor thread. It prints the longest of those waits in milliseconds.
package main

import (
	"fmt"
	"runtime"
	"syscall"
	"time"
)

func check(err error) {
	if err != nil && err != syscall.EINTR {
		panic(err)
	}
}

func main() {
	runtime.GOMAXPROCS(1)
	pipe := make([]int, 2)
	check(syscall.Pipe(pipe))
	var longest time.Duration
	for second := 0; second < 10; second++ {
		for tick := 0; tick < 200; tick++ {
			time.Sleep(5 * time.Millisecond)
			check(syscall.Access(".", 0))
		}
		start := time.Now()
		go func() {
			_, err := syscall.Write(pipe[1], []byte{1})
			check(err)
		}()
		_, err := syscall.Read(pipe[0], make([]byte, 1))
		check(err)
		if waited := time.Since(start); waited > longest {
			longest = waited
		}
	}
	fmt.Println("longest wait", longest.Milliseconds())
}
