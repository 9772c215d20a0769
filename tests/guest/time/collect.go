// Two goroutines use a map without pause while the main goroutine sleeps and collects garbage. They stop storing after
// the first keys, because a loop that goes on allocating makes syscalls, and so is never preempted as a busy loop.
package main

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

func main() {
	var table sync.Map
	var done atomic.Bool
	var workers sync.WaitGroup

	for w := 0; w < 2; w++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for i := 0; !done.Load(); i++ {
				if i < 64 {
					table.Store(i, i)
				}
				table.Load(i % 61)
			}
		}()
	}
	rounds := 0
	for ; rounds < 30; rounds++ {
		time.Sleep(time.Millisecond)
		runtime.GC()
	}
	done.Store(true)
	workers.Wait()
	fmt.Println("rounds", rounds)
}
