// The workload queue, with one quorum queue, publisher confirms and manual acknowledgements.
package main

import (
	"fmt"
	"os"
	"simrun"
	"strconv"

	amqp "github.com/rabbitmq/amqp091-go"
)

const queue = "jobs"

// connect returns a channel in confirm mode, after it has declared the queue.
func connect() (*amqp.Channel, error) {
	connection, err := amqp.Dial("amqp://127.0.0.1:" + os.Getenv("SIMRUN_TARGET"))
	if err != nil {
		return nil, err
	}
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	if err == nil {
		_, err = channel.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	}
	if err != nil {
		connection.Close()
		return nil, err
	}
	return channel, nil
}

// enqueue succeeds if the broker has routed and confirmed the message. The broker returns an unroutable one before it confirms it.
func enqueue(channel *amqp.Channel, returned chan amqp.Return, value int64) error {
	message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: strconv.AppendInt(nil, value, 10)}
	confirmation, err := channel.PublishWithDeferredConfirm("", queue, true, false, message)
	if err != nil {
		return err
	}
	if !confirmation.Wait() || len(returned) > 0 {
		return fmt.Errorf("message %d was returned or not confirmed", value)
	}
	return nil
}

func dequeue(channel *amqp.Channel) (any, error) {
	message, found, err := channel.Get(queue, false)
	if !found {
		return nil, err
	}
	_ = message.Ack(false) // if this fails, the message is delivered again
	return string(message.Body), nil
}

func main() {
	var channel *amqp.Channel
	var returned chan amqp.Return
	simrun.Serve(func(request simrun.Request) (any, error) {
		if channel == nil {
			var err error
			if channel, err = connect(); err != nil {
				return nil, fmt.Errorf("%w: %v", simrun.ErrRefused, err)
			}
			returned = channel.NotifyReturn(make(chan amqp.Return, 1))
		}
		if request.Type == "enqueue" {
			return nil, enqueue(channel, returned, request.Value)
		}
		return dequeue(channel)
	})
}
