# Each service prints lines of FACT=VALUE, and "end=" last. inside.sh compares them between Docker and simrun.
x-probe: &probe
  image: 127.0.0.1:5000/shell
  network_mode: host

services:
  root:
    <<: *probe
    command: /probes/identity.sh
    hostname: box
    cap_add: [IPC_LOCK]
    environment: {FROM_FILE: "two words"}
  user:
    <<: *probe
    command: /probes/identity.sh
    hostname: box
    user: app
    group_add: ["44"]
    working_dir: /tmp
  files:
    <<: *probe
    command: /probes/files.sh
    user: app
    tmpfs: [/scratch, "/private:mode=700,uid=1000", /seeded]
    volumes: ["data:/data", "./accepted.tsv:/mounted:ro"]
  pid1:
    <<: *probe
    command: /probes/signals.sh
  stop-handler:
    <<: *probe
    command: /probes/server.sh
  stop-shell:
    <<: *probe
    command: [sh, -c, "/probes/server.sh; true"]
  stop-init:
    <<: *probe
    command: /probes/server.sh
    init: true
  stop-init-shell:
    <<: *probe
    command: [sh, -c, "/probes/server.sh; true"]
    init: true
  stop-signal:
    <<: *probe
    command: /probes/server.sh
    stop_signal: SIGINT
  musl:
    <<: *probe
    image: 127.0.0.1:5000/musl
    hostname: box

volumes:
  data:
