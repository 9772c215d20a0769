// database/sql replaces broken connections, so queries work again after an outage.
package main

import (
	"database/sql"
	"fmt"
	"time"

	_ "github.com/lib/pq"
)

func listArticles(db *sql.DB) error {
	rows, err := db.Query("SELECT body FROM articles ORDER BY id LIMIT $1", 50)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var body string
		if err := rows.Scan(&body); err != nil {
			return err
		}
	}
	return rows.Err()
}

// Faults can hit the set-up too.
func createArticles(db *sql.DB) (err error) {
	for i := 0; i < 60; i++ {
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS articles AS " +
			"SELECT id, repeat('text ', 100) AS body FROM generate_series(1, 50) id")
		if err == nil {
			break
		}
		time.Sleep(5 * time.Second)
	}
	return err
}

func main() {
	db, err := sql.Open("postgres", "sslmode=disable connect_timeout=5")
	must(err)
	must(createArticles(db))
	simrun("setup-complete")
	for i := 0; i < 10; i++ {
		if err := listArticles(db); err != nil {
			fmt.Println(err)
		}
		time.Sleep(time.Second)
	}
	simrun("quiet", "1h")
	for i := 0; i < 30; i++ {
		if err = listArticles(db); err == nil {
			return
		}
		time.Sleep(2 * time.Second)
	}
	fail("queries still fail: " + err.Error())
}
