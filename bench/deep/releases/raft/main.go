// Lists on hashicorp/raft and raft-boltdb. Reads go through the log too. A follower forwards a transaction to the leader,
// and answers when it has applied that entry itself.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"lists"
	"log"
	"net"
	"net/rpc"
	"os"
	"simrun"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb"
)

var members = []raft.ServerID{"1", "2", "3"}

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
	leader, err := rpc.Dial("tcp", strings.Replace(string(s.raft.Leader()), ":800", ":900", 1))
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

func address(id raft.ServerID) raft.ServerAddress { return raft.ServerAddress("127.0.0.1:800" + id) }

// operate makes one step of the leader's runbook: it gives a member its vote back, or else takes the action.
func operate(node *raft.Raft, action string) error {
	current := node.GetConfiguration()
	if err := current.Error(); err != nil {
		return err
	}
	votes := map[raft.ServerID]bool{}
	for _, server := range current.Configuration().Servers {
		votes[server.ID] = server.Suffrage == raft.Voter
	}
	for _, id := range members {
		if !votes[id] {
			return node.AddVoter(id, address(id), current.Index(), time.Second).Error()
		}
	}
	switch id := members[node.LastIndex()%uint64(len(members))]; action {
	case "transfer":
		return node.LeadershipTransfer().Error()
	case "demote":
		return node.DemoteVoter(id, current.Index(), time.Second).Error()
	case "remove":
		return node.RemoveServer(id, current.Index(), time.Second).Error()
	}
	panic("unknown OPERATOR " + action)
}

func main() {
	id, config, s := os.Args[1], raft.DefaultConfig(), &store{}
	config.LocalID, config.LogLevel, config.ShutdownOnRemove = raft.ServerID(id), "INFO", false
	config.CommitTimeout, config.SnapshotInterval = 200*time.Millisecond, time.Second
	config.SnapshotThreshold, config.TrailingLogs = uint64(lists.Setting("SNAPSHOT_EVERY")), uint64(lists.Setting("TRAILING_LOGS"))
	config.MaxAppendEntries = lists.Setting("BATCH_ENTRIES")
	snapshots := lists.Must(raft.NewFileSnapshotStore("data/"+id, 2, nil))
	entries := lists.Must(bolt.NewBoltStore("data/" + id + "/raft.db"))
	transport := lists.Must(raft.NewTCPTransport(string(address(config.LocalID)), nil, 3, 2*time.Second, os.Stderr))
	s.raft = lists.Must(raft.NewRaft(config, s, entries, entries, snapshots, transport))
	var first raft.Configuration
	for _, member := range members {
		first.Servers = append(first.Servers, raft.Server{ID: member, Address: address(member)})
	}
	s.raft.BootstrapCluster(first) // refused once there is state
	lists.Check(rpc.RegisterName("Store", s))
	go rpc.Accept(lists.Must(net.Listen("tcp", "127.0.0.1:900"+id)))
	go lists.Listen("700"+id, s.perform)
	go func() {
		for range time.Tick(2 * time.Second) {
			if action := os.Getenv("OPERATOR"); action != "none" && s.raft.State() == raft.Leader {
				log.Println("operator:", operate(s.raft, action))
			}
		}
	}()
	lists.AwaitSIGTERM()
	lists.Check(s.raft.Shutdown().Error())
}
