// GracefulStop lets the calls finish that the server has begun.
package main

import (
	"context"
	"fmt"
	"math/rand"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	pb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

type api struct{ pb.HealthServer }

func (api) Check(_ context.Context, r *pb.HealthCheckRequest) (*pb.HealthCheckResponse, error) {
	os.Mkdir(r.Service, 0o755) // marks the call as begun
	time.Sleep(time.Duration(rand.Intn(50000)) * time.Microsecond)
	return &pb.HealthCheckResponse{}, nil
}

func serve() {
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	l, err := net.Listen("tcp", "127.0.0.1:8000")
	must(err)
	s := grpc.NewServer()
	pb.RegisterHealthServer(s, api{})
	go s.Serve(l)
	<-term
	s.GracefulStop()
	fmt.Println("stopped gracefully")
}

func main() {
	if len(os.Args) > 1 {
		serve()
		return
	}
	conn, err := grpc.Dial("127.0.0.1:8000", grpc.WithInsecure(), grpc.WithBlock())
	must(err)
	simrun("setup-complete")
	var wg sync.WaitGroup
	for u := 0; u < 3; u++ {
		wg.Add(1)
		go func(u int) {
			defer wg.Done()
			for i := 0; i < 15; i++ {
				id := fmt.Sprintf("call-%d-%d", u, i)
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				_, err := pb.NewHealthClient(conn).Check(ctx, &pb.HealthCheckRequest{Service: id}, grpc.WaitForReady(true))
				cancel()
				if _, e := os.Stat(id); e == nil && status.Code(err) == codes.Unavailable {
					fmt.Println(id, err)
					fail("a call that the server had begun was dropped")
				}
				time.Sleep(time.Duration(rand.Intn(100)) * time.Millisecond)
			}
		}(u)
	}
	wg.Wait()
}
