"""Keeps writing with psycopg. Client describes the markers and the output."""
import os
import threading
import time

# BEGIN DEFAULTS
import psycopg_pool

pool = psycopg_pool.ConnectionPool("postgresql://app@primary.maindb.example.com:5432/app", open=True)
# END DEFAULTS


def work():
    while True:
        try:
            with pool.connection() as connection:
                connection.execute("INSERT INTO written VALUES (%s)", ["psycopg"])
            os.write(1, b"ok\n")
        except Exception as failure:
            os.write(1, f"failed {failure!r}\n".encode())
        time.sleep(0.2)


threading.Thread(target=work).start()
work()
