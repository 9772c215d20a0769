// Hangs: one goroutine waits in a syscall, and the other for a channel.
package main

import "syscall"

func receive(never chan int) { <-never }

func main() {
	ends := make([]int, 2)
	go receive(make(chan int))
	if err := syscall.Pipe(ends); err != nil {
		panic(err)
	}
	_, err := syscall.Read(ends[0], make([]byte, 1))
	panic(err)
}
