package main

import "testing"

func TestWaitsBesideServer(t *testing.T) {
	go listen().Accept()
	awaitJob(make(chan int))
}
