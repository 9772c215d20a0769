// Lists on three members that all take writes. Galera certifies only written rows, so it does not serialize transactions.
package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"os"
	"simrun"
	"systems/lib/lists"

	"github.com/go-sql-driver/mysql"
)

const (
	appendTo = "insert into lists values (?, ?) on duplicate key update list = concat(list, ',', values(list))"
	readList = "select concat('[', coalesce((select list from lists where id = ?), ''), ']')"
	conflict = 1213 // ER_LOCK_DEADLOCK, also after a failed certification
)

func main() {
	member := lists.Must(sql.Open("mysql", "root@tcp(127.0.0.1:"+os.Getenv("SIMRUN_TARGET")+")/test?interpolateParams=true"))
	simrun.Serve(func(request simrun.Request) (_ any, err error) {
		tx := lists.Must(member.Begin())
		defer tx.Rollback()
		for i, step := range request.Txn {
			var list []byte
			if step.F == "r" {
				err = tx.QueryRow(readList, step.Key).Scan(&list)
				request.Txn[i].Read = json.RawMessage(list)
			} else {
				_, err = tx.Exec(appendTo, step.Key, step.Value)
			}
			if err != nil {
				return nil, simrun.ErrRefused
			}
		}
		if err = tx.Commit(); errors.Is(err, &mysql.MySQLError{Number: conflict}) {
			return nil, simrun.ErrRefused
		}
		return request.Txn, err
	})
}
