"""The pytest plugin, which provides an empty database for each test."""

import os
import random
import shlex
import socket
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import quote

import pytest

from . import _json
from ._ranges import base64url
from ._retry import Request
from ._sync import Client, connect

_REDIS_PORT_OFFSET = 10


def _free_port() -> int:
    """Returns a port that is free, together with the others that a node derives from it."""
    for port in random.SystemRandom().sample(range(20_000, 30_000, 20), 100):
        try:
            with ExitStack() as sockets:
                for offset in (0, 1, _REDIS_PORT_OFFSET):
                    sockets.enter_context(socket.create_server(("127.0.0.1", port + offset)))
            return port
        except OSError:
            continue
    pytest.fail("no free port from 20000 to 30000; set GAMUT_TEST_PORT", pytrace=False)


def _gamut(*arguments: str) -> None:
    command = [*shlex.split(os.environ.get("GAMUT_COMMAND", "gamut")), *arguments]
    environment = {"GAMUT_SKIP_TRAINING": "1", **os.environ}
    try:
        result = subprocess.run(command, env=environment, capture_output=True, text=True)
    except FileNotFoundError:
        message = f"{command[0]} was not found; add it to PATH, or set GAMUT_COMMAND to its path"
        raise pytest.fail.Exception(message, pytrace=False) from None
    if result.returncode:
        pytest.fail(f"{shlex.join(command)} failed:\n{result.stdout}{result.stderr}", pytrace=False)


@contextmanager
def _node() -> Iterator[str]:
    port = int(os.environ.get("GAMUT_TEST_PORT") or _free_port())
    with TemporaryDirectory("-gamut") as data, ExitStack() as cleanup:
        _gamut("local", "up", "--nodes", "1", "--port", str(port), "--data", data)
        cleanup.callback(_gamut, "local", "down", "--data", data)
        yield f"127.0.0.1:{port + 1}"


def _send(db: Client, method: str, target: str) -> Any:
    return _json.loads(db._run(db._cluster.send(Request(method, target))).body)


def _contents(db: Client) -> list[str]:
    """Returns the paths of all tables, flags and claims to locks."""
    paths = [f"/v1/tables/{table.name}" for table in db.tables()]
    for flag in _send(db, "GET", "/v1/flags")["flags"]:
        paths.append("/v1/flags/" + quote(flag["flag"], safe=""))
    after: str | None = ""
    while after is not None:
        page = _send(db, "GET", "/v1/locks?after=" + quote(after, safe=""))
        for lock in page["locks"]:
            path, claims = "/v1/locks/" + base64url(lock["lock"]), lock["waiters"] + lock["holders"]
            paths += [f"{path}/{each['claim']}?encoding=base64url" for each in claims]
        after = page.get("after")
    return paths


@pytest.fixture(scope="session")
def _gamut_cluster() -> Iterator[tuple[str, Client]]:
    with ExitStack() as stack:
        address = os.environ.get("GAMUT_TEST_ADDRESS") or stack.enter_context(_node())
        db = stack.enter_context(connect(address, timeout=60))
        if _contents(db):
            message = (
                f"the cluster at {address} has tables, flags or locks, which the tests would"
                " delete; set GAMUT_TEST_ADDRESS to an empty cluster, or unset it"
            )
            pytest.fail(message, pytrace=False)
        yield address, db


@pytest.fixture
def gamut_address(_gamut_cluster: tuple[str, Client]) -> Iterator[str]:
    """The HTTP address of a Gamut database without tables, flags or locks."""
    address, db = _gamut_cluster
    yield address
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda path: _send(db, "DELETE", path), _contents(db)))


@pytest.fixture
def gamut_db(gamut_address: str) -> Iterator[Client]:
    """A client of a Gamut database without tables, flags or locks."""
    with connect(gamut_address) as db:
        yield db
