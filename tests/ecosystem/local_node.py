"""Runs a command with GAMUT_ADDRESS set to the HTTP port of a temporary node without TLS."""

import os
import signal
import subprocess
import sys
from tempfile import TemporaryDirectory

import gamutdb

from testbed import HOME, free_ports


def main(command):
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    port = int(os.environ.get("PORT") or free_ports(16))
    address = f"127.0.0.1:{port + 1}"

    def gamut(arguments):
        subprocess.run([HOME / "gamut", *arguments.split()], stdout=subprocess.DEVNULL, check=True)

    with TemporaryDirectory("-gamut") as data:
        os.environ.update(GAMUT_DATA=data, GAMUT_ADDRESS=address, GAMUT_SKIP_TRAINING="1")
        try:
            gamut(f"up --nodes 1 --port {port}")
            with gamutdb.connect(address, timeout=60) as db, db.lock("setup", lease=60):
                # Tests write to "scratch", and only read "letters" and "users".
                db.create_table("scratch", partitions=1)
                letters = db.create_table("letters", partitions=1, changes="1h")
                gamut("index create letters by-n --field n")
                db.create_table("users", partitions=1).create_index("by-n", "n", unique=True)
                for key in "abc":
                    letters.put(key, {"n": 1})
            return subprocess.run(command).returncode
        finally:
            gamut("down")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
