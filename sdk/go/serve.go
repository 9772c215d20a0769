package simrun

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Request is one operation of `simrun workload`. Its Type says which other fields are set.
type Request struct {
	Target   string // of this client
	Type     string
	Key      int64 // of every request that has one; in log, the only member of its offsets or keys
	Value    int64 // write, enqueue
	From, To int64 // the values of a cas, or the accounts of a transfer
	Element  int64 // add to a set
	Delta    int64 // add to a counter
	Amount   int64 // transfer
	Accounts []int64
	Balance  int64 // open: of each of the Accounts
	Txn      []Step
	Text     string `json:",omitempty"`       // the value of a write of kv
	Msg      int64  `json:",omitempty"`       // send
	Payload  string `json:",omitempty"`       // of some sends and enqueues; store it with the message
	Offset   int64  `json:",omitempty"`       // poll, commit_offsets
	Revision int64  `json:",omitempty"`       // watch, compact
	Owner    int64  `json:",omitempty"`       // acquire, renew, release
	TTLMs    int64  `json:"ttl_ms,omitempty"` // acquire, renew
}

// Polled is the result of a poll.
type Polled struct {
	Messages    [][2]int64 // each is an offset and a message
	FirstOffset int64      // the first that a store with retention still has
}

// Watched is the result of a watch.
type Watched struct {
	Events        [][3]any // each is a revision, a key, and a value or nil
	FirstRevision int64    // the first that a compacted store still has
}

// Step is a part of a transaction. F is "r", "append" or "w".
type Step struct {
	F     string
	Key   int64
	Value int64 // to append or write
	Read  any   // set it for "r": the value or the list that was read, or nil if there is none
}

// UnmarshalJSON reads the triple [f, key, value].
func (s *Step) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[]any{&s.F, &s.Key, &s.Value})
}

// MarshalJSON makes the triple [f, key, value].
func (s Step) MarshalJSON() ([]byte, error) {
	if s.F == "r" {
		return json.Marshal([]any{s.F, s.Key, s.Read})
	}
	return json.Marshal([]any{s.F, s.Key, s.Value})
}

// The function of Serve returns or wraps one of these errors if the operation certainly had no effect.
var (
	ErrRefused     = errors.New("the operation was refused")
	ErrUnsupported = errors.New("the operation is not supported")
	ErrNotLeader   = errors.New("this node is not the leader") // tcp:// then tries the next target
)

// ErrRenewed says that the outcome is unknown, and that the client has dropped its connections itself. Its process is
// then kept. The function of Serve returns or wraps it.
var ErrRenewed = errors.New("the client has dropped its connections")

// Maelstrom's error codes.
const (
	codeNotSupported       = 10
	codeNotLeader          = 11
	codeCrash              = 13
	codeAbort              = 14
	codePreconditionFailed = 22
)

var resultMembers = map[string]string{
	"read": "value", "dequeue": "value", "txn": "txn", "generate": "id",
	"send": "offset", "put": "revision", "delete": "revision", "acquire": "token",
}

// Serve answers the requests of `simrun workload` until it has no more. It works outside a simulation too.
//
// perform makes one operation. It returns the value of a read or dequeue (nil if there is none), the steps of a txn with
// their reads filled in, or the new id. For a cas, transfer, acquire or renew, false says that it had no effect.
// The value of kv is a string or a []byte. A send returns its offset, a poll a Polled, and list_committed_offsets the
// offset of Key or nil. A put or delete returns its revision, a watch a Watched, and an acquire its token or nil.
//
// After an error other than the four above the outcome is unknown, and a new process replaces this one,
// so the function need not reconnect. From now on, os.Stdout is standard error.
func Serve(perform func(Request) (any, error)) {
	answers := os.Stdout
	os.Stdout = os.Stderr
	if err := ServeStream(os.Stdin, answers, perform); err != nil {
		fmt.Fprintln(os.Stderr, "simrun: serving a workload:", err)
		os.Exit(1)
	}
}

// ServeStream is Serve for other streams. Listen calls it for each connection.
func ServeStream(requests io.Reader, answers io.Writer, perform func(Request) (any, error)) error {
	decoder, encoder := json.NewDecoder(requests), json.NewEncoder(answers)
	for {
		request, err := readRequest(decoder)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		result, err := perform(request)
		if err := encoder.Encode(answerOf(request, result, err)); err != nil {
			return err
		}
	}
}

func readRequest(decoder *json.Decoder) (Request, error) {
	var body struct {
		Request
		Value   json.RawMessage
		Key     json.Number // in log, it is a string
		Keys    []json.Number
		Offsets map[int64]int64
	}
	body.Target = os.Getenv("SIMRUN_TARGET")
	if err := decoder.Decode(&body); err != nil {
		return body.Request, err
	}
	for _, key := range body.Keys {
		body.Key = key
	}
	body.Request.Key, _ = body.Key.Int64() // a request without a key gets 0
	for key, offset := range body.Offsets {
		body.Request.Key, body.Offset = key, offset
	}
	if body.Value == nil {
		return body.Request, nil
	}
	var field any = &body.Request.Value
	if body.Value[0] == '"' {
		field = &body.Text
	}
	err := json.Unmarshal(body.Value, field)
	return body.Request, err
}

func answerOf(request Request, result any, err error) map[string]any {
	kind := request.Type
	failure := func(code int, text string) map[string]any {
		return map[string]any{"type": "error", "code": code, "text": text}
	}
	switch {
	case errors.Is(err, ErrRefused):
		return failure(codeAbort, err.Error())
	case errors.Is(err, ErrUnsupported):
		return failure(codeNotSupported, err.Error())
	case errors.Is(err, ErrNotLeader):
		return failure(codeNotLeader, err.Error())
	case errors.Is(err, ErrRenewed):
		answer := failure(codeCrash, err.Error())
		answer["renewed"] = true
		return answer
	case err != nil:
		return failure(codeCrash, err.Error())
	case (kind == "cas" || kind == "transfer" || kind == "acquire" || kind == "renew") && result == false:
		return failure(codePreconditionFailed, "the "+kind+" had no effect")
	}
	if bytes, _ := result.([]byte); bytes != nil && kind == "read" {
		result = string(bytes)
	}
	answer := map[string]any{"type": kind + "_ok"}
	if member, hasResult := resultMembers[kind]; hasResult && !(kind == "acquire" && result == true) {
		answer[member] = result
	}
	if kind == "list_committed_offsets" {
		answer["offsets"] = map[int64]any{request.Key: result}
	}
	switch batch := result.(type) {
	case Polled:
		answer["msgs"] = map[int64]any{request.Key: batch.Messages}
		if batch.FirstOffset > 0 {
			answer["first_offsets"] = map[int64]any{request.Key: batch.FirstOffset}
		}
	case Watched:
		answer["events"] = batch.Events
		if batch.FirstRevision > 0 {
			answer["first_revision"] = batch.FirstRevision
		}
	}
	return answer
}
