// Lists on hashicorp/raft and raft-wal. Reads go through the log too. A follower forwards a transaction to the leader,
// and answers when it has applied that entry itself.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"os"
	"simrun"
	"strconv"
	"sync"
	"systems/lib/lists"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

type store struct {
	table   snapshot
	waiting sync.Map // the text of an entry -> the channel for its result
	raft    *raft.Raft
}

func (s *store) Apply(entry *raft.Log) any {
	var request simrun.Request
	lists.Check(json.Unmarshal(entry.Data, &request))
	s.table = lists.ApplyAll(request.Txn, s.table)
	if result, ok := s.waiting.LoadAndDelete(string(entry.Data)); ok {
		result.(chan any) <- request.Txn
	}
	return nil
}

func (s *store) Propose(entry []byte, _ *int) error { return s.raft.Apply(entry, time.Second).Error() }

func (s *store) Snapshot() (raft.FSMSnapshot, error) { return s.table, nil }

func (s *store) Restore(from io.ReadCloser) (err error) {
	s.table, err = io.ReadAll(from)
	return err
}

type snapshot []byte

func (snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	lists.Must(sink.Write(s))
	return sink.Close()
}

func (s *store) perform(request simrun.Request) (any, error) {
	_, id := s.raft.LeaderWithID()
	leader, err := rpc.Dial("tcp", "127.0.0.1:900"+string(id))
	if err != nil {
		return nil, simrun.ErrRefused
	}
	defer leader.Close()
	request.Target = fmt.Sprint(os.Getpid(), time.Now()) // makes the entry unique
	entry, result := lists.Must(json.Marshal(request)), make(chan any, 1)
	s.waiting.Store(string(entry), result)
	if err := leader.Call("Store.Propose", entry, nil); err != nil {
		return nil, err
	}
	return <-result, nil
}

func main() {
	id, config, s := os.Args[1], raft.DefaultConfig(), &store{}
	config.LocalID, config.LogLevel, config.CommitTimeout = raft.ServerID(id), "INFO", 200*time.Millisecond
	config.SnapshotThreshold, config.TrailingLogs, config.SnapshotInterval = 16, 8, 2*time.Second
	log := lists.Must(wal.Open("data/"+id+"/wal", wal.WithSegmentSize(2048)))
	s.raft = lists.Must(raft.NewRaft(config, s, log, log, lists.Must(raft.NewFileSnapshotStore("data/"+id, 2, nil)),
		lists.Must(raft.NewTCPTransport("127.0.0.1:800"+id, nil, 3, 2*time.Second, os.Stderr))))
	s.raft.BootstrapCluster(raft.Configuration{Servers: []raft.Server{ // refused once there is state
		{ID: "1", Address: "127.0.0.1:8001"}, {ID: "2", Address: "127.0.0.1:8002"}, {ID: "3", Address: "127.0.0.1:8003"}}})
	lists.Check(rpc.RegisterName("Store", s))
	go rpc.Accept(lists.Must(net.Listen("tcp", "127.0.0.1:900"+id)))
	lists.Check(simrun.Listen(7000+lists.Must(strconv.Atoi(id)), s.perform))
}
