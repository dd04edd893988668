"""A small application in three parts: `app.py migrate`, `app.py worker` and `app.py web`."""
import json
import os
import signal
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

SCHEMA = 1


def connect(host):
    password = os.environ["REDIS_PASSWORD"]
    return redis.Redis(host, password=password, decode_responses=True, socket_timeout=2, retry=None)


primary = connect(os.environ["REDIS_PRIMARY"])
any_replica = connect(os.environ["REDIS_READ"])


def read_stats():
    # A connection breaks when its Redis pod stops, and a replica refuses reads while it loads the primary's data.
    for _ in range(4):
        try:
            return any_replica.hgetall("stats")
        except redis.RedisError:
            time.sleep(0.2)
    return any_replica.hgetall("stats")


def migrate():
    # Runs before every web pod, also during a drain of the primary's node. It writes only if the schema is outdated.
    if int(read_stats().get("schema", 0)) < SCHEMA:
        primary.hset("stats", "schema", SCHEMA)


def worker():
    while True:
        try:
            primary.hincrby("stats", "jobs")
        except redis.RedisError as error:
            print("waiting for the primary:", error, flush=True)
        time.sleep(1)


class Page(BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps({} if self.path == "/up" else read_stats()).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    daemon_threads = False  # Requests in flight finish after SIGTERM.
    request_queue_size = 128


def web():
    Server(("", 8080), Page).serve_forever()


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
{"migrate": migrate, "worker": worker, "web": web}[sys.argv[1]]()
