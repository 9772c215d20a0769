// sync.Mutex under contention: goroutines spin for it, sleep, and starve until it is handed to them.
package main

import (
	"fmt"
	"runtime"
	"sync"
	"time"
)

func main() {
	var lock sync.Mutex
	var wg sync.WaitGroup
	n := 0
	for w := 0; w < 8; w++ {
		wg.Add(1)
		go func() {
			defer wg.Done()
			for i := 0; i < 100; i++ {
				lock.Lock()
				was := n
				if i%10 == 0 {
					time.Sleep(2 * time.Millisecond) // longer than a waiter takes before it starves
				} else if i%3 == 0 {
					runtime.Gosched()
				}
				n = was + 1
				lock.Unlock()
			}
		}()
	}
	wg.Wait()
	if n == 800 {
		fmt.Println("ok")
	} else {
		fmt.Println("an increment was lost:", n)
	}
}
