// A client that polls a price. Any request may fail, but not all of them while a new client gets the price.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"golang.org/x/net/http2"
)

func newClient() *http.Client {
	transport := &http.Transport{}
	h2, err := http2.ConfigureTransports(transport)
	must(err)
	if os.Getenv("VERSION") == "fixed" {
		h2.ReadIdleTimeout, h2.PingTimeout = 2*time.Second, 2*time.Second
	}
	return &http.Client{Transport: transport, Timeout: time.Second}
}

func get(client *http.Client) bool {
	reply, err := client.Get("https://127.0.0.1:8443/price")
	if err != nil {
		fmt.Println(err)
		return false
	}
	defer reply.Body.Close()
	_, err = io.Copy(io.Discard, reply.Body)
	return err == nil
}

func main() {
	if os.Args[1] == "serve" {
		answer := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok") }
		must(http.ListenAndServeTLS("127.0.0.1:8443", "cert.pem", "key.pem", http.HandlerFunc(answer)))
	}
	client, stuck := newClient(), 0
	for i := 0; i < 10 || stuck > 0; i++ {
		if get(client) || !get(newClient()) {
			stuck = 0
		} else if stuck++; stuck == 10 {
			fail("requests time out although the server is reachable")
		}
		time.Sleep(time.Second)
	}
}
