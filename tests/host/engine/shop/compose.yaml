# A worker moves orders from a Redis list to a PostgreSQL table. With ACKNOWLEDGE: early, it can lose one.
name: shop

services:
  db:
    image: example/db
    command: postgres -c shared_buffers=4MB -c max_connections=10
    healthcheck: {test: pg_isready -h db -U postgres, interval: 1s, retries: 60}
    volumes: ["db:/var/lib/postgresql/data"]
  queue:
    image: example/redis
    entrypoint: redis-server --protected-mode no
    healthcheck: {test: redis-cli ping, interval: 1s}
  worker:
    image: example/worker
    environment:
      ACKNOWLEDGE: early
    restart: always
    depends_on:
      db: {condition: service_healthy}
      queue: {condition: service_healthy}

volumes:
  db:

x-simrun:
  services:
    db: {faults: false}
    queue: {faults: false}
