// A broker whose retention never runs in a short test.
package main

import (
	"fmt"
	"os"
	"time"
)

func printHeader(name string) {
	file, err := os.Open(name)
	if err != nil {
		return
	}
	header := make([]byte, 8)
	n, _ := file.Read(header)
	fmt.Println(header[:n])
}

func applyRetention() {
	_ = os.Remove("0.log")
}

func main() {
	time.Sleep(time.Minute)
	printHeader("0.log")
	applyRetention()
}
