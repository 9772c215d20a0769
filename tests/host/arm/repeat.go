// Prints what differs between native runs: the order of threads, the time and a random number.
package main

import (
	"crypto/rand"
	"fmt"
	"time"
)

func main() {
	order := make(chan int)
	for i := 0; i < 3; i++ {
		go func(i int) { time.Sleep(time.Millisecond); order <- i }(i)
	}
	random := make([]byte, 8)
	if _, err := rand.Read(random); err != nil {
		panic(err)
	}
	fmt.Println("seen", <-order, <-order, <-order, time.Now().UnixNano(), random)
}
