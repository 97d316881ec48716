"""The operations on a table, as requests of the HTTP API."""

import logging
import re
from collections.abc import Callable, Iterable, Mapping
from time import monotonic
from typing import Any, Protocol
from urllib.parse import quote, urlencode

from . import _json, _ranges
from ._batches import Batch
from ._catalog import table_path
from ._errors import GamutError, IncompleteRangeDeleteError, RejectedError, UnavailableError, locate
from ._filters import filter_json
from ._iterators import Cursor
from ._keys import Key, parse_key, split_key
from ._retry import SILENCE_SECONDS, Cluster, Request, Session
from ._steps import Operation
from ._values import (
    BINARY,
    BatchOptions,
    Change,
    Changed,
    ChangeEvent,
    ChangePage,
    CountOptions,
    Item,
    Number,
    Page,
    QueryCountOptions,
    QueryOptions,
    RangeOptions,
    Returning,
    ScanOptions,
    Sibling,
    Ttl,
    WriteOptions,
    as_model,
    bounds,
    change_as_model,
    change_json,
    check_options,
    condition_json,
    key_json,
    parse_change,
    parse_item,
    parse_time,
    plain,
    present,
    ttl_text,
    value_json,
)

_LOG = logging.getLogger("gamutdb")
_PLAIN_KEY = re.compile(r"[A-Za-z0-9_:@-][A-Za-z0-9_:@.-]*")
_JSON = "application/json"
_PAGE_COUNT = 1000
STOP_SECONDS = 1
"""The longest wait for changes of a reader that can be stopped."""


class NamedTable(Protocol):
    @property
    def name(self) -> str: ...


class Stop(Protocol):
    """A `threading.Event` or an `asyncio.Event`."""

    def is_set(self) -> bool: ...


def name_of(table: NamedTable | str) -> str:
    return str(plain(table if isinstance(table, str) else table.name))


def model_of(table: NamedTable | str) -> type | None:
    return getattr(table, "_model", None)


def _target(path: str, query: Mapping[str, Any]) -> str:
    return f"{path}?{urlencode(query, quote_via=quote)}" if query else path


def _fence(options: BatchOptions) -> str | None:
    lock = options.get("fenced_by")
    return None if lock is None else f"{plain(lock.name)}:{plain(lock.token)}"


def read_all(
    cluster: Cluster, session: Session | None, items: Iterable[tuple[NamedTable | str, Key]]
) -> Operation[list[Item | None]]:
    items = list(items)
    body = _json.dumps({"items": [{"table": name_of(t), **key_json(key)} for t, key in items]})
    response = yield from cluster.send(Request("POST", "/v1/read-all", body=body, session=session))
    results = zip(items, cluster.loads(response.body)["results"], strict=True)
    return [as_model(_found(key, each), model_of(table)) for (table, key), each in results]


