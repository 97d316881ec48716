"""The driver for the gRPC API. It generates its stubs from gamut.proto when it starts."""

import sys
from contextlib import closing
from itertools import islice

import grpc

from testbed import HOME

from ..documents import Rejected
from ..patterns import UNREPORTED
from . import grpc_values as to
from .wire import Unsupported, WireDriver, coin, random

sys.path.append(str(HOME / "clients/grpc/src/main/proto"))
messages, services = grpc.protos_and_services("gamut/v1/gamut.proto")
METHODS = messages.DESCRIPTOR.services_by_name["Gamut"].methods_by_name
STATUSES = {
    "invalid_request": "INVALID_ARGUMENT",
    "forbidden": "PERMISSION_DENIED",
    "changes_gone": "OUT_OF_RANGE",
    **dict.fromkeys(["condition_not_met", "fenced", "lock_held"], "FAILED_PRECONDITION"),
    **dict.fromkeys(["no_such_table", "no_such_index", "claim_gone"], "NOT_FOUND"),
    **dict.fromkeys(["table_exists", "index_exists", "duplicate_value"], "ALREADY_EXISTS"),
}


def has_fields(field):
    return field.message_type and not field.message_type.GetOptions().map_entry


def declared_fields(descriptor):
    for field in descriptor.fields:
        yield field.full_name
        if has_fields(field):
            yield from declared_fields(field.message_type)


def sent_fields(message):
    for field, value in message.ListFields():
        yield field.full_name
        if has_fields(field):
            for each in value if field.is_repeated else [value]:
                yield from sent_fields(each)


