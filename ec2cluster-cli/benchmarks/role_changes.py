"""What the benchmarks of changes of the primary share: two nodes of ec2cluster, and clients that write.

Each engine's own part is the configuration of its server, a session of a client, and what it is
compared with.
"""

import contextlib
import http.server
import json
import os
import re
import socket
import statistics
import subprocess
import sys
import threading
import time
import urllib.parse
import urllib.request

from standins import LAUNCHER, ZONE

PATIENCE = 60
LOOK = 0.02  # between two attempts, and what every time is exact to: more of them take the machine from what is measured
NAME = "primary.bench.example.com."


def fail(message):
    sys.exit(f"role-change: {message}")


def until(what, condition):
    """Polls; for what no event tells of."""
    end = time.perf_counter() + PATIENCE
    while not (found := condition()):
        if time.perf_counter() > end:
            fail(f"waited {PATIENCE} s for {what}, in vain")
        time.sleep(LOOK)
    return found


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class Writer:
    """Writes without a break to the addresses it is told, and remembers what was acknowledged, and when.

    addresses: a function that tells them; session: connects to one, and has write(number) and close()
    """

    def __init__(self, addresses, session):
        self.addresses = addresses
        self.session = session
        self.next = 0
        self.acknowledged = []
        self.numbers = set()
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.work)
        self.thread.start()

    def work(self):
        while not self.ended.is_set():
            with contextlib.suppress(Exception):  # whoever tells addresses may be away for a moment
                for address in self.addresses():
                    self.write_to(address)
            self.ended.wait(LOOK)

    def write_to(self, address):
        try:
            with contextlib.closing(self.session(address)) as session:
                while not self.ended.is_set():
                    self.next += 1
                    session.write(self.next)
                    self.acknowledged.append(time.perf_counter())
                    self.numbers.add(self.next)
                    self.ended.wait(0.005)
        except Exception:  # whatever the driver says: the server is down, a replica, or going down
            pass

    def await_write(self):
        now = time.perf_counter()
        until("an acknowledged write", lambda: self.acknowledged and self.acknowledged[-1] > now)

    def longest_break(self):
        times = self.acknowledged
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def end(self):
        self.ended.set()
        self.thread.join()


class StandIn(http.server.ThreadingHTTPServer):
    """A service of AWS, on a thread of this process."""

    def __init__(self, answers):
        super().__init__(("127.0.0.1", 0), answers)
        self.daemon_threads = True
        self.endpoint = f"http://127.0.0.1:{self.server_address[1]}"
        self.thread = threading.Thread(target=self.serve_forever)
        self.thread.start()

    def stop(self):
        self.shutdown()
        self.server_close()
        self.thread.join()


class Answers(http.server.BaseHTTPRequestHandler):
    def answer(self, status, kind, body):
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


class DynamoDb(StandIn):
    """Reads items and replaces them if they are unchanged, as the heartbeat lease needs it."""

    def __init__(self):
        self.items = {}
        self.lock = threading.Lock()
        super().__init__(DynamoDbAnswers)


class DynamoDbAnswers(Answers):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with self.server.lock:
            status, answer = self.put(request) if "Item" in request else self.get(request)
        self.answer(status, "application/x-amz-json-1.0", json.dumps(answer).encode())

    def get(self, request):
        return 200, {"Item": self.server.items.get(request["Key"]["key"]["S"], {})}

    def put(self, request):
        key = request["Item"]["key"]["S"]
        if self.server.items.get(key, {}).get("nonce") != request.get("ExpressionAttributeValues", {}).get(":nonce"):
            return 400, {"__type": "ConditionalCheckFailedException"}
        self.server.items[key] = request["Item"]
        return 200, {}


class Ec2(StandIn):
    """Tells the states of instances, and nothing else."""

    def __init__(self):
        self.states = {}
        super().__init__(Ec2Answers)


class Ec2Answers(Answers):
    def do_POST(self):
        length = int(self.headers["Content-Length"])
        fields = dict(urllib.parse.parse_qsl(self.rfile.read(length).decode()))
        if fields.get("Action") != "DescribeInstances":
            self.send_error(400, f"not answered here: {fields.get('Action')}")
            return
        asked = [value for value in fields.values() if value in self.server.states]
        items = "".join(
            f"<item><instanceId>{i}</instanceId><instanceState><name>{self.server.states[i]}</name>"
            "</instanceState></item>"
            for i in asked
        )
        body = (
            '<DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><reservationSet>'
            f"<item><instancesSet>{items}</instancesSet></item></reservationSet></DescribeInstancesResponse>"
        ).encode()
        self.answer(200, "text/xml", body)


