// This server syncs in its first thread, and takes connections in a goroutine that has no frame of the program.
package main

import (
	"net"
	"net/http"
	"net/http/httptest"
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
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		requests <- true
	})
	// The library starts the goroutine, because older releases of Go give that of a go statement a frame of its caller.
	(&httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}).Start()
	for range requests {
		check(file.Sync())
	}
}
