// Lists in serializable transactions of one server.
package main

import (
	"database/sql"
	"encoding/json"
	"os"
	"simrun"
	"systems/lib/lists"

	_ "github.com/go-sql-driver/mysql"
)

const (
	options  = "?interpolateParams=true&transaction_isolation=%27SERIALIZABLE%27"
	appendTo = "insert into lists values (?, ?) as new on duplicate key update list = concat(lists.list, ',', new.list)"
	readList = "select list from lists where id = ?"
)

func main() {
	server := lists.Must(sql.Open("mysql", "root@tcp(127.0.0.1:"+os.Getenv("SIMRUN_TARGET")+")/test"+options))
	simrun.Serve(func(request simrun.Request) (any, error) {
		tx, err := server.Begin()
		if err != nil {
			return nil, simrun.ErrRefused
		}
		defer tx.Rollback()
		for i, step := range request.Txn {
			if step.F == "r" {
				var list string
				if err = tx.QueryRow(readList, step.Key).Scan(&list); err == sql.ErrNoRows {
					err = nil
				}
				request.Txn[i].Read = json.RawMessage("[" + list + "]")
			} else {
				_, err = tx.Exec(appendTo, step.Key, step.Value)
			}
			if err != nil {
				return nil, simrun.ErrRefused
			}
		}
		return request.Txn, tx.Commit()
	})
}
