#!/usr/bin/env python3
"""Replaces three replicas of examples/spring-boot one by one under load, three times.

Usage: spring-replicas.py JAR CERTIFICATE_DIRECTORY, as root, with JAVA_HOME at a JDK 25.

The script does what Kubernetes does for examples/spring-boot/kubernetes.yaml. Each replica has a
network namespace and a new address, and all have the same command. The name shop-nodes resolves to
all running replicas, and requests go to those that are ready. Everything runs in namespaces that
end with the script. The logs are written to the current directory.
"""
import collections
import http.server
import itertools
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

REPLICAS, ROUNDS, CLIENTS = 3, 3, 3
NETWORK = "198.18.0."
COLLECTOR = (NETWORK + "254", 4318)
TIMEOUT_SECONDS = 240
PRE_STOP_SECONDS = 1
HOSTS = pathlib.Path("hosts").absolute()
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))

Span = collections.namedtuple("Span", "trace id parent name")


def check(condition, problem):
    if not condition:
        sys.exit("FAILED: " + problem)


def wait_for(condition, what):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        check(time.monotonic() < deadline, f"waited {TIMEOUT_SECONDS} s for {what}")
        time.sleep(0.25)


def ip(arguments):
    subprocess.run(["ip", *arguments.split()], check=True)


class Replica:
    """A JVM in a network namespace of its own, which is connected to the bridge."""

    def __init__(self, number, command):
        self.address = f"{NETWORK}{number}"
        self.log = pathlib.Path(f"replica-{number}.log")
        script = f"""echo && read -r _ && ip link set lo up && ip link set eth0 up &&
            ip address add {self.address}/24 dev eth0 && exec "$@" >{self.log} 2>&1"""
        self.process = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", script, "sh", *command],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.process.stdout.readline()
        ip(f"link add cable{number} type veth peer name eth0 netns {self.process.pid}")
        ip(f"link set cable{number} master bridge0 up")
        self.process.stdin.write(b"\n")
        self.process.stdin.close()

    def get(self, path, headers=None):
        """Returns the status and the body, or 0 and the reason why there is no response."""
        request = urllib.request.Request(f"http://{self.address}:8080{path}", headers=headers or {})
        try:
            with HTTP.open(request, timeout=60) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as response:
            return response.code, response.read().decode()
        except OSError as failure:
            return 0, repr(failure)

    def is_ready(self):
        check(self.process.poll() is None, f"the replica of {self.log} has ended")
        return self.get("/actuator/health/readiness")[0] == 200

    def metric(self, series):
        lines = self.get("/actuator/prometheus")[1].splitlines()
        return sum(float(line.split()[-1]) for line in lines if re.match(series, line))


class Deployment:
    """The running replicas, their seed name, and the list of those that receive requests."""

    def __init__(self, command):
        self.command = command
        self.all, self.running, self.serving = [], [], []

    def publish(self):
        lines = [f"{each.address} shop-nodes" for each in self.running]
        lines.append(f"127.0.0.1 localhost {socket.gethostname()}")
        pathlib.Path("hosts.new").write_text("\n".join(lines) + "\n")
        os.replace("hosts.new", HOSTS)

    def add(self, count):
        # The addresses alternate between low and high, because the lowest one may form a cluster.
        numbers = [100 + n * (-1) ** n for n in range(len(self.all), len(self.all) + count)]
        added = [Replica(number, self.command) for number in numbers]
        self.all += added
        self.running += added
        self.publish()
        for each in added:
            wait_for(each.is_ready, f"the replica of {each.log}")
            self.serving = self.serving + [each]

    def remove(self, replica):
        self.serving = [each for each in self.serving if each is not replica]
        time.sleep(PRE_STOP_SECONDS)
        replica.process.terminate()
        wait_for(lambda: replica.process.poll() is not None, f"the end of {replica.log}")
        self.running.remove(replica)
        self.publish()


class Load:
    """Clients that send requests to the serving replicas in turn, and never repeat one."""

    def __init__(self, deployment):
        self.deployment = deployment
        self.numbers = itertools.count(1)
        self.seconds, self.failures = [], []
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.run, daemon=True) for _ in range(CLIENTS)]
        for each in self.threads:
            each.start()

    def run(self):
        while not self.stopped.wait(0.2):
            number, serving = next(self.numbers), self.deployment.serving
            replica = serving[number % len(serving)]
            ids = [0] if number % 7 == 0 else range(number, number + 6)
            invoices = json.dumps([f"invoice {id}" for id in ids], separators=(",", ":"))
            expected = (404, "there is no invoice 0") if 0 in ids else (200, invoices)
            start = time.monotonic()
            response = replica.get("/invoices?ids=" + ",".join(map(str, ids)))
            self.seconds.append(time.monotonic() - start)
            if response != expected:
                self.failures.append(f"{time.strftime('%T')} {replica.log}: {response}")

    def stop(self):
        self.stopped.set()
        for each in self.threads:
            each.join()


