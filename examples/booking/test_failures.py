"""Clients compete for the same rooms and addresses while each node is killed in turn."""

import os
import shlex
import socket
import subprocess
import time
from collections.abc import Iterator, Sized
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, suppress
from datetime import date, timedelta
from itertools import count, pairwise
from pathlib import Path
from random import Random
from threading import Event

import gamutdb
import pytest
from booking import Booking, Hotel, Occupied
from users import AddressTaken, User, Users

CLIENTS = 16
NODES = ["n1", "n2", "n3"]
PORTS = 20


def free_ports() -> int:
    """Returns the first of enough consecutive ports, after those of the one-node fixture."""
    for first in range(int(os.environ.get("GAMUT_TEST_PORT", 19_000)) + PORTS, 32_000, PORTS):
        with suppress(OSError), ExitStack() as sockets:
            for port in range(first, first + PORTS):
                sockets.enter_context(socket.create_server(("127.0.0.1", port)))
            return first
    pytest.fail("no free ports; set GAMUT_TEST_PORT")


class Cluster:
    def __init__(self, data: Path) -> None:
        self.port = free_ports()
        self.addresses = [f"127.0.0.1:{self.port + 2 * i + 1}" for i in range(len(NODES))]
        self._data = data

    def run(self, *arguments: str) -> None:
        gamut = shlex.split(os.environ.get("GAMUT_COMMAND", "gamut"))
        subprocess.run([*gamut, "local", *arguments, "--data", str(self._data)], check=True)


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path)
    try:
        cluster.run("up", "--nodes", str(len(NODES)), "--port", str(cluster.port))
        yield cluster
    finally:
        cluster.run("down")


class Workload:
    """Records the responses. A request whose outcome is unknown is in none of the lists."""

    def __init__(self) -> None:
        self.stop = Event()
        self.booked: list[Booking] = []
        self.occupied: list[tuple[int, date]] = []
        self.registered: list[User] = []
        self.taken: list[str] = []
        self.rejected: list[str] = []
        """The names in the requests that must have had no effect."""
        self._requests = count()

    def run(self, addresses: list[str], seed: int) -> None:
        random = Random(seed)
        with gamutdb.connect(*random.sample(addresses, len(addresses)), timeout=60) as db:
            hotel, users = Hotel(db), Users(db)
            while not self.stop.is_set():
                number = next(self._requests)
                # All clients move to a new room and new addresses together.
                room, name = number // (2 * CLIENTS), f"guest {number}"
                arrival = date(2027, 3, random.randint(1, 7))
                departure = arrival + timedelta(random.randint(1, 4))
                email = f"{room}.{random.randrange(3)}@example.com"
                try:
                    if random.random() < 0.5:
                        self.booked.append(hotel.book(room, arrival, departure, {email: name}))
                    else:
                        self.registered.append(users.register(email, name))
                    continue
                except gamutdb.UnknownOutcomeError:
                    continue
                except Occupied as error:
                    self.occupied.append((room, error.night))
                except AddressTaken:
                    self.taken.append(email)
                except gamutdb.UnavailableError:
                    pass
                self.rejected.append(name)

    def wait_for_progress(self, clients: list[Future[None]]) -> None:
        """Waits until both kinds of request have succeeded, and have been rejected, many times."""
        lists: list[Sized] = [self.booked, self.occupied, self.registered, self.taken]
        targets, deadline = [len(each) + CLIENTS for each in lists], time.monotonic() + 120
        while any(len(each) < target for each, target in zip(lists, targets, strict=True)):
            for client in filter(Future.done, clients):
                client.result()
            assert time.monotonic() < deadline, f"no progress: {list(map(len, lists))}"
            time.sleep(0.05)


def test_no_room_or_address_is_assigned_twice_while_nodes_are_killed(cluster: Cluster) -> None:
    workload = Workload()
    with gamutdb.connect(*cluster.addresses, timeout=60) as db:
        _, users = Hotel(db), Users(db)
        with ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(workload.run, cluster.addresses, i) for i in range(CLIENTS)]
            try:
                for node in NODES:
                    workload.wait_for_progress(clients)
                    cluster.run("kill", node)
                    workload.wait_for_progress(clients)
                    cluster.run("start", node)
            finally:
                workload.stop.set()
        for client in clients:
            client.result()
        bookings = [item.value for item in db.table("bookings", model=Booking).scan()]
        accounts = [item.value for item in db.table("users", model=User).scan()]
        assert [users.find(each.email) for each in accounts] == accounts

    for first, second in pairwise(sorted(bookings, key=lambda it: (it.room, it.arrival))):
        assert first.room != second.room or first.departure <= second.arrival
    emails = {each.email for each in accounts}
    assert len(emails) == len(accounts)

    # Each response agrees with the stored data.
    assert {each.id for each in workload.booked} <= {each.id for each in bookings}
    assert set(workload.registered) <= set(accounts)
    assert set(workload.taken) <= emails
    for room, night in set(workload.occupied):
        assert any(it.room == room and it.arrival <= night < it.departure for it in bookings)
    names = [each.name for each in accounts] + [n for it in bookings for n in it.guests.values()]
    assert set(names).isdisjoint(workload.rejected)
