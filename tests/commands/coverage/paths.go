// A guest for run.sh, with the kinds of statement that a server has.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"sort"
	"strconv"
	"sync"
)

func twice(n int) int {
	return 2 * n
}

func inlinedButNeverRun(n int) int {
	return n*n + len(os.Args)
}

func parse(word string) (int, error) {
	n, err := strconv.Atoi(word)
	if err != nil {
		fmt.Println("not a number:", word)
		return 0, err
	}
	if n > 100 {
		fmt.Println("far too large:", inlinedButNeverRun(n))
		return 0, errors.New("too large")
	}
	switch {
	case n < 0:
		fmt.Println("negative")
	case n == 0:
		fmt.Println("zero")
	default:
		n = twice(n)
	}
	return n, nil
}

func run(words []string) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	var numbers []int
	for _, word := range words {
		wg.Add(1)
		go func(word string) {
			defer wg.Done()
			n, err := parse(word)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			numbers = append(numbers, n)
		}(word)
	}
	wg.Wait()
	sort.Slice(numbers, func(i, j int) bool {
		return numbers[i] < numbers[j]
	})
	if len(numbers) == 0 {
		panic("no numbers")
	}
	fmt.Println(numbers)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The compiler gives the dead code after log.Fatal() the next line.
func syncDirectory() {
	d, err := os.Open(".")
	must(err)
	must(d.Sync())
	must(d.Close())
}

func main() {
	syncDirectory()
	run([]string{"1", "x", "0", "7"})
}
