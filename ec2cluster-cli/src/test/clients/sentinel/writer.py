"""Keeps writing with redis-py. SentinelApplications describes the environment."""
import os
import time

import redis

login = {"password": os.environ["PASSWORD"]}
sentinel = redis.Sentinel([(name, 26379) for name in os.environ["NAMES"].split()], sentinel_kwargs=login, **login)
master = sentinel.master_for("mymaster")
while True:
    try:
        master.set("redis-py", "wrote")
        master.set("replicas", " ".join(host for host, _ in sentinel.discover_slaves("mymaster")))
    except redis.RedisError as failure:
        print(time.strftime("%X"), type(failure).__name__, flush=True)
    time.sleep(0.5)
