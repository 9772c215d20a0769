"""Runs the function that its argument names. Only `ask` returns."""

import asyncio
import fcntl
import multiprocessing
import os
import queue
import select
import signal
import socket
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

FIRST, SECOND = ("127.0.0.1", 7000), ("127.0.0.1", 7001)


def background(function, *args):
    threading.Thread(target=function, args=args).start()


def forever():
    threading.Event().wait()


def echo(listener):
    while True:
        with listener.accept()[0] as client:
            while data := client.recv(9):
                client.send(data)


def echo_twice(server):
    while True:
        data, client = server.recvfrom(9)
        server.sendto(data, client)
        server.sendto(data, client)


def bound(address, family=socket.AF_INET):
    server = socket.socket(family, socket.SOCK_DGRAM)
    server.bind(address)
    return server


def ask():
    time.sleep(1)
    client = socket.create_connection(FIRST)
    client.send(b"ping")
    print(client.recv(9).decode())
    return client


def tcp():
    echo(socket.create_server(FIRST))


def unix():
    echo(socket.create_server("socket", family=socket.AF_UNIX))


def udp():
    echo_twice(bound(FIRST))


def udp_turns():
    lock, server = threading.Lock(), bound(FIRST)

    def work():
        with lock:
            server.recvfrom(9)

    for _ in range(3):
        background(work)


def udp_any_port():
    echo_twice(bound(("", 0)))


def unix_datagrams():
    echo_twice(bound("socket", socket.AF_UNIX))


def udp_registered():
    time.sleep(1)
    server = bound(SECOND)
    server.sendto(b"hello", FIRST)
    server.recv(9)
    server.recv(9)
    echo_twice(server)


def event_loop(handler=print):
    async def main():
        await (await asyncio.start_server(handler, *FIRST)).serve_forever()

    asyncio.run(main())


def on_thread():
    background(tcp)
    forever()


def simple_queue():
    background(tcp)
    queue.SimpleQueue().get()


def prefork():
    listener = socket.create_server(FIRST)
    for _ in range(2):
        if not os.fork():
            lock_file()
            echo(listener)
    os.wait()


def after_self_check():
    listener = socket.create_server(FIRST)
    socket.create_connection(FIRST).close()
    echo(listener)


def unused_connection():
    listener = socket.create_server("socket", family=socket.AF_UNIX)
    client = socket.socket(socket.AF_UNIX)
    client.connect("socket")
    with listener.accept()[0]:
        listener.accept()


def wrapper():
    server = subprocess.Popen([sys.executable, __file__, "tcp"])
    ask().close()
    server.wait()


def pooled():
    background(echo, socket.create_server(SECOND))
    background(ask().recv, 9)


def never_accepts():
    with socket.create_server(FIRST):
        signal.pause()


def own_client():
    background(tcp)
    ask().close()
    forever()


def full_pipe():
    background(os.write, os.pipe()[1], bytes(1 << 20))
    tcp()


def stuck_command():
    background(tcp)
    subprocess.run([sys.executable, __file__, "forever"], check=True)


def captured_command():
    background(tcp)
    subprocess.check_output([sys.executable, __file__, "forever"])


def half_a_reply():
    background(echo, socket.create_server(SECOND))
    ask().recv(9)


def full_queue():
    lock, jobs = threading.Lock(), queue.Queue(1)

    def publish():
        with lock:
            jobs.put(1)

    for _ in range(3):
        background(publish)
    tcp()


def unfinished_job():
    background(tcp)
    jobs = queue.Queue()
    jobs.put(1)
    jobs.join()


def lock_file():
    fcntl.flock(os.open("lock", os.O_CREAT), fcntl.LOCK_EX)


def file_locks():
    lock_file()
    lock_file()


def file_lock():
    background(tcp)
    file_locks()


def stuck_handler():
    lock = asyncio.Lock()

    async def handle(_reader, _writer):
        async with lock, lock:
            pass

    event_loop(handle)


def silent_handler():
    reply = asyncio.Event()

    async def handle(_reader, _writer):
        await reply.wait()

    event_loop(handle)


def lease():
    lock, ended = asyncio.Lock(), asyncio.Event()

    async def handle(_reader, _writer):
        async with lock:
            await ended.wait()

    event_loop(handle)


