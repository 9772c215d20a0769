// A table of ql, with a transaction for every change.
package main

import (
	"log"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"

	"modernc.org/ql"
	"simrun"
)

var (
	db   *ql.DB
	lock sync.Mutex
)

func setting(name string) int {
	value, err := strconv.Atoi(os.Getenv(name))
	if err != nil {
		log.Fatalln(name, err)
	}
	return value
}

// Run rolls the transaction back if a statement fails.
func transact(statements string, arguments ...any) error {
	_, _, err := db.Run(ql.NewRWCtx(), "BEGIN TRANSACTION;"+statements+"COMMIT;", arguments...)
	return err
}

func perform(request simrun.Request) (any, error) {
	lock.Lock()
	defer lock.Unlock()
	const remove = "DELETE FROM kv WHERE k == $1;"
	switch request.Type {
	case "write":
		return nil, transact(remove+"INSERT INTO kv VALUES ($1, $2);", request.Key, request.Text)
	case "delete":
		return nil, transact(remove, request.Key)
	}
	results, _, err := db.Run(nil, "SELECT v FROM kv WHERE k == $1;", request.Key)
	if err != nil {
		return nil, err
	}
	row, err := results[0].FirstRow()
	if err != nil || row == nil {
		return nil, err
	}
	return row[0], nil
}

func main() {
	log.SetFlags(0)
	options := ql.Options{CanCreate: true, FileFormat: setting("FORMAT")}
	if options.FileFormat == 1 { // the other format refuses this option
		options.Headroom = int64(setting("HEADROOM"))
	}
	var err error
	if db, err = ql.OpenFile("data/db", &options); err != nil {
		log.Fatalln("open:", err)
	}
	schema := "CREATE TABLE IF NOT EXISTS kv (k int64, v string);"
	if setting("INDEX") == 1 {
		schema += "CREATE UNIQUE INDEX IF NOT EXISTS keys ON kv (k);"
	}
	if err = transact(schema); err != nil {
		log.Fatalln("open:", err)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() { log.Fatal(simrun.Listen(7001, perform)) }()
	<-stop
	lock.Lock()
	if err = db.Close(); err != nil {
		log.Println("close:", err)
	}
}
