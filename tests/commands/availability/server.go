// This server syncs in its first thread, and takes connections in a goroutine that has no frame of the program.
package main

import (
	"net"
	"net/http"
	"os"
	"runtime"
)

func init() { runtime.LockOSThread() }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	file, err := os.Create("log")
	check(err)
	listener, err := net.Listen("tcp", "127.0.0.1:7001")
	check(err)
	requests := make(chan bool)
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		requests <- true
	}))
	for range requests {
		check(file.Sync())
	}
}
