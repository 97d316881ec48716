"""Tests of the management of tables and indexes."""

from datetime import date, timedelta

import pytest

from gamutdb import Client, Index, RejectedError


def test_a_table_is_listed_altered_and_dropped(gamut_db: Client) -> None:
    gamut_db.create_table("t", partitions=2)
    gamut_db.alter_table("t", changes=timedelta(hours=1), max_value_size="1KiB")
    [table] = gamut_db.tables()
    assert table.name == "t"
    assert {"changes_millis": 3_600_000, "max_value_size": 1024}.items() <= table.options.items()
    gamut_db.drop_table("t")
    gamut_db.drop_table("t", missing_ok=True)
    with pytest.raises(RejectedError) as failure:
        gamut_db.drop_table("t")
    assert failure.value.code == "no_such_table"


def test_exist_ok_reports_only_the_options_that_differ(
    gamut_db: Client, caplog: pytest.LogCaptureFixture
) -> None:
    options = {"strategy": "single-leader", "partition_by": "range", "split_at": "M,t"}
    gamut_db.create_table("t", ttl="1d", **options)
    same = {"when_too_few": "reject", "max_value_size": "1MiB", "sloppy": False, "partitions": 3}
    gamut_db.create_table("t", exist_ok=True, ttl="24h", changes="never", **options, **same)
    assert not caplog.messages
    gamut_db.create_table("t", exist_ok=True, changes="1d", **options)
    [message] = caplog.messages
    assert ": changes is 'never', not '1d'; change it" in message


def test_options_can_be_seconds_and_dates(
    gamut_db: Client, caplog: pytest.LogCaptureFixture
) -> None:
    options = {"ttl": 1.5, "changes": 0, "partition_by": "range", "split_at": [date(2027, 3, 1)]}
    for _ in range(2):
        gamut_db.create_table("t", exist_ok=True, **options)
    assert not caplog.messages
    gamut_db.alter_table("t", changes=3600)
    [table] = gamut_db.tables()
    assert {"ttl_millis": 1500, "changes_millis": 3_600_000}.items() <= table.options.items()


def test_exist_ok_accepts_only_the_same_index(gamut_db: Client) -> None:
    table = gamut_db.create_table("t", partitions=1)
    for _ in range(2):
        table.create_index("i", ["a", "b.c"], exist_ok=True)
    with pytest.raises(RejectedError, match="another definition"):
        table.create_index("i", "a", exist_ok=True)
    assert table.indexes() == [Index("i", ("a", "b.c"), "local")]
    table.drop_index("i")
    table.drop_index("i", missing_ok=True)
    assert table.indexes() == []