class TableOperations:
    def __init__(
        self, cluster: Cluster, name: str, session: Session | None, model: type | None = None
    ):
        self._cluster = cluster
        self._name = plain(name)
        self._path = table_path(name)
        self._session = session
        self._model = model

    def _item(self, key: Key, query: dict[str, Any]) -> str:
        if type(key) is str and _PLAIN_KEY.fullmatch(key):
            return _target(f"{self._path}/items/{key}", query)
        partition, sort = split_key(key)
        if not partition:
            raise ValueError("a partition key must not be empty")
        query.update(encoding="base64url", sort=_ranges.base64url(sort))
        return _target(f"{self._path}/items/{_ranges.base64url(partition)}", query)

    def get(self, key: Key, level: str | None) -> Operation[Item | None]:
        return as_model((yield from self._get(key, level)), self._model)

    def _get(self, key: Key, level: str | None) -> Operation[Item | None]:
        target = self._item(key, present(level=level) if level else {})
        try:
            response = yield from self._cluster.send(Request("GET", target, session=self._session))
        except RejectedError as error:
            if error.code == "not_found":
                return None
            raise
        if response.status == 300:
            return parse_item(key, self._cluster.loads(response.body))
        headers = response.headers
        is_document = response.media_type == _JSON
        value = self._cluster.loads(response.body) if is_document else response.body
        version = headers.get("etag", "").removeprefix("W/").strip('"')
        sibling = Sibling(value, version, parse_time(headers.get("gamut-expires")))
        return Item(key, (sibling,), headers.get("gamut-context"))

    def _write(
        self,
        method: str,
        key: Key,
        options: WriteOptions,
        returning: Returning | None,
        body: bytes = b"",
        kind: str = _JSON,
    ) -> Operation[Any]:
        headers = {"Content-Type": kind} if method != "DELETE" else {}
        query = {} if returning is None else present(returning=returning)
        if options:
            check_options(options, WriteOptions.__optional_keys__)
            ttl = None if method == "PATCH" else ttl_text(options.get("ttl"))
            query.update(present(**{"ttl": ttl, "fenced-by": _fence(options)}))
            if "if_fields" in options:
                query["if-fields"] = _json.dumps(filter_json("if_fields", options["if_fields"]))
            headers.update(_condition_headers(options))
        request = Request(method, self._item(key, query), headers, body, self._session)
        try:
            response = yield from self._cluster.write(request)
        except RejectedError as error:
            locate(error, self._name, key)
            raise
        return self._cluster.loads(response.body)

    def _changed(self, key: Key, result: Mapping[str, Any]) -> Changed:
        item = parse_item(key, result["item"]) if result.get("item") else None
        numbers = result.get("numbers", {})
        for each in result.get("sums", ()):
            if not isinstance(each["field"], str):
                numbers[tuple(each["field"])] = each["number"]
        return Changed(result["version"], numbers, as_model(item, self._model))

    def put(
        self, key: Key, value: Any, options: WriteOptions, returning: Returning | None = None
    ) -> Operation[str | Changed]:
        if isinstance(value, BINARY):
            body, kind = bytes(value), "application/octet-stream"
        else:
            body, kind = _json.dumps(value), _JSON
        result = yield from self._write("PUT", key, options, returning, body, kind)
        return self._changed(key, result) if returning else str(result["version"])

    def delete(
        self, key: Key, options: WriteOptions, returning: Returning | None = None
    ) -> Operation[str | Changed]:
        result = yield from self._write("DELETE", key, options, returning)
        return self._changed(key, result) if returning else str(result["version"])

    def change(
        self, key: Key, change: Change, options: WriteOptions, returning: Returning | None
    ) -> Operation[Changed]:
        body = _json.dumps(change_json(change, options.get("ttl")))
        return self._changed(key, (yield from self._write("PATCH", key, options, returning, body)))

    def increment(
        self, key: Key, amount: Number, at_least: Number, at_most: Number, ttl: Ttl | None
    ) -> Operation[Number | None]:
        change = {"add": amount, **bounds(at_least, at_most), **present(ttl=ttl_text(ttl))}
        result = yield from self._write("PATCH", key, {}, None, _json.dumps(change))
        number: Number | None = result.get("number")
        return number

    def get_many(
        self, keys: Iterable[Key], level: str | None
    ) -> Operation[list[Item | None | GamutError]]:
        keys = key_list(keys)
        target = _target(f"{self._path}/batch/get", present(level=level))
        entries = [_json.dumps(key_json(key)) for key in keys]
        results = yield from Batch(self._cluster, self._session, target).read(entries)
        return [
            each if isinstance(each, GamutError) else as_model(_found(key, each), self._model)
            for key, each in zip(keys, results, strict=True)
        ]

    def put_many(
        self, items: Mapping[Any, Any], options: BatchOptions
    ) -> Operation[list[str | GamutError]]:
        check_options(options, BatchOptions.__optional_keys__)
        shared = condition_json(options)
        shared.update(present(ttl=ttl_text(options.get("ttl")), fencedBy=_fence(options)))
        keys = list(items)
        entries = [_json.dumps({**key_json(k), **value_json(items[k]), **shared}) for k in keys]
        batch = Batch(self._cluster, self._session, f"{self._path}/batch/put")
        return [
            locate(each, self._name, key) if isinstance(each, GamutError) else each["version"]
            for key, each in zip(keys, (yield from batch.write(entries)), strict=True)
        ]

    def scan(self, limit: int | None, options: ScanOptions) -> Cursor[Item]:
        return self._items(limit, lambda count, token: self.scan_page(count, token, options))

    def query(self, index: str, limit: int | None, options: QueryOptions) -> Cursor[Item]:
        return self._items(limit, lambda size, token: self.query_page(index, size, token, options))

    def _items(
        self, limit: int | None, read_page: Callable[[int, str | None], Operation[Page]]
    ) -> Cursor[Item]:
        if limit is not None and limit < 1:
            raise ValueError(f"limit must be positive, not {limit}")
        left = limit

        def read(token: str | None) -> Operation[tuple[list[Item], str | None]]:
            nonlocal left
            page = yield from read_page(min(left or _PAGE_COUNT, _PAGE_COUNT), token)
            if left is not None:
                left -= len(page.items)
            return page.items, None if left == 0 else page.token

        return Cursor(self._cluster, read)

    def scan_page(self, limit: int, token: str | None, options: ScanOptions) -> Operation[Page]:
        check_options(options, ScanOptions.__optional_keys__)
        return self._page(f"{self._path}/items", _ranges.scan_parameters(options), limit, token)

    def query_page(
        self, index: str, limit: int, token: str | None, options: QueryOptions
    ) -> Operation[Page]:
        check_options(options, QueryOptions.__optional_keys__)
        return self._page(self._index(index), _ranges.query_parameters(options), limit, token)

    def _index(self, name: str) -> str:
        return f"{self._path}/indexes/{quote(name, safe='')}/items"

    def _page(
        self, path: str, query: dict[str, Any], limit: int, token: str | None
    ) -> Operation[Page]:
        if self._model and "select" in query:
            raise ValueError("select returns partial documents; use a table without a model")
        target = _target(path, query | present(limit=limit, token=token))
        response = yield from self._cluster.send(Request("GET", target, session=self._session))
        page = self._cluster.loads(response.body)
        items = [as_model(parse_item(parse_key(each), each), self._model) for each in page["items"]]
        return Page(items, page["token"])

    def count(self, options: CountOptions) -> Operation[int]:
        check_options(options, CountOptions.__optional_keys__)
        return self._count(f"{self._path}/items", _ranges.scan_parameters(options))

    def query_count(self, index: str, options: QueryCountOptions) -> Operation[int]:
        check_options(options, QueryCountOptions.__optional_keys__)
        return self._count(self._index(index), _ranges.query_parameters(options))

    def _count(self, path: str, query: dict[str, Any]) -> Operation[int]:
        total, token = 0, None
        while True:
            target = _target(path, query | present(count="true", token=token))
            response = yield from self._cluster.send(Request("GET", target, session=self._session))
            page = _json.loads(response.body)
            total += int(page["count"])
            if (token := page["token"]) is None:
                return total

    def delete_range(
        self, everything: bool, token: str | None, options: RangeOptions
    ) -> Operation[int]:
        check_options(options, RangeOptions.__optional_keys__)
        _ranges.check_deleted_range(options)
        query = _ranges.scan_parameters(options) | present(all="true" if everything else None)
        total = 0
        while True:
            target = _target(f"{self._path}/delete-range", query | present(token=token))
            request = Request("POST", target, session=self._session, is_write=True)
            # The request has no operation ID, so a second attempt would miscount.
            request.is_repeatable, request.attempt_timeout = False, self._cluster.timeout
            try:
                page = _json.loads((yield from self._cluster.send(request)).body)
            except GamutError as error:
                if isinstance(error, RejectedError) and not total:
                    raise
                total += int(error.details.get("deleted", 0))
                message = f"the range delete stopped after at least {total} items: {error}"
                details = {"deleted": total, "token": error.details.get("token", token)}
                raise IncompleteRangeDeleteError(message, "unknown_outcome", details) from error
            total += int(page["deleted"])
            if (token := page["token"]) is None:
                return total

    def changes(self, start: str, partition: int | None, stop: Stop | None) -> Cursor[ChangeEvent]:
        wait = SILENCE_SECONDS if stop is None else STOP_SECONDS

        def read(position: str | None) -> Operation[tuple[list[ChangeEvent], str | None]]:
            position = position or start
            if stop is not None and stop.is_set():
                return [], None
            try:
                page = yield from self.read_changes(position, wait, partition)
                return page.changes, page.position
            except UnavailableError as error:
                if position in ("start", "now"):
                    raise
                _LOG.warning("cannot read the change feed of %s, retrying: %s", self._name, error)
            yield 0.5
            return [], position

        return Cursor(self._cluster, read)

    def read_changes(self, start: str, wait: float, partition: int | None) -> Operation[ChangePage]:
        if not start:
            raise ValueError(f'cannot start at {start!r}; specify "start", "now" or a position')
        # A retry from "now" would skip the changes that were made during the lost attempt.
        wait = 0 if start == "now" else min(wait, 60)
        while wait > SILENCE_SECONDS:
            page = yield from self._poll_changes(start, SILENCE_SECONDS, partition)
            if page.changes:
                return page
            start, wait = page.position, wait - SILENCE_SECONDS
        return (yield from self._poll_changes(start, wait, partition))

    def _poll_changes(
        self, start: str, wait: float, partition: int | None
    ) -> Operation[ChangePage]:
        query = present(**{"from": start}, waitMillis=int(wait * 1000), partition=partition)
        query["allowOmittedBefore"] = "true"
        request = Request("GET", _target(f"{self._path}/changes", query))
        request.wait_until = monotonic() + wait
        page = self._cluster.loads((yield from self._cluster.send(request)).body)
        changes = [change_as_model(parse_change(each), self._model) for each in page["changes"]]
        return ChangePage(changes, page["position"])


def key_list(keys: Iterable[Key]) -> list[Key]:
    if isinstance(keys, str | bytes | bytearray):
        raise TypeError("get_many takes a collection of keys; use get for a single key")
    return list(keys)


def _found(key: Key, result: Mapping[str, Any]) -> Item | None:
    return parse_item(key, result) if result["found"] else None


def _condition_headers(options: WriteOptions) -> dict[str, str]:
    version = plain(options.get("if_version"))
    if_match = f'"{version}"' if version else "*" if options.get("if_present") else None
    return present(
        **{
            "If-Match": if_match,
            "If-None-Match": "*" if options.get("if_absent") else None,
            "Gamut-Context": options.get("context"),
        }
    )
