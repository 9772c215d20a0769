// A client of tests/faults/answers/bank.c whose retry can repeat a payment.
package pay

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

var client = http.Client{Timeout: 1 * time.Second}

func call(method, path string) string {
	for ; ; time.Sleep(time.Second) {
		request, _ := http.NewRequest(method, "http://127.0.0.1:8080"+path, nil)
		reply, err := client.Do(request)
		if err != nil {
			continue
		}
		body, err := io.ReadAll(reply.Body)
		reply.Body.Close()
		if err == nil && reply.StatusCode == http.StatusOK {
			return strings.TrimSpace(string(body))
		}
	}
}

func TestCharge(t *testing.T) {
	call("POST", "/0")
	time.Sleep(time.Second)
	if total := call("GET", "/"); total > "n=1" {
		t.Fatalf("the bank has booked %s", total)
	}
}
