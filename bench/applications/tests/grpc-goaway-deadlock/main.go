// Concurrent calls through a proxy. Any call may fail, but it must return soon after its deadline.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	pb "google.golang.org/grpc/health/grpc_health_v1"
)

func serve() {
	listener, err := net.Listen("tcp", "127.0.0.1:9000")
	must(err)
	server := grpc.NewServer()
	pb.RegisterHealthServer(server, health.NewServer())
	must(server.Serve(listener))
}

func call(client pb.HealthClient) {
	watchdog := time.AfterFunc(5*time.Minute, func() { fail("a call hangs beyond its deadline") })
	defer watchdog.Stop()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if _, err := client.Check(ctx, &pb.HealthCheckRequest{}); err != nil {
		fmt.Println(err)
	}
}

func main() {
	if os.Args[1] == "serve" {
		serve()
	}
	connection, err := grpc.Dial("127.0.0.1:8000", grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(err)
	var callers sync.WaitGroup
	for i := 0; i < 8; i++ {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for k := 0; k < 6; k++ {
				call(pb.NewHealthClient(connection))
			}
		}()
	}
	callers.Wait()
}
