// An interface that goroutines replace without a lock: its type is of one value, its data of another.
package main

import (
	"fmt"
	"os"
	"sync"
)

type shape interface{ sides() int }
type square struct{ n int }
type triangle struct{ n int }

func (s *square) sides() int   { return s.n - 4 }
func (t *triangle) sides() int { return t.n - 3 }

var fixed string

func main() {
	var lock sync.Mutex
	var wg sync.WaitGroup
	var s shape = &square{4}
	bad := false
	for w := 0; w < 2; w++ {
		wg.Add(2)
		go func() {
			defer wg.Done()
			for i := 0; i < 200; i++ {
				if fixed != "" {
					lock.Lock()
				}
				if i%2 == 0 {
					s = &square{4}
				} else {
					s = &triangle{3}
				}
				if fixed != "" {
					lock.Unlock()
				}
			}
		}()
		go func() {
			defer wg.Done()
			for i := 0; i < 200; i++ {
				if fixed != "" {
					lock.Lock()
				}
				if s.sides() != 0 {
					bad = true
				}
				if fixed != "" {
					lock.Unlock()
				}
			}
		}()
	}
	wg.Wait()
	if bad {
		fmt.Println("a method was called on another type's data")
		os.Exit(1)
	}
}
