"""Runs generated sequences through each interface. See README.md."""

import argparse
import socket
import sys

from http_proxy import HttpProxy
from testbed import Testbed, step

from .generator import HTTP_CLIENTS, generate
from .runner import COMMANDS, Driver, run

DEFAULT_SEEDS = range(1, 4)
# Each command opens a connection, which makes a sequence several times slower.
DEFAULT_SEEDS_OF = {"cli": range(1, 2)}


def seed_range(text):
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def endpoint(testbed, http, unreachable):
    def settings(call):
        found = {"http": http, "native": testbed.native[0]}
        if not call.get("is_reachable", True):
            found = dict.fromkeys(found, unreachable)
        if testbed.credentials:
            found["credentials"] = str(testbed.credentials)
        if "user" in call:
            found["token"] = (testbed.directory / call["user"] / "token").read_text().strip()
        return found

    return settings


def report(name, problems):
    step("\n  ".join([f"{name}: {'FAILED' if problems else 'passed'}", *problems]))
    return not problems


def check_directly(interfaces, seeds, unreachable):
    with Testbed(nodes=1) as testbed:
        reader = testbed.directory / "reader"
        testbed.gamut("user", "create", "reader", "--read", "*", "--save", reader)
        node = endpoint(testbed, testbed.http[0], unreachable)
        for interface in interfaces:
            with Driver(testbed, interface, node) as driver, Driver(testbed, "http", node) as http:
                for seed in seeds or DEFAULT_SEEDS_OF.get(interface, DEFAULT_SEEDS):
                    steps = generate(seed, interface, is_secure=True)
                    name = f"{interface}, seed {seed}, {len(steps)} calls"
                    yield report(name, run(steps, driver, http))
                if not seeds:
                    response = driver.send({"op": "unused", "seed": 0})
                    unused = [f"never used: {each}" for each in response.get("ok", [response])]
                    yield report(f"{interface}, coverage", unused)


def check_behind_proxy(interfaces, seed, unreachable):
    """The proxy rewrites messages, so its node does not use TLS."""
    with Testbed(nodes=1, is_secure=False) as testbed, HttpProxy(testbed.http[0], seed) as proxy:
        node = endpoint(testbed, testbed.http[0], unreachable)
        front = endpoint(testbed, proxy.address, unreachable)
        for interface in interfaces:
            with Driver(testbed, interface, front) as driver, Driver(testbed, "http", node) as http:
                steps = generate(seed, interface, is_secure=False)
                yield report(f"{interface}, seed {seed}, behind a proxy", run(steps, driver, http))


def main():
    parser = argparse.ArgumentParser(prog=".ci/model", description=__doc__)
    parser.add_argument("interfaces", nargs="*", help=f"any of {', '.join(COMMANDS)}")
    parser.add_argument("--seeds", type=seed_range, metavar="FIRST[-LAST]")
    arguments = parser.parse_args()
    interfaces = arguments.interfaces or list(COMMANDS)
    if unknown := set(interfaces) - COMMANDS.keys():
        parser.error(f"unknown interfaces: {', '.join(sorted(unknown))}")
    # A port that is bound but not listening refuses connections.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        unreachable = f"127.0.0.1:{closed.getsockname()[1]}"
        results = list(check_directly(interfaces, arguments.seeds, unreachable))
        if all(results) and (clients := [each for each in interfaces if each in HTTP_CLIENTS]):
            seed = (arguments.seeds or DEFAULT_SEEDS)[-1]
            results += check_behind_proxy(clients, seed, unreachable)
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


sys.exit(main())
