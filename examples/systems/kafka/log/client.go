// The workload log, with a topic of one partition for each key. A client polls its own target, so the followers' copies
// are checked too. All clients commit for one group, without being its members.
package main

import (
	"context"
	"fmt"
	"os"
	"simrun"
	"strconv"
	"systems/lib/lists"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

const group, retry = "log", 200 * time.Millisecond

var background = context.Background()

// create asks for the topic, which makes the brokers create it.
func create(client *kgo.Client, topic string) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics, request.AllowAutoTopicCreation = []kmsg.MetadataRequestTopic{{Topic: &topic}}, true
	_, _ = request.RequestWith(background, client) // the next poll tries again
}

func poll(client *kgo.Client, broker *kgo.Broker, topic string, offset int64) (any, error) {
	request, partition := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	partition.FetchOffset, partition.PartitionMaxBytes = offset, 1<<20
	request.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	response, err := request.RequestWith(background, broker)
	if err != nil {
		return nil, err
	}
	fetched := response.Topics[0].Partitions[0]
	switch err := kerr.ErrorForCode(fetched.ErrorCode); err {
	case nil, kerr.OffsetOutOfRange, kerr.OffsetNotAvailable: // a follower may lag
	case kerr.UnknownTopicOrPartition:
		create(client, topic)
		fallthrough
	default:
		return nil, fmt.Errorf("%w: %v", simrun.ErrRefused, err)
	}
	polled := simrun.Polled{FirstOffset: fetched.LogStartOffset}
	for batches := fetched.RecordBatches; len(batches) > 0; {
		var batch kmsg.RecordBatch // has one record, as a client sends one at a time
		var record kmsg.Record
		if batch.ReadFrom(batches) != nil || record.ReadFrom(batch.Records) != nil {
			simrun.Fail("a committed record is corrupt")
		}
		polled.Messages = append(polled.Messages, [2]int64{batch.FirstOffset, lists.Must(strconv.ParseInt(string(record.Value), 10, 64))})
		batches = batches[12+batch.Length:]
	}
	return polled, nil
}

func commit(client *kgo.Client, topic string, offset int64) error {
	request, partition := kmsg.NewPtrOffsetCommitRequest(), kmsg.NewOffsetCommitRequestTopicPartition()
	request.Group, partition.Offset = group, offset
	request.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{partition}}}
	response, err := request.RequestWith(background, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}

func committed(client *kgo.Client, topic string) (any, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group, request.Topics = group, []kmsg.OffsetFetchRequestTopic{{Topic: topic, Partitions: []int32{0}}}
	response, err := request.RequestWith(background, client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, err
	}
	partition := response.Topics[0].Partitions[0]
	if partition.Offset < 0 {
		return nil, kerr.ErrorForCode(partition.ErrorCode)
	}
	return partition.Offset, nil
}

func main() {
	versions := kversion.Stable()
	for key, version := range map[kmsg.Key]int16{kmsg.Fetch: 12, kmsg.OffsetCommit: 8, kmsg.OffsetFetch: 7} {
		versions.SetMaxKeyVersion(key.Int16(), version) // these name topics, and one group
	}
	// The defaults are acks=all and an idempotent producer. One that continued after a loss would send a record again as a new one.
	client := lists.Must(kgo.NewClient(kgo.SeedBrokers("127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"), kgo.MaxVersions(versions),
		kgo.StopProducerOnDataLossDetected(), kgo.AllowAutoTopicCreation(), kgo.ProducerLinger(0), kgo.MetadataMinAge(retry),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.RequestRetries(0),
		kgo.RetryBackoffFn(func(int) time.Duration { return retry })))
	target := client.SeedBrokers()[lists.Must(strconv.Atoi(os.Getenv("SIMRUN_TARGET")))-7001]
	simrun.Serve(func(request simrun.Request) (any, error) {
		topic := fmt.Sprint("log", request.Key)
		switch request.Type {
		case "send":
			record := &kgo.Record{Topic: topic, Value: strconv.AppendInt(nil, request.Msg, 10)}
			err := client.ProduceSync(background, record).FirstErr()
			return record.Offset, err
		case "poll":
			return poll(client, target, topic, request.Offset)
		case "commit_offsets":
			return nil, commit(client, topic, request.Offset)
		default:
			return committed(client, topic)
		}
	})
}
