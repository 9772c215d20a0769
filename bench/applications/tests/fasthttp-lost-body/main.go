// A POST arrives with its body, or the client reports an error.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
)

func update(w http.ResponseWriter, r *http.Request) {
	if body, err := io.ReadAll(r.Body); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	} else if len(body) == 0 {
		http.Error(w, "no body", http.StatusUnprocessableEntity)
	}
}

func main() {
	if os.Args[1] == "serve" {
		must(http.ListenAndServe("127.0.0.1:8000", http.HandlerFunc(update)))
	}
	client := fasthttp.Client{ReadTimeout: 5 * time.Second, WriteTimeout: 5 * time.Second}
	simrun("setup-complete")
	for i := 0; i < 10; i++ {
		var request fasthttp.Request
		var reply fasthttp.Response
		body := strings.NewReader(fmt.Sprintf(`{"seats": %d}`, i))
		request.SetRequestURI("http://127.0.0.1:8000/events")
		request.Header.SetMethod("POST")
		request.SetBodyStream(body, body.Len())
		if err := client.Do(&request, &reply); err != nil {
			fmt.Println(err)
		} else if reply.StatusCode() == http.StatusUnprocessableEntity {
			fail("a request arrived without its body")
		}
		time.Sleep(time.Second)
	}
}
