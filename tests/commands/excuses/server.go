// A server with a race.
package main

import "time"

var total int

func work() { total++ }

func main() {
	go work()
	go work()
	time.Sleep(time.Hour)
}
