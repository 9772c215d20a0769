// A goroutine retries a read of a closed socket, which allocates but makes no syscall, until main sets a flag.
package main

import (
	"net"
	"sync/atomic"
)

var stop atomic.Bool
var steps atomic.Int32

func main() {
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	started, ended := make(chan bool), make(chan bool)
	go func() {
		close(started)
		for !stop.Load() {
			c.ReadFrom(make([]byte, 64))
		}
		close(ended)
	}()
	<-started
	c.Close()
	closed()
	stop.Store(true)
	<-ended
}

//go:noinline
func closed() { steps.Add(1) }
