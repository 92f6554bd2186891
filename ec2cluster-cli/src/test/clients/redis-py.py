"""Keeps writing with redis-py. Client describes the markers and the output."""
import threading
import time

# BEGIN DEFAULTS
import os
import redis

client = redis.Redis("primary.maindb.example.com", 6379, username="app", password=os.environ["REDIS_PASSWORD"])
# END DEFAULTS


def work():
    while True:
        try:
            client.incr("redis-py")
            os.write(1, b"ok\n")
        except Exception as failure:
            os.write(1, f"failed {failure!r}\n".encode())
        time.sleep(0.2)


threading.Thread(target=work).start()
work()
