// A static program that walks its directory with goroutines.
package main

import (
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"sync"
)

func main() {
	var wg sync.WaitGroup
	err := filepath.Walk("data", func(path string, info fs.FileInfo, err error) error {
		wg.Add(1)
		go func() {
			defer wg.Done()
			content, _ := os.ReadFile(path)
			fmt.Println(path, info.ModTime(), len(content))
		}()
		return err
	})
	wg.Wait()
	fmt.Println(err)
	fmt.Println(user.Current())
	os.Exit(1)
}
