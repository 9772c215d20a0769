// A static test with one bug: its node acknowledges a file before the directory is synced.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

func store() {
	// A restarted node must not repair the loss. It gives a fault no second chance either, which keeps runs short.
	if start, _ := time.Parse(time.RFC3339Nano, os.Args[1]); time.Since(start) >= 100*time.Millisecond {
		return
	}
	for i := 0; i < 2; i++ {
		name := fmt.Sprint("file-", i)
		time.Sleep(100 * time.Millisecond)
		f, err := os.Create(name + ".new")
		if err != nil || f.Sync() != nil || os.Rename(f.Name(), name) != nil {
			return
		}
		fmt.Println(name)
	}
	time.Sleep(100 * time.Millisecond)
}

func main() {
	if len(os.Args) > 1 {
		store()
		return
	}
	// Both are mounts in a container.
	for _, path := range []string{".", "/etc/hosts"} {
		if _, err := os.Stat(path); err != nil {
			panic(err)
		}
	}
	node := exec.Command(os.Args[0], time.Now().Format(time.RFC3339Nano))
	node.Env = append(os.Environ(), "SIMRUN_NODE=store")
	acknowledged, _ := node.Output() // a fault may kill the node
	for _, name := range strings.Fields(string(acknowledged)) {
		if _, err := os.Stat(name); err != nil {
			fmt.Println("an acknowledged file is lost")
			os.Exit(1)
		}
	}
}
