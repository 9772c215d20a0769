// Two goroutines use a map without pause while the main goroutine sleeps and collects garbage.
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
				if i%1000 == 0 {
					table.Store(i%64, i)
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
