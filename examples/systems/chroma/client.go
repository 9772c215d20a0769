// Registers in one collection. The value is the first coordinate of a record's vector, so a read checks the vector index.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"simrun"
	"syscall"
	"systems/lib/lists"
)

const collections = "/api/v2/tenants/default_tenant/databases/default_database/collections/"

func post(url, body string, answer any) error {
	response, err := http.Post(url, "application/json", bytes.NewBufferString(body))
	if errors.Is(err, syscall.ECONNREFUSED) {
		return simrun.ErrRefused
	}
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	return json.Unmarshal(text, answer)
}

func main() {
	id := bytes.TrimSpace(lists.Must(os.ReadFile("build/collection")))
	url := "http://127.0.0.1:" + os.Getenv("SIMRUN_TARGET") + collections + string(id)
	simrun.Serve(func(request simrun.Request) (any, error) {
		var answer struct{ Embeddings [][]float64 }
		switch request.Type {
		case "write":
			return nil, post(url+"/upsert", fmt.Sprintf(`{"ids":["%d"],"embeddings":[[%d,0]]}`, request.Key, request.Value), &answer)
		case "read":
			err := post(url+"/get", fmt.Sprintf(`{"ids":["%d"],"include":["embeddings"]}`, request.Key), &answer)
			if err != nil || len(answer.Embeddings) == 0 {
				return nil, err
			}
			return int64(answer.Embeddings[0][0]), nil
		}
		return nil, simrun.ErrUnsupported
	})
}
