// A key-value server on goleveldb, with buffers so small that a few writes cause a compaction.
//
//	store server
//	store clients OPTION...
package main

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/storage"
	"mutants/kv"
)

const (
	directory = "data"
	padding   = 100 // bytes after each value
	reopenAt  = 12  // requests after the start, so that a mutant that breaks every recovery fails without faults
)

func syncDirectory(path string) {
	file, err := os.Open(path)
	kv.Must(err)
	kv.Must(file.Sync())
	file.Close()
}

// syncedNames adds what the library leaves to the file system: the name of a journal or table must be durable
// before anything refers to it.
type syncedNames struct{ storage.Storage }

func (s syncedNames) Create(file storage.FileDesc) (storage.Writer, error) {
	writer, err := s.Storage.Create(file)
	if file.Type == storage.TypeJournal || file.Type == storage.TypeTable {
		syncDirectory(directory)
	}
	return writer, err
}

type server struct {
	sync.RWMutex
	files    storage.Storage
	db       *leveldb.DB
	requests int
}

func (s *server) open() {
	var err error
	s.files, err = storage.OpenFile(directory, false)
	kv.Must(err)
	syncDirectory(".")
	s.db, err = leveldb.Open(syncedNames{s.files}, &opt.Options{
		WriteBuffer: 1024, CompactionTableSize: 1024, CompactionL0Trigger: 2, BlockSize: 256,
		Compression: opt.NoCompression, DisableSeeksCompaction: true,
	})
	kv.Must(err)
	fmt.Println("opened")
}

func (s *server) countRequest() {
	s.Lock()
	defer s.Unlock()
	if s.requests++; s.requests == reopenAt {
		kv.Must(s.db.Close())
		kv.Must(s.files.Close())
		s.open()
	}
}

// answer keeps each value under two keys, which one batch writes and one snapshot reads.
func (s *server) answer(request kv.Request) string {
	s.countRequest()
	s.RLock()
	defer s.RUnlock()
	keys := [][]byte{[]byte("a" + request.Key), []byte("z" + request.Key)}
	if request.Verb == "put" {
		var batch leveldb.Batch
		for _, key := range keys {
			batch.Put(key, []byte(request.ID+strings.Repeat(" ", padding)))
		}
		kv.Must(s.db.Write(&batch, &opt.WriteOptions{Sync: true}))
		return "ok"
	}
	snapshot, err := s.db.GetSnapshot()
	kv.Must(err)
	defer snapshot.Release()
	var values [2][]byte
	for i, key := range keys {
		if values[i], err = snapshot.Get(key, nil); err != leveldb.ErrNotFound {
			kv.Must(err)
		}
	}
	if !bytes.Equal(values[0], values[1]) {
		panic("half of a batch is visible")
	}
	return "ok " + strings.TrimSpace(string(values[0]))
}

func main() {
	if os.Args[1] == "clients" {
		kv.Clients(os.Args[2:])
		return
	}
	var s server
	s.open()
	kv.Serve(s.answer)
}
