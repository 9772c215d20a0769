package main

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"

	"go.etcd.io/etcd/raft/v3"
	"go.etcd.io/etcd/raft/v3/raftpb"
	"mutants/kv"
)

const headerSize = 8 // a record's length and checksum

// A wal is an append-only file, and the storage that it describes. Each record is atomic. It is encoded as a message,
// because that has members for a snapshot, entries, and the three numbers of a hard state.
type wal struct {
	*raft.MemoryStorage
	file *os.File
}

// openWAL drops everything from the first damaged record on, none of which was synced.
func openWAL(directory string, first raftpb.Snapshot) *wal {
	kv.Must(os.MkdirAll(directory, 0o755))
	file, err := os.OpenFile(directory+"/wal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	kv.Must(err)
	data, err := io.ReadAll(file)
	kv.Must(err)
	w := &wal{raft.NewMemoryStorage(), file}
	kv.Must(w.ApplySnapshot(first))
	rest := data
	for len(rest) > headerSize {
		end := headerSize + int(binary.BigEndian.Uint32(rest))
		if end == headerSize || end > len(rest) || crc32.ChecksumIEEE(rest[headerSize:end]) != binary.BigEndian.Uint32(rest[4:]) {
			break
		}
		var record raftpb.Message
		kv.Must(record.Unmarshal(rest[headerSize:end]))
		w.load(record)
		rest = rest[end:]
	}
	kv.Must(file.Truncate(int64(len(data) - len(rest))))
	for _, path := range []string{file.Name(), directory, "."} {
		synced, err := os.Open(path)
		kv.Must(err)
		kv.Must(synced.Sync())
		synced.Close()
	}
	return w
}

func (w *wal) load(record raftpb.Message) {
	if !raft.IsEmptySnap(record.Snapshot) {
		kv.Must(w.ApplySnapshot(record.Snapshot))
	}
	kv.Must(w.Append(record.Entries))
	if record.Term != 0 {
		kv.Must(w.SetHardState(raftpb.HardState{Term: record.Term, Vote: record.To, Commit: record.Commit}))
	}
}

func (w *wal) save(ready raft.Ready) {
	hasSnapshot := !raft.IsEmptySnap(ready.Snapshot)
	if !hasSnapshot && len(ready.Entries) == 0 && raft.IsEmptyHardState(ready.HardState) {
		return
	}
	record := raftpb.Message{Snapshot: ready.Snapshot, Entries: ready.Entries}
	record.Term, record.To, record.Commit = ready.Term, ready.Vote, ready.Commit
	body, err := record.Marshal()
	kv.Must(err)
	header := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	_, err = w.file.Write(append(binary.BigEndian.AppendUint32(header, crc32.ChecksumIEEE(body)), body...))
	kv.Must(err)
	if ready.MustSync || hasSnapshot {
		kv.Must(w.file.Sync())
	}
	w.load(record)
}
