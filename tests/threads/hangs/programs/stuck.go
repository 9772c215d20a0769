// Blocks in the way that its argument names. A listening socket keeps Go from noticing that itself.
package main

import (
	"net"
	"os"
	"os/signal"
	"sync"
	"time"
)

var routes, peers sync.Mutex

func addRoute() {
	routes.Lock()
	time.Sleep(time.Millisecond)
	peers.Lock()
}

func dropPeer() {
	peers.Lock()
	time.Sleep(time.Millisecond)
	routes.Lock()
}

func awaitJob(jobs chan int) {
	<-jobs
}

func listen() net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:7000")
	if err != nil {
		panic(err)
	}
	return l
}

func main() {
	l := listen()
	jobs := make(chan int)
	for i := 0; i < 50; i++ {
		go awaitJob(jobs)
	}
	switch os.Args[1] {
	case "locks":
		go addRoute()
		go dropPeer()
		l.Accept()
	case "asleep":
		l.Close()
		go addRoute()
		go dropPeer()
		<-jobs
	case "idle":
		l.Accept()
	case "udp", "udp-reply", "udp-client":
		l.Close()
		server, _ := net.ListenPacket("udp", "127.0.0.1:7000")
		peer := &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 7000}
		if os.Args[1] == "udp-reply" {
			peer.Port++
		}
		if os.Args[1] == "udp-client" {
			c, _ := net.DialUDP("udp", nil, peer)
			c.Read(make([]byte, 1))
		}
		server.WriteTo([]byte{1}, peer)
		server.ReadFrom(make([]byte, 1))
		server.ReadFrom(make([]byte, 1))
	case "checked", "test":
		c, _ := net.Dial("tcp", "127.0.0.1:7000")
		c.Close()
		l.Accept()
		if os.Args[1] == "test" {
			go l.Accept()
			<-jobs
		}
		l.Accept()
	case "send":
		go l.Accept()
		make(chan int) <- 1
	case "semaphore":
		for slots := make(chan int, 4); ; {
			slots <- 1
			go func() {
				l.Accept()
				<-slots
			}()
		}
	case "turns":
		for i := 0; i < 3; i++ {
			go func() {
				routes.Lock()
				awaitJob(jobs)
				routes.Unlock()
			}()
		}
		l.Accept()
	case "undrained":
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		var senders sync.WaitGroup
		results := make(chan int)
		senders.Add(1)
		go func() {
			results <- 1
			senders.Done()
		}()
		senders.Wait()
		<-results
	case "daemon":
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, os.Interrupt)
		go func() { make(chan int) <- 1 }()
		<-stop
	case "generator":
		go func() { make(chan int) <- 1 }()
		c, _ := l.Accept()
		l.Accept()
		c.Close()
	case "lone-hub":
		close(jobs)
		fallthrough
	case "hub":
		for events := make(chan net.Conn); ; {
			c, _ := l.Accept()
			go func() { events <- c }()
		}
	case "finished":
		<-make(chan int)
	case "barrier":
		joined := make(chan int)
		go func() {
			l.Accept()
			close(joined)
		}()
		routes.Lock()
		go addRoute()
		<-joined
		routes.Unlock()
	case "timer":
		time.Sleep(10 * time.Minute)
	case "reply":
		c, _ := net.Dial("tcp", "127.0.0.1:7000")
		c.Read(make([]byte, 1))
	}
	l.Close()
}
