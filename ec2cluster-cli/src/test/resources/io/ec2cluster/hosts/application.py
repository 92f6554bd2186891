"""application.py ENGINE USER PASSWORD_FILE FIRST_ID PAUSE_MS TARGET...

Writes numbered rows to each target, and prints a line for each that is acknowledged:
target, server, its history, the row's number, and when it was sent and acknowledged.
"""
import itertools, os, re, socket, sys, threading, time

engine, user, password_file, first, pause, *targets = sys.argv[1:]
pause = int(pause) / 1000
password = open(password_file).read().strip()
numbers, output = itertools.count(int(first)), threading.Lock()


def postgres(address):
    import psycopg2
    connection = psycopg2.connect(host=address, user=user, password=password, dbname=user, connect_timeout=2,
                                  tcp_user_timeout=3000, keepalives_idle=1, keepalives_interval=1)
    connection.autocommit = True
    cursor = connection.cursor()

    def write(number):
        cursor.execute("INSERT INTO written (number) VALUES (%s) RETURNING left(pg_walfile_name(pg_current_wal_lsn()), 8)", [number])
        return address, cursor.fetchone()[0]
    return write


def redis(address):
    import redis, redis.backoff, redis.retry
    # redis-py 6 retries by default, and sleeps for seconds meanwhile (Redis.__init__ in its client.py).
    # That would lengthen a measured break, and could hide a second writer.
    tls = {"ssl": True, "ssl_ca_certs": "/root/authority.pem"} if os.path.exists("/root/authority.pem") else {}
    connection = redis.Redis(address, username=user, password=password, socket_timeout=3, socket_connect_timeout=2,
                             retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0), **tls)

    def write(number):
        _, info, client = connection.pipeline().sadd("written", number).info("replication").client_info().execute()
        # The agent of a former primary passes a client on, and the write is then that of another server.
        relayed = client["addr"].startswith(address + ":")
        return client["laddr"].rpartition(":")[0] if relayed else address, info["master_replid"]
    return write


def run(target):
    while True:
        try:
            address = socket.gethostbyname(target)
            write = {"postgres": postgres, "redis": redis}[engine](address)
            while True:
                number, sent = next(numbers), time.monotonic_ns()
                try:
                    server, history = write(number)
                    with output:
                        print(target, server, history, number, sent, time.monotonic_ns(), flush=True)
                except Exception as failure:
                    # A replica may be promoted at any moment, and a name may lead elsewhere by now.
                    if target != address or not re.search("read.only", str(failure)):
                        raise
                time.sleep(pause)
        except BrokenPipeError:
            return
        except Exception as failure:
            write = None
            with output:
                print("#", target, " ".join(str(failure).split()), flush=True)
            time.sleep(5 * pause)


for each in targets:
    threading.Thread(target=run, args=[each]).start()
