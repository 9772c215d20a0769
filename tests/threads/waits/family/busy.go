// busy LOOP ENDING SIGNALS MILLISECONDS: the Go member of the family (run.sh describes the arguments).
package main

import (
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	done              atomic.Bool
	mutex             sync.Mutex
	rounds, odd, even uint64
	deadline          int64
	garbage           []byte
	start             = time.Now()
	now               = func() int64 { return int64(time.Since(start)) }
)

func cpuTime() int64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func goesOn() bool {
	if deadline != 0 {
		return now() < deadline
	}
	return !done.Load()
}

func runLoop(loop string) {
	queue := make(chan int, 8)
	x := uint32(1)
	switch loop {
	case "spin":
		for goesOn() {
		}
	case "count":
		for goesOn() {
			rounds++
		}
	case "lock":
		for goesOn() {
			mutex.Lock()
			rounds++
			mutex.Unlock()
		}
	case "yield":
		for goesOn() {
			runtime.Gosched()
		}
	case "requeue":
		for queue <- 1; goesOn(); {
			queue <- <-queue
		}
	case "paths":
		for goesOn() {
			if x = x*1103515245 + 12345; x>>16&1 != 0 {
				odd++
			} else {
				for i := x >> 20 & 3; i != 0; i-- {
					even++
				}
			}
		}
	case "allocate":
		for goesOn() {
			garbage = make([]byte, 64)
		}
	case "poll":
		for goesOn() {
			syscall.Access("/absent", 0)
		}
	case "wall", "monotonic", "cpu":
		for goesOn() {
			now()
		}
	default:
		os.Exit(2)
	}
}

func main() {
	loop, ending := os.Args[1], os.Args[2]
	milliseconds, _ := strconv.Atoi(os.Args[4])
	wait := time.Duration(milliseconds) * time.Millisecond
	if loop == "wall" {
		now = func() int64 { return time.Now().UnixNano() }
	} else if loop == "cpu" {
		now = cpuTime
	}
	if os.Args[3] == "signals" {
		seen := make(chan os.Signal, 1)
		signal.Notify(seen, syscall.SIGUSR1)
		go func() {
			for syscall.Kill(os.Getpid(), syscall.SIGUSR1) == nil {
				<-seen
			}
		}()
	}
	switch ending {
	case "thread":
		go func() {
			time.Sleep(wait)
			mutex.Lock()
			done.Store(true)
			mutex.Unlock()
		}()
	case "signal":
		ended := make(chan os.Signal, 1)
		signal.Notify(ended, syscall.SIGUSR2)
		time.AfterFunc(wait, func() { syscall.Kill(os.Getpid(), syscall.SIGUSR2) })
		go func() {
			<-ended
			done.Store(true)
		}()
	default:
		deadline = now() + int64(wait)
	}
	runLoop(loop)
	fmt.Println("ended")
}