class Cluster:
    """Two nodes of ec2cluster; the first is the primary. An engine adds settings() and session()."""

    ADDRESSES = ("127.0.0.11", "127.0.0.12")
    ENGINE = ""

    def __init__(self, folder, route53, ec2, java):
        self.folder = folder
        self.route53 = route53
        self.ec2 = ec2
        self.port = free_port()
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": folder,
            "JAVA_HOME": java,
            "AWS_ENDPOINT_URL_ROUTE_53": route53.endpoint,
            "AWS_ENDPOINT_URL_EC2": ec2.endpoint,
            "AWS_ACCESS_KEY_ID": "stand-in",
            "AWS_SECRET_ACCESS_KEY": "stand-in",
            "AWS_REGION": "eu-west-1",
        }

    def settings(self, number):
        """The engine's section of the configuration, indented by two."""
        raise NotImplementedError

    def session(self, address):
        """A client's connection, as a writer needs it."""
        raise NotImplementedError

    def make(self):
        """Configures the nodes, and lets them become a cluster."""
        self.write("remote.sh", 'host=$1; shift\nNODE=${host##*.}; export NODE\nexec sh -c "$*"\n')
        program = self.write(
            "ec2cluster",
            f'#!/bin/sh\nexec "{LAUNCHER}" --config "{self.folder}/config-$NODE.yaml" '
            f'--metadata "{self.folder}/metadata-$NODE.json" "$@"\n',
        )
        os.chmod(program, 0o755)
        for address in self.ADDRESSES:
            self.describe(address)
            self.call(address, "init")

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def describe(self, address, more=""):
        number = address.rsplit(".", 1)[1]
        self.ec2.states[self.instance(address)] = "running"
        metadata = {
            "instance-id": self.instance(address),
            "local-ipv4": address,
            "account-id": "123456789012",
            "placement/region": "eu-west-1",
        }
        self.write(f"metadata-{number}.json", json.dumps(metadata))
        self.write(
            f"config-{number}.yaml",
            f"""\
cluster: bench
engine: {self.ENGINE}
remote: [sh, {self.folder}/remote.sh]
remote-program: [{self.folder}/ec2cluster]
state-dir: {self.folder}/state-{number}
dns:
  zone-id: {ZONE}
  primary-name: "primary.{{{{cluster}}}}.example.com"
  replica-name: "replica.{{{{cluster}}}}.example.com"
  replica-ttl: 1s
{more}{self.ENGINE}:
{self.settings(number)}""",
        )

    @staticmethod
    def instance(address):
        return "i-" + address.rsplit(".", 1)[1].rjust(17, "0")

    def data(self, address):
        return os.path.join(self.folder, "data-" + address.rsplit(".", 1)[1])

    def start(self, address, *command, output=subprocess.PIPE):
        number = address.rsplit(".", 1)[1]
        environment = {**self.environment, "NODE": number}
        return subprocess.Popen(
            [os.path.join(self.folder, "ec2cluster"), *command],
            env=environment,
            stdout=output,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def call(self, address, *command):
        self.end(self.start(address, *command), command)

    @staticmethod
    def end(process, command):
        output, _ = process.communicate()
        if process.returncode != 0:
            fail(f"ec2cluster {' '.join(command)} ended with {process.returncode}:\n{output}")

    def named(self):
        """Where the primary's name points; asked often, so without the work of an SDK."""
        path = f"/2013-04-01/hostedzone/{ZONE}/rrset"
        with urllib.request.urlopen(self.route53.endpoint + path) as answer:
            sets = answer.read().decode().split("<ResourceRecordSet>")
        for found in sets:
            if f"<Name>{NAME}</Name>" in found and re.search("<Type>(A|CNAME)</Type>", found):
                return re.findall("<Value>(.*?)</Value>", found)
        return []

    def primary(self):
        primary = self.named()[0]
        return primary, next(a for a in self.ADDRESSES if a != primary)

    def handover(self):
        """The times without a writable primary by name, by any address; and the whole command."""
        old, new = self.primary()
        by_name = Writer(self.named, self.session)
        by_address = Writer(lambda: self.ADDRESSES, self.session)
        try:
            by_name.await_write()
            by_address.await_write()
            begin = time.perf_counter()
            self.call(old, "handover", "--to", self.instance(new))
            taken = time.perf_counter() - begin
            by_name.await_write()
            by_address.await_write()
        finally:
            by_name.end()
            by_address.end()
        self.written(new, by_name, by_address)
        return {
            "handover, without a writable primary by name": by_name.longest_break(),
            "handover, without a writable server": by_address.longest_break(),
            "handover, the whole command": taken,
        }

    @contextlib.contextmanager
    def agents(self):
        """Turns automatic failover on, and runs an agent on each node."""
        port = free_port()
        with contextlib.ExitStack() as stack:
            table = DynamoDb()
            stack.callback(table.stop)
            self.environment["AWS_ENDPOINT_URL_DYNAMODB"] = table.endpoint
            for address in self.ADDRESSES:
                self.describe(address, f'failover: automatic\nagent: {{listen: "{address}:{port}"}}\n')
                agent = self.start(address, "agent", output=subprocess.DEVNULL)
                stack.callback(agent.wait)
                stack.callback(agent.terminate)
            yield

    def handover_with_agents(self):
        """As handover(), once failover is armed."""
        until("a successor", lambda: self.start(self.ADDRESSES[0], "failover", output=subprocess.DEVNULL).wait() == 0)
        return {what.replace("handover", "handover with agents"): value for what, value in self.handover().items()}

    def written(self, primary, by_name, by_address):
        """What an engine does with what was acknowledged while the primary changed: nothing, unless it says so."""


def measure(rounds, add, *samplings):
    """In each round one sample of each; the first round fills the page cache, and does not count."""
    for number in range(rounds + 1):
        for sampling in samplings:
            for what, value in sampling().items():
                if number > 0:
                    add(what, value)


def print_table(samples, rounds):
    print(f"{rounds} rounds\n\n| | median, s | greatest, s |\n|---|---|---|")
    for what, values in samples.items():
        print(f"| {what} | {statistics.median(values):.2f} | {max(values):.2f} |")
