"""Builds app.tar, with a user, a health check, a stop signal and files in /data, and plain.tar, which has none."""

from formats import directory, docker_save, entry, tar
from redis_image import base_layer

PROGRAMS = {
    "dash": ["sh", "dash"],
    "coreutils": ["cat", "chown", "id", "ls", "mkdir", "mv", "rm", "sleep", "stat", "sync", "uname"],
}
CONFIG = {
    "Env": ["FLAVOUR=image"],
    "WorkingDir": "/data",
    "User": "redis",
    "StopSignal": "SIGUSR1",
    "Healthcheck": {"Test": ["CMD-SHELL", "test -e /tmp/ready"], "Interval": 10**9, "Retries": 5},
}

base = base_layer(PROGRAMS)
files = tar(directory("data", 0o755, 999), entry("data/seed", b"of the image\n", owner=999))
docker_save("app.tar", [base, files], CONFIG, "app:1")
docker_save("plain.tar", [base], {}, "plain:1")