class GrpcDriver(WireDriver):
    def __init__(self):
        super().__init__()
        self.channel = None
        self.never_sent = set(METHODS)
        for method in METHODS.values():
            self.never_sent.update(declared_fields(method.input_type))

    def unused(self):
        return sorted(self.never_sent)

    def open(self, address, authority):
        if self.channel:
            self.channel.close()
        tls = grpc.ssl_channel_credentials(authority.read_bytes())
        self.channel = grpc.secure_channel(address, tls, [("grpc.enable_http_proxy", 0)])
        self.stub = services.GamutStub(self.channel)

    def stream(self, method, **fields):
        """Yields the responses of a call. Closing the generator cancels the call."""
        if self.operation_id:
            client, sequence = self.operation_id
            numbers = {"sequence": sequence, "lowest_unfinished": sequence}
            fields["operation_id"] = {"client": client, **numbers}
        request = getattr(messages, METHODS[method].input_type.name)(**fields)
        self.never_sent -= {method, *sent_fields(request)}
        arguments = request, self.timeout_ms / 1000, list(self.request_headers().items())
        stub, is_stream = getattr(self.stub, method), METHODS[method].server_streaming
        call = stub(*arguments) if is_stream else stub.future(*arguments)
        try:
            yield from call if is_stream else [call.result()]
            metadata = dict([*call.initial_metadata(), *call.trailing_metadata()])
            self.advance_session(metadata.get("gamut-session"))
        except grpc.RpcError as error:
            raise self.rejection(error) from None
        finally:
            call.cancel()

    def rejection(self, error):
        trailers, status = dict(error.trailing_metadata() or ()), error.code().name
        if not self.is_reachable and status in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
            return Rejected("unavailable")
        assert trailers.get("gamut-outcome") == "refused", error
        code, item = trailers["gamut-code"], trailers.get("gamut-item")
        assert status == STATUSES.get(code, status), error
        details = {"current_version": trailers.get("gamut-current-version") or None}
        details |= {"cause": trailers.get("gamut-cause"), "table": trailers.get("gamut-table")}
        key = [trailers.get(f"gamut-{name}-bin", b"").hex() for name in ("key", "sort")]
        # The trailers omit a long key.
        details["key"] = key if key[0] else UNREPORTED
        if "gamut-index" in trailers:
            existing = [trailers.get(f"gamut-existing-{it}-bin", b"") for it in ("key", "sort")]
            details["existing_key"] = [each.hex() for each in existing]
            details["index"] = trailers["gamut-index"]
        return Rejected(code, message=error.details(), item=item and int(item), **details)

    def send(self, method, **fields):
        [response] = self.stream(method, **fields)
        return response

    def grant_client(self, lifetime_ms):
        granted = self.send("GrantClient", lifetime_millis=lifetime_ms)
        assert granted.lifetime_millis == (lifetime_ms or 600_000)
        return granted.client

    def create(self, table, options):
        assert self.send("CreateTable", table=to.table(table, options)).table.name == table

    def alter_table(self, table, options):
        self.send("AlterTable", name=table, options={name: str(it) for name, it in options.items()})

    def table_definition(self, table):
        return to.table_of(self.send("DescribeTable", name=table).table)

    def list_tables(self, prefix):
        tables = self.send("ListTables").tables
        return [to.table_of(each) for each in tables if each.name.startswith(prefix)]

    def drop_table(self, table):
        self.send("DropTable", name=table)

    def create_index(self, table, index, **fields):
        self.send("CreateIndex", table=table, index={"name": index, **fields})

    def create_global_index(self, **index):
        self.create_index(**index, **{"global": True})

    def list_indexes(self, table):
        described = self.send("DescribeTable", name=table)
        assert list(described.indexes) == [it.index for it in described.index_statuses]
        return list(map(to.index_of, described.index_statuses))

    def start_index(self, table, index, wait_ms, **fields):
        self.send("CreateSynchronousIndex", table=table, name=index, wait_millis=wait_ms, **fields)

    def index_state(self, table, index, wait_ms):
        state = self.send("DescribeIndex", table=table, index=index, wait_millis=wait_ms).state
        return messages.IndexStatus.State.Name(state).removeprefix("STATE_").lower()

    def duplicate_pages(self, table, index, limit):
        request = {"table": table, "index": index, "limit": limit}
        while True:
            page = self.send("ListIndexDuplicates", **request)
            yield [
                {"values": list(it.values), "keys": list(map(to.parts_of, it.keys))}
                for it in page.duplicates
            ]
            if not page.resume_token:
                return
            request["resume_token"] = page.resume_token

    def drop_index(self, table, index):
        self.send("DropIndex", table=table, index=index)

    def get(self, table, key, level=None):
        if self.is_complete:
            raise Unsupported  # An item has no expiration time.
        return to.item_of(key, self.send("Get", table=table, key=to.key(key), level=level))

    def write_item(self, op, returning=None, **call):
        state = returning and f"RETURNING_{returning.upper()}"
        response = self.send("WriteItem", returning=state, **to.part(op, **call))
        return {
            "version": response.version,
            "item": to.item_of(call["key"], response),
            "numbers": {each.field: each.number for each in response.sums if each.field},
            "sums": [each.number for each in response.sums],
        }

    def put_or_delete(self, op, **call):
        if not to.is_extended(call):
            return self.send(op.title(), **to.write(**call)).version
        result = self.write_item(op, **call)
        return result if "returning" in call else result["version"]

    def put(self, **call):
        return self.put_or_delete("put", **call)

    def delete(self, **call):
        if "ttl" in call:
            raise Unsupported
        return self.put_or_delete("delete", **call)

    def compare_and_set(self, fenced_by=None, **call):
        return self.send("CompareAndSet", fenced_by=to.fence(fenced_by), **to.write(**call)).version

    def delete_if_value(self, expected, **item):
        return self.delete(if_value=to.value(expected), **item)

    def change(self, **call):
        if to.is_extended(call):
            return self.write_item("change", **call)
        response = self.send("Update", **to.write(**call))
        return {"version": response.version, "numbers": dict(response.numbers)}

    def increment(self, table, key, amount="1", **bounds):
        step = {"op": "add", "field": "", "amount": amount, **bounds}
        return self.change(table=table, key=key, steps=[step])["numbers"][""]

    def update_with_false(self, option, **item):
        step = {"field": "n", "remove": option != "remove"}
        condition = {} if option == "remove" else {option: False}
        self.send("Update", **to.write(**item), steps=[step], condition=condition)

    def get_many(self, keys, **options):
        results = self.send("BatchGet", keys=map(to.key, keys), **options).results
        pairs = zip(keys, results, strict=True)
        return [to.response_of(result, to.item_of(key, result)) for key, result in pairs]

    def put_many(self, table, items, **options):
        entries = [to.write(**item, **options) for item in items]
        results = self.send("BatchPut", table=table, entries=entries).results
        return [to.response_of(result, result.version) for result in results]

    def commit(self, parts):
        method = "TransactItems" if any(map(to.is_extended, parts)) else "Transact"
        return self.send(method, items=[to.part(**part) for part in parts]).version

    def read_all(self, items):
        sent = [{"table": it["table"], "key": to.key(it["key"])} for it in items]
        pairs = zip(items, self.send("ReadAll", items=sent).results, strict=True)
        return [to.item_of(item["key"], result) for item, result in pairs]

    def pages(self, method, source, request, is_count=False):
        """Follows the tokens of ScanPage or QueryPage. They belong in the field `source`."""
        while True:
            page = self.send(method, **request)
            yield page.count if is_count else to.rows_of(page)
            if not page.resume_token:
                return
            request[source]["resume_token"] = page.resume_token

    def read_range(self, table, limit=None, **options):
        if options.keys() - to.SCAN_BOUNDS or random.random() < 0.2:
            request = to.scan_page(table, limit, **options)
            return self.pages("ScanPage", "scan", request, options.get("is_count"))
        return self.stream_pages(table=table, limit=limit, **to.scan_range(**options))

    def stream_pages(self, **request):
        while True:
            responses = list(self.stream("Scan", **request))
            yield [row for response in responses for row in to.rows_of(response)]
            if not responses[-1].resume_token:
                return
            request["resume_token"] = responses[-1].resume_token

    def resume_other_scan(self, table, first, second):
        request = to.scan_page(table, 1, **second)
        page = self.send("ScanPage", **to.scan_page(table, 1, **first))
        request["scan"]["resume_token"] = page.resume_token
        self.send("ScanPage", **request)

    def read_index(self, equal=(), start=None, end=None, **options):
        query = {name: options.pop(name, None) for name in ("table", "level", "limit")}
        query |= to.index_range(options.pop("index"), equal, start, end)
        if not options:
            return self.query_rows(**query)
        request = {"query": query, "selection": to.selection(**options)}
        return self.pages("QueryPage", "query", request, options.get("is_count"))

    def query_rows(self, **request):
        while True:
            page = self.send("Query", **request)
            yield to.rows_of(page)
            if not page.resume_token:
                return
            request["resume_token"] = page.resume_token

    def delete_range(self, table, all=None, where=None, token=None, **bounds):
        sorts = {name: bounds.pop(name) for name in bounds.keys() & {"sort_start", "sort_end"}}
        request = to.scan_range(**bounds) | to.sort_range(**sorts)
        request |= {"table": table, "all": all, "where": to.filter_text(where)}
        deleted = 0
        while True:
            page = self.send("DeleteRange", token=token, **request)
            deleted += page.deleted
            if not (token := page.token):
                return deleted

    def watch(self, start, **feed):
        feed["from"] = None if start == "now" and coin() else start
        return closing(self.stream("WatchChanges", allow_omitted_before=True, **feed))

    def read_changes(self, start, wait_ms=None, **feed):
        changes = []
        while True:
            with self.watch(start, **feed) as batches:
                batch = next(batches)
            changes += map(to.event_of, batch.changes)
            start = batch.position
            if batch.caught_up:
                return {"changes": changes, "position": start}

    def follow_changes(self, count, **feed):
        with self.watch(**feed) as batches:
            changes = (change for batch in batches for change in batch.changes)
            return list(map(to.event_of, islice(changes, count)))

    def acquire(self, name, lease_ms=None, wait_ms=None, **fields):
        times = {"lease_millis": lease_ms, "wait_millis": wait_ms}
        held = self.send("AcquireLock", lock=name, **times, **fields)
        assert held.lease_millis == (lease_ms or 10_000)
        return held.claim, held.fencing_token

    def renew(self, name, claim):
        return self.send("RenewLock", lock=name, claim=claim).fencing_token

    def release(self, name, claim):
        self.send("ReleaseLock", claim=claim)

    def lock_holders(self, name):
        return dict(self.list_locks(name)).get(name, [])

    def list_locks(self, prefix, after=None):
        locks = self.send("ListLocks", after=after).locks
        return [[it.name, to.holders_of(it)] for it in locks if it.name.startswith(prefix)]

    def list_nodes(self):
        nodes = self.send("Status").nodes
        return [{"node": f"n{it.id}", "mode": it.mode, "membership": it.membership} for it in nodes]


GrpcDriver().serve()
