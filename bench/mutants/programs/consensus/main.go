// A key-value store of three servers on etcd's Raft library. They exchange datagrams, and serve clients over TCP.
//
//	consensus server NUMBER [prevote]
//	consensus clients OPTION...
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/raft/v3"
	"go.etcd.io/etcd/raft/v3/raftpb"
	"mutants/kv"
)

const (
	tick          = 50 * time.Millisecond
	peerPort      = 7001
	snapshotEvery = 8 // entries
	keptEntries   = 3 // before a snapshot
)

var voters = raftpb.ConfState{Voters: []uint64{1, 2, 3}}

// A machine is the replicated state.
type machine struct {
	Values map[string]string
	Last   map[string]int // each client's latest put, because the network can duplicate a forwarded proposal
}

type waiter struct {
	key   string
	reply chan string
}

type server struct {
	sync.Mutex
	node              *raft.RawNode
	wal               *wal
	socket            *net.UDPConn
	state             machine
	applied, snapshot uint64
	waiters           map[string]waiter // by the ID of a request
	reads             []raft.ReadState  // confirmed, but ahead of applied
}

func (s *server) restore(snapshot raftpb.Snapshot) {
	s.state = machine{map[string]string{}, map[string]int{}}
	kv.Must(json.Unmarshal(snapshot.Data, &s.state))
	s.applied, s.snapshot = snapshot.Metadata.Index, snapshot.Metadata.Index
}

func (s *server) reply(id string, isRead bool) {
	if w, ok := s.waiters[id]; ok {
		delete(s.waiters, id)
		if isRead {
			w.reply <- "ok " + s.state.Values[w.key]
		} else {
			w.reply <- "ok"
		}
	}
}

func (s *server) apply(entry raftpb.Entry) {
	if entry.Index != s.applied+1 {
		panic(fmt.Sprint("entry ", entry.Index, " is applied after ", s.applied))
	}
	s.applied++
	if len(entry.Data) == 0 {
		return
	}
	request := kv.Parse(string(entry.Data))
	client, digits, _ := strings.Cut(request.ID, "-")
	if number, _ := strconv.Atoi(digits); number > s.state.Last[client] {
		s.state.Last[client], s.state.Values[request.Key] = number, request.ID
		s.reply(request.ID, false)
	}
}

// compact shortens only the log in memory, so that a server that lags gets a snapshot.
func (s *server) compact() {
	data, err := json.Marshal(s.state)
	kv.Must(err)
	_, err = s.wal.CreateSnapshot(s.applied, &voters, data)
	kv.Must(err)
	kv.Must(s.wal.Compact(s.applied - keptEntries))
	s.snapshot = s.applied
}

func (s *server) handle(ready raft.Ready) {
	s.wal.save(ready)
	if ready.SoftState != nil {
		fmt.Println(ready.RaftState, "with leader", ready.Lead)
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		fmt.Println("restored snapshot", ready.Snapshot.Metadata.Index)
		s.restore(ready.Snapshot)
	}
	for _, message := range ready.Messages {
		data, err := message.Marshal()
		kv.Must(err)
		s.socket.WriteToUDP(data, &net.UDPAddr{IP: net.IPv4(10, 0, 0, byte(message.To)), Port: peerPort})
	}
	for _, entry := range ready.CommittedEntries {
		s.apply(entry)
	}
	reads := append(s.reads, ready.ReadStates...)
	s.reads = nil
	for _, read := range reads {
		if read.Index <= s.applied {
			s.reply(string(read.RequestCtx), true)
		} else {
			s.reads = append(s.reads, read)
		}
	}
	s.node.Advance(ready)
	for _, message := range ready.Messages {
		if message.Type == raftpb.MsgSnap {
			s.node.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
	if s.applied >= s.snapshot+snapshotEvery {
		s.compact()
	}
}

// step gives the library one input, and does all that follows from it.
func (s *server) step(input func()) {
	s.Lock()
	defer s.Unlock()
	for input(); s.node.HasReady(); {
		s.handle(s.node.Ready())
	}
}

func (s *server) answer(request kv.Request) string {
	reply := make(chan string, 1)
	s.step(func() {
		if s.node.BasicStatus().Lead == raft.None {
			reply <- "no"
			return
		}
		s.waiters[request.ID] = waiter{request.Key, reply}
		if request.Verb == "get" {
			s.node.ReadIndex([]byte(request.ID))
		} else if s.node.Propose([]byte(request.String())) != nil {
			reply <- "no"
		}
	})
	return <-reply // a client that gives up leaves this goroutine behind, which a short run can afford
}

func (s *server) receive() {
	buffer := make([]byte, 1<<16)
	for {
		var message raftpb.Message
		if size, err := s.socket.Read(buffer); err == nil && message.Unmarshal(buffer[:size]) == nil {
			s.step(func() { s.node.Step(message) })
		}
	}
}

func main() {
	if os.Args[1] == "clients" {
		kv.Clients(os.Args[2:])
		return
	}
	id, err := strconv.ParseUint(os.Args[2], 10, 8)
	kv.Must(err)
	first := raftpb.Snapshot{Data: []byte("{}"), Metadata: raftpb.SnapshotMetadata{ConfState: voters, Index: 1, Term: 1}}
	s := &server{wal: openWAL("data"+os.Args[2], first), waiters: map[string]waiter{}}
	snapshot, err := s.wal.Snapshot()
	kv.Must(err)
	s.restore(snapshot)
	preVote := len(os.Args) > 3
	s.node, err = raft.NewRawNode(&raft.Config{
		ID: id, Storage: s.wal, Applied: s.applied, ElectionTick: 3, HeartbeatTick: 1, PreVote: preVote, CheckQuorum: preVote,
		MaxSizePerMsg: 48, MaxInflightMsgs: 4, MaxUncommittedEntriesSize: 256,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	kv.Must(err)
	s.socket, err = net.ListenUDP("udp4", &net.UDPAddr{Port: peerPort})
	kv.Must(err)
	go s.receive()
	go kv.Serve(s.answer)
	for range time.Tick(tick) {
		s.step(s.node.Tick)
	}
}
