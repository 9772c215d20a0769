"""Builds images of examples/compose from the installed Debian packages, into one archive as `docker save` writes it.

Usage: example_images.py ARCHIVE SET...    A set is etcd, postgres, uploads, plain, small or version-N.
"""

import glob
import os
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../images"))
sys.dont_write_bytecode = True

from formats import directory, docker_save_all, entry, tar  # noqa: E402
from host_packages import MERGED_USR, installed, package_files, programs, with_libraries  # noqa: E402

PASSWD = b"root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\napp:x:1000:1000::/:/bin/sh\n"
TOOLS = {
    "dash": ["sh", "dash"],
    "coreutils": ["cat", "chmod", "chown", "id", "ls", "sleep", "sync"],
    "util-linux": ["setpriv"],
}
BASE = tar(
    *MERGED_USR,
    *with_libraries(programs(TOOLS)),
    entry("etc/passwd", PASSWD),
    entry("etc/group", b"root:x:0:\npostgres:x:999:\napp:x:1000:\n"),
    directory("tmp", 0o1777),
)


def script(name, path):
    with open(os.path.join(HERE, "../../../examples/compose", path), "rb") as source:
        return entry("usr/local/bin/" + name, source.read(), mode=0o755)


def etcd():
    layer = tar(*with_libraries(programs({"etcd-server": ["etcd"], "etcd-client": ["etcdctl"]})))
    return {"example/etcd:latest": ([BASE, layer], {"Cmd": ["etcd"]})}


def postgres():
    home = max(glob.glob("/usr/lib/postgresql/*/bin/postgres")).removesuffix("/bin/postgres")
    version = os.path.basename(home)
    paths = [f"{home}/bin/{name}" for name in ("postgres", "initdb", "psql", "pg_isready", "pg_basebackup")]
    paths += [f"{home}/lib/{name}.so" for name in ("plpgsql", "dict_snowball", "libpqwalreceiver")]
    shared = package_files("postgresql-" + version, f"/usr/share/postgresql/{version}/(?!man|extension/(?!plpgsql)).*")
    layer = tar(
        *with_libraries(paths),
        *[file for path in shared for file in installed(path).values()],
        directory("var/run/postgresql", 0o3777, 999),
        script("entrypoint", "postgres/entrypoint.sh"),
    )
    config = {
        "Env": [f"PATH=/usr/local/bin:/usr/bin:{home}/bin", "PGDATA=/var/lib/postgresql/data"],
        "Entrypoint": ["entrypoint"],
        "Cmd": ["postgres"],
        "StopSignal": "SIGINT",
    }
    return {"example/postgres:latest": ([BASE, layer], config)}


def uploads():
    packages = {"redis-server": ["redis-server"], "redis-tools": ["redis-cli", "redis-check-aof"]}
    redis = tar(*with_libraries(programs(packages)), script("repair", "uploads/repair.sh"))
    app = tar(script("app", "uploads/app.sh"))
    return {
        "example/redis:latest": ([BASE, redis], {"Entrypoint": ["repair"], "Cmd": ["redis-server"]}),
        "example/uploads:latest": ([BASE, redis, app], {"Cmd": ["app", "wait"], "User": "app"}),
    }


def plain():
    return {"plain:latest": ([BASE], {"Cmd": ["sleep", "infinity"]})}


def version(number):
    """An image whose program prints the number and fails."""
    layer = tar(entry("server", f"echo version {number}; exit 1\n".encode()))
    return {"app:latest": ([BASE, layer], {"Cmd": ["sh", "/server"]})}


def small():
    """Images for the tests of the translation. Two have parts of one test template."""

    def command(name, text):
        return entry("opt/antithesis/test/v1/main/" + name, f"#!/bin/sh\n{text}\n".encode(), mode=0o755)

    report = """echo '{"antithesis_setup": {"status": "complete"}}' >>$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"""
    client = tar(command("singleton_driver_a", "sleep 2; echo driver on $HOSTNAME"), command("helper_a", "exit 1"))
    server = tar(command("finally_a", "echo finally on $HOSTNAME $(cat /prepared)"))
    idle = ["sleep", "infinity"]
    check = {"Test": ["CMD-SHELL", "test -e /ready"], "Interval": 10**9, "Retries": 10}
    return {
        **plain(),
        "keys-worker:latest": ([BASE], {"Cmd": idle}),
        "checked:1": (
            [BASE],
            {"Cmd": ["sh", "-c", "sleep 3; echo >/ready; exec sleep infinity"], "Healthcheck": check},
        ),
        "client:latest": ([BASE, client], {"Cmd": ["sh", "-c", f"sleep 1; {report}; exec sleep infinity"]}),
        "server:latest": ([BASE, server], {"Cmd": ["sh", "-c", "echo once >>/prepared; exec sleep infinity"]}),
    }


SETS = {"etcd": etcd, "postgres": postgres, "uploads": uploads, "plain": plain, "small": small}
SETS.update({"version-1": lambda: version(1), "version-22": lambda: version(22)})
docker_save_all(sys.argv[1], {tag: image for name in sys.argv[2:] for tag, image in SETS[name]().items()})
