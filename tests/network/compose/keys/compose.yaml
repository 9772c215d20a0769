# Uses every key that simrun translates. simrun.json is its translation.
name: keys

x-simrun:
  faults: none
  services:
    db: {faults: {crash: false}}
    check: {role: workload, stagger: 1s}

services:
  web:
    image: plain
    platform: linux/amd64
    entrypoint: [sh, -c]
    command: ['echo "$$PRICE $$FROM_FILE [$$UNSET] $$PWD $$(id -u) $$(cat /etc/hostname /run/secrets/key)" >/out/web; exec sleep infinity']
    environment: {PRICE: 5$$, UNSET: null}
    env_file: settings.env
    working_dir: /work
    user: "0:0"
    hostname: www
    container_name: front
    ports: ["8080:80", "81", "53:53/udp"]
    expose: [82]
    links: ["db:store"]
    extra_hosts: ["fixed=10.1.0.2"]
    networks: [back, front]
    volumes:
      - output:/out
      - ./settings.env:/etc/settings:ro
      - ./missing:/missing
      - /anonymous
      - {type: tmpfs, target: /dev/shm}
    tmpfs: /scratch:size=1m
    secrets: [key]
    configs: [{source: settings, target: /etc/again}]
    depends_on:
      db: {condition: service_healthy}
      worker: {condition: service_started}
    restart: on-failure:3
    stop_signal: SIGINT
    stop_grace_period: 1m30s
    cap_add: [NET_ADMIN]
    init: true
  db:
    image: checked:1
    init: true
    healthcheck: {timeout: 2s}
    networks:
      back: {ipv4_address: 10.1.0.2, aliases: [database]}
  worker:
    build: .
    ports: ["9000-9001:90"]
    healthcheck: {test: 'test -n "$$HOME"', interval: 1s, retries: 2}
    networks: [front]
    deploy:
      replicas: 2
      resources: {limits: {memory: 1g}}
      restart_policy: {condition: any, delay: 2s}
  unchecked:
    image: checked:1
    healthcheck: {disable: true}
  check:
    image: plain
    entrypoint: []
    command: cat /out/web
    volumes: ["output:/out:ro"]
    depends_on: [web]
  unused:
    image: absent
    profiles: [debug]

networks:
  back:
    ipam: {config: [{subnet: 10.1.0.0/24}]}
  front:

volumes:
  output:

secrets:
  key: {file: ./secret.txt}

configs:
  settings: {file: ./settings.env}
