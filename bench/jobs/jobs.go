// jobs NAME SIZE: the jobs of measure.py for Go.
package main

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"sync"
)

type tree struct{ left, right *tree }

func grow(depth int) *tree {
	if depth == 0 {
		return &tree{}
	}
	return &tree{grow(depth - 1), grow(depth - 1)}
}

// replaceTrees keeps this many binary trees alive, and replaces each four times.
func replaceTrees(trees int) {
	live := make([]*tree, trees)
	for i := 0; i < 5*trees; i++ {
		live[i%trees] = grow(15)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// serveRequests lets ten clients send the requests to a server in the same process.
func serveRequests(requests int) {
	const clients = 10
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, "hello")
	}))
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}
	var done sync.WaitGroup
	for c := 0; c < clients; c++ {
		done.Add(1)
		go func() {
			defer done.Done()
			for i := 0; i < requests/clients; i++ {
				reply, err := client.Get(server.URL)
				check(err)
				_, err = io.ReadAll(reply.Body)
				check(err)
				reply.Body.Close()
			}
		}()
	}
	done.Wait()
}

func main() {
	size, err := strconv.Atoi(os.Args[2])
	check(err)
	map[string]func(int){"heap": replaceTrees, "http": serveRequests}[os.Args[1]](size)
}
