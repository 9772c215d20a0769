// peer serve|call 1.2|1.3, as peer.py.
package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
)

func main() {
	config := &tls.Config{InsecureSkipVerify: true}
	if os.Args[1] == "serve" {
		if os.Args[2] == "1.2" {
			config.MaxVersion = tls.VersionTLS12
		}
		pay := func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "paid") }
		server := http.Server{Addr: "127.0.0.1:8443", TLSConfig: config, Handler: http.HandlerFunc(pay)}
		panic(server.ListenAndServeTLS("cert.pem", "key.pem"))
	}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config}}
	for i := 0; i < 2; i++ {
		reply, err := client.Post("https://127.0.0.1:8443/charges", "text/plain", strings.NewReader("amount=5"))
		if err != nil {
			panic(err)
		}
		io.Copy(io.Discard, reply.Body)
		fmt.Println("status", reply.StatusCode)
	}
}