def fields(message):
    """Returns the length-delimited fields of a message of Protocol Buffers, by number."""
    found, position = collections.defaultdict(list), 0

    def varint():
        nonlocal position
        value = 0
        for shift in itertools.count(0, 7):
            byte, position = message[position], position + 1
            value |= (byte & 127) << shift
            if byte < 128:
                return value

    while position < len(message):
        number, wire_type = divmod(varint(), 8)
        if wire_type == 0:
            varint()
        else:
            length = varint() if wire_type == 2 else {1: 8, 5: 4}[wire_type]
            found[number].append(message[position:position + length])
            position += length
    return found


class Collector(http.server.BaseHTTPRequestHandler):
    """Receives spans by OTLP, and keeps each with the address of its replica."""

    spans = []

    def do_POST(self):
        for resource in fields(self.read_body())[1]:
            for scope in fields(resource)[2]:
                for span in map(fields, fields(scope)[2]):
                    ids = [b"".join(span[number]).hex() for number in (1, 2, 4)]
                    self.spans.append((self.client_address[0], Span(*ids, span[5][0].decode())))
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def read_body(self):
        return self.rfile.read(int(self.headers["Content-Length"]))

    def log_message(self, *_):
        pass


def check_cluster(deployment):
    for each in deployment.running:
        wait_for(lambda: each.metric(r'cusinart_workers\{.*state="up"') == REPLICAS,
                 f"{REPLICAS} members in the metrics of {each.log}")
        wait_for(lambda: '"cusinart":{"status":"UP"' in each.get("/actuator/health")[1],
                 f"the health of {each.log}")


def check_trace(replica):
    trace, ids = os.urandom(16).hex(), ",".join(map(str, range(1, 61)))
    response = replica.get("/invoices?ids=" + ids, {"traceparent": f"00-{trace}-{'1' * 16}-01"})
    check(response[0] == 200, f"the traced request got {response}")

    def find(name):
        return [(at, span) for at, span in Collector.spans if (span.trace, span.name) == (trace, name)]

    wait_for(lambda: find("http get /invoices"), "the span of the request")
    wait_for(lambda: len({at for at, _ in find("cusinart task")}) > 1, "spans of several replicas")
    request, tasks = find("http get /invoices")[0][1], find("cusinart task")
    check(all(span.parent == request.id for _, span in tasks), f"{tasks} are not below {request}")
    print(f"the request's span has {len(tasks)} spans of tasks below it")


def check_reports(deployment):
    logs = "".join(each.log.read_text() for each in deployment.all)
    runs = collections.Counter(map(int, re.findall(r"Writing report (\d+)", logs)))
    check(len(runs) >= 2, f"there are too few reports: {runs}")
    print(f"{runs.total()} runs of the schedule in {max(runs) - min(runs) + 1} periods")
    check(runs.total() == len(runs), f"reports were written more than once: {runs}")


def main(jar, certificate):
    ip("link set lo up")
    ip("link add bridge0 address 02:00:00:00:00:01 type bridge")
    ip(f"address add {COLLECTOR[0]}/24 dev bridge0")
    ip("link set bridge0 up")
    collector = http.server.ThreadingHTTPServer(COLLECTOR, Collector)
    threading.Thread(target=collector.serve_forever, daemon=True).start()
    deployment = Deployment([
        os.environ["JAVA_HOME"] + "/bin/java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
        "-XX:MetaspaceSize=256m", "-XX:ReservedCodeCacheSize=240m", "-XX:-UsePerfData",
        "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
        f"-Djdk.net.hosts.file={HOSTS}", "-jar", jar, "--spring.profiles.active=replicas",
        f"--cusinart.tls.directory={certificate}",
        "--management.opentelemetry.tracing.export.otlp.endpoint=http://%s:%d/v1/traces" % COLLECTOR])

    deployment.add(REPLICAS)
    check_cluster(deployment)
    load = Load(deployment)
    for number in range(1, ROUNDS + 1):
        for old in list(deployment.running):
            deployment.add(1)
            deployment.remove(old)
        print(f"round {number}: {len(load.failures)} of {len(load.seconds)} requests have failed", flush=True)
    load.stop()
    print(f"the slowest of {len(load.seconds)} requests took {max(load.seconds):.1f} s")
    check(not load.failures, "\n".join(["requests have failed:", *load.failures[:20]]))
    check_cluster(deployment)
    check_trace(deployment.running[0])
    check_reports(deployment)


if __name__ == "__main__":
    check(len(sys.argv) == 3, __doc__)
    if os.getpid() != 1:
        os.execvp("unshare", ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, *sys.argv])
    main(*sys.argv[1:])
