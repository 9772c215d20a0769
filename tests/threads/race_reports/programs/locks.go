// Two goroutines take two locks in opposite orders. Mutex.Lock is inlined.
package main

import "sync"

var till, shelf sync.Mutex

func sell(done chan bool) {
	till.Lock()
	shelf.Lock()
	shelf.Unlock()
	till.Unlock()
	done <- true
}

func restock(done chan bool) {
	shelf.Lock()
	till.Lock()
	till.Unlock()
	shelf.Unlock()
	done <- true
}

func main() {
	done := make(chan bool)
	go sell(done)
	go restock(done)
	<-done
	<-done
}
