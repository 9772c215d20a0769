// This program writes to a log once. Its argument says how it panics if that fails.
package main

import (
	"fmt"
	"log"
	"os"
	"time"
)

func main() {
	file, _ := os.Create("log")
	time.Sleep(100 * time.Millisecond)
	_, err := file.WriteString("x")
	if err == nil {
		time.Sleep(time.Hour)
	}
	switch os.Args[1] {
	case "message":
		panic(err)
	case "cause":
		panic(fmt.Errorf("cannot append:\n%w", err))
	case "logged":
		log.Printf(`{"msg":"cannot append","error":"%v"}`, err)
		panic("cannot append")
	case "after-log":
		log.Print(err)
	case "handling":
		defer func() {
			_ = recover()
			go panic("the index is ahead of the log")
			time.Sleep(time.Hour)
		}()
		panic(err)
	case "other-error":
		_, err = os.Open("index")
		panic(err)
	}
	panic("the index is ahead of the log")
}
