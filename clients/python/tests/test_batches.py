"""Tests of batches above the limits of one request."""

import pytest

from gamutdb import Client


@pytest.mark.parametrize(("count", "size"), [(2100, 1), (40, 250_000)])
def test_a_large_batch_is_divided(gamut_db: Client, count: int, size: int) -> None:
    table = gamut_db.create_table("t", partitions=1)
    items = {i: b"%d" % i + b"\xff" * size for i in range(count)}
    versions = table.put_many(items)
    found = table.get_many([*items, "missing"])
    assert found.pop() is None
    assert [item.version for item in found] == versions
    assert [item.value for item in found] == list(items.values())
