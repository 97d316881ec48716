"""Tests of the pytest plugin, and of the client's logging and protocol checks."""

import logging
import os
import subprocess
import sys
from pathlib import Path

import pytest

from gamutdb import Client, RejectedError, UnavailableError, connect
from gamutdb._responses import Response
from gamutdb._retry import Request, _ignored_parameters

TESTS = """
import gamutdb, pytest

@pytest.mark.parametrize("run", range(2))
def test(gamut_db, gamut_address, run):
    assert gamut_db.tables() == []
    gamut_db.create_table("t").put("key", run, if_absent=True)
    gamutdb.connect(gamut_address).lock("never/released", wait=0).__enter__()
"""


def run_pytest(directory: Path, address: str) -> subprocess.CompletedProcess[str]:
    (directory / "test_application.py").write_text(TESTS)
    environment = {**os.environ, "GAMUT_TEST_ADDRESS": address}
    command = [sys.executable, "-m", "pytest"]
    return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True)


def test_each_test_gets_an_empty_database(gamut_address: str, tmp_path: Path) -> None:
    assert "2 passed" in run_pytest(tmp_path, gamut_address).stdout


def test_a_cluster_with_data_is_left_alone(
    gamut_db: Client, gamut_address: str, tmp_path: Path
) -> None:
    gamut_db.create_table("precious", partitions=1)
    assert "which the tests would delete" in run_pytest(tmp_path, gamut_address).stdout
    assert [table.name for table in gamut_db.tables()] == ["precious"]


def test_an_ignored_parameter_is_an_error(gamut_db: Client) -> None:
    gamut_db.create_table("t", partitions=1)
    with pytest.raises(RejectedError, match="does not support future"):
        gamut_db._run(gamut_db._cluster.send(Request("GET", "/v1/tables/t/items?future=1")))


def test_a_parameter_that_a_proxy_has_added_may_be_ignored() -> None:
    response = Response(200, {"gamut-ignored-parameters": "via, where"})
    assert _ignored_parameters(Request("GET", "/items?where=1"), response) == "where"


def test_retries_are_logged_without_the_token(
    gamut_address: str, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG, "gamutdb")
    # A token enables TLS, which the node does not offer.
    with connect(gamut_address, token="s3cret", timeout=1) as db, pytest.raises(UnavailableError):
        db.tables()
    assert gamut_address in caplog.text
    assert "s3cret" not in caplog.text