def prefetch():
    ids = queue.Queue(1)
    ids.put(1)
    background(ids.put, 2)
    echo(socket.create_server(SECOND))


def in_test():
    unittest.FunctionTestCase(on_thread).run()


def subscriber():
    ask().recv(9)


def standby():
    lock_file()
    tcp()


def late_reply():
    listener = socket.create_server(FIRST)
    time.sleep(3600)
    echo(listener)


def shared_client():
    lock = threading.Lock()

    def request():
        with lock:
            ask()

    background(request)
    request()


def locks_twice():
    background(tcp)
    with (lock := threading.Lock()), lock:
        pass


def locks_in_handler():
    def handle(client):
        with client, (lock := threading.Lock()), lock:
            pass

    listener = socket.create_server(FIRST)
    while True:
        background(handle, listener.accept()[0])


def misses_stop():
    signal.signal(signal.SIGTERM, print)
    tcp()


def unread_child():
    subprocess.Popen(["seq", "100000"], stdout=subprocess.PIPE).wait()


def mutual_read():
    child = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    child.stdout.read()


def unclosed_input():
    subprocess.Popen(["sort"], stdin=subprocess.PIPE).wait()


def flood():
    def copy(listener):
        client = listener.accept()[0]
        while True:
            client.sendall(client.recv(1 << 20))

    background(copy, socket.create_server(FIRST))
    socket.create_connection(FIRST).sendall(bytes(30 << 20))


def polls_fifo():
    os.mkfifo("fifo")
    select.select([os.open("fifo", os.O_RDONLY | os.O_NONBLOCK)], [], [])


def sleeping_test():
    unittest.FunctionTestCase(signal.pause).run()


def supervised():
    background(os.read, 0, 1)
    daemon()


def unused_handlers():
    signal.signal(signal.SIGALRM, print)
    signal.signal(signal.SIGCHLD, print)
    lost_wakeup()


def locks_after_self_check():
    listener = socket.create_server(SECOND)
    with socket.create_connection(SECOND) as client, listener.accept()[0]:
        client.send(b"ping")
        background(forever)
        locks_twice()


def transfers():
    def transfer(source, target):
        with source:
            time.sleep(1)
            target.acquire()

    accounts = threading.Lock(), threading.Lock()
    background(transfer, *accounts)
    background(transfer, *reversed(accounts))
    on_thread()


def nested_future():
    pool = ThreadPoolExecutor(1)
    pool.submit(lambda: pool.submit(int).result()).result()


def lost_wakeup():
    ready = threading.Condition()

    def wait():
        with ready:
            ready.wait()

    with ready:
        ready.notify()
    background(wait)


def no_notify():
    with (ready := threading.Condition()):
        background(int)
        ready.wait()


def signal_jobs():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    jobs = queue.Queue(1)

    def work():
        while signal.sigwait([signal.SIGUSR1]):
            jobs.get()

    background(work)
    while True:
        jobs.put(1)


def passes_pipe():
    time.sleep(1)
    reader, writer = os.pipe()
    with socket.socket(socket.AF_UNIX) as client:
        client.connect("socket")
        socket.send_fds(client, [b"x"], [reader])
    os.write(writer, bytes(1 << 20))


def takes_pipe():
    client = socket.create_server("socket", family=socket.AF_UNIX).accept()[0]
    reader = socket.recv_fds(client, 1, 1)[1][0]
    while os.read(reader, 4096):
        time.sleep(3600)


def unread_socket():
    pair = socket.socketpair()
    pair[0].sendall(bytes(5 << 20))


def alarm():
    signal.alarm(3600)
    lost_wakeup()


def dead_worker():
    background(int)
    forever()


def finished_pool():
    with multiprocessing.Pool(2) as pool:
        pool.map(abs, [1, 2])
        forever()


def short_barrier():
    barrier = threading.Barrier(3)
    background(barrier.wait)
    barrier.wait()


def process_barrier():
    barrier = multiprocessing.Barrier(3)
    os.fork()
    barrier.wait()


def barrier_after_request():
    with ask():
        short_barrier()


def stuck_task():
    asyncio.run(asyncio.Queue().get())


def daemon():
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    background(stop.wait)


globals()[sys.argv[1]]()
