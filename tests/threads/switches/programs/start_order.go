// Of two goroutines that start in a row, either may run first.
package main

import "sync"

func main() {
	var wg sync.WaitGroup
	jobs := make(chan int, 1)
	wg.Add(2)
	go func() { defer wg.Done(); close(jobs) }()
	go func() { defer wg.Done(); jobs <- 1 }() // panics if the other came first
	wg.Wait()
}
