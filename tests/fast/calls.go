// Goroutines make the syscalls of the fast path through libc, while the runtime makes its own.
package main

// #include <sys/syscall.h>
// #include <unistd.h>
// static long tid(void) { return syscall(SYS_gettid); }
import "C"

import (
	"fmt"
	"os"
	"time"
)

func main() {
	sums := make(chan int64)
	for g := 0; g < 3; g++ {
		go func() {
			var sum int64
			for i := 0; i < 1000; i++ {
				sum = 31*sum + int64(C.tid()) + int64(os.Getpid()) + time.Now().UnixNano()
			}
			sums <- sum
		}()
	}
	fmt.Println(<-sums, <-sums, <-sums)
}
