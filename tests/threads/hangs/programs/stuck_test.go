package main

import (
	"net"
	"testing"
)

func TestWaitsBesideServer(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:7000")
	if err != nil {
		t.Fatal(err)
	}
	go l.Accept()
	<-make(chan int)
}
