// Stores five orders. An order may fail, and the program does not repeat it.
package main

import (
	"database/sql"
	"fmt"
	"time"

	_ "github.com/go-sql-driver/mysql"
)

func main() {
	db, err := sql.Open("mysql", "root@tcp(127.0.0.1:3306)/shop?timeout=2s&readTimeout=2s&writeTimeout=2s")
	must(err)
	for {
		if _, err := db.Exec("CREATE TABLE IF NOT EXISTS orders (number INT)"); err == nil {
			break
		}
		time.Sleep(200 * time.Millisecond)
	}
	simrun("setup-complete")
	for number := 1; number <= 5; number++ {
		if _, err := db.Exec("INSERT INTO orders VALUES (?)", number); err != nil {
			fmt.Println("order", number, "failed:", err)
		}
		time.Sleep(time.Second)
	}
	simrun("quiet", "1h")
	time.Sleep(10 * time.Second)
	extra := 0
	for db.QueryRow("SELECT COUNT(*) - COUNT(DISTINCT number) FROM orders").Scan(&extra) != nil {
		time.Sleep(time.Second)
	}
	if extra > 0 {
		fail("an order was stored twice")
	}
}
