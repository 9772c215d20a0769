// These versions are for go vet with Go 1.19. install.bash names the version that is tested.
module systems/rabbitmq

go 1.19

replace simrun => ../../../sdk/go

require (
	github.com/rabbitmq/amqp091-go v1.9.0
	simrun v0.0.0
)
