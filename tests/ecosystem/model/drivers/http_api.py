"""The driver for the HTTP API. It takes its routes from the node's OpenAPI description."""

import http.client
import re
import select
import ssl
from base64 import b64encode
from contextlib import closing
from itertools import islice
from urllib.parse import quote, quote_plus, urlencode

from testbed import wait_for

from ..documents import Rejected, dumps, loads
from ..generator import given
from . import http_values as to
from .http_usage import Usage
from .wire import BOUNDS, RANGE_PARTS, WireDriver, coin, random

JSON_TYPES = ["application/json", "Application/JSON; charset=utf-8", "text/json", "a/b+json"]
OTHER_TYPES = [None, "application/octet-stream", "text/plain", "application/x-www-form-urlencoded"]


def server_sent_events(stream):
    fields = {}
    for line in stream:
        if line != b"\n":
            name, _, value = line.decode().removesuffix("\n").partition(": ")
            fields.setdefault(name, []).append(value)
            continue
        if "data" in fields:
            body = loads("\n".join(fields["data"]))
            assert fields["event"] == ["change"] and fields["id"] == [body["position"]], fields
            yield to.event_of(body)
        fields = {}


def request_in_one_write(connection, *request):
    """A node closes the connection after an invalid path, so a later write could fail."""
    parts = []
    connection.send = parts.append
    try:
        connection.request(*request)
    finally:
        del connection.send
    connection.send(b"".join(parts))


def entity_tags(versions):
    return versions and ", ".join(f'"{each}"' for each in versions)


class HttpDriver(WireDriver):
    usage = connection = None

    def open(self, address, authority):
        if self.connection:
            self.connection.close()
        if authority:
            tls = ssl.create_default_context(cafile=authority)
            self.connection = http.client.HTTPSConnection(address, context=tls)
        else:
            self.connection = http.client.HTTPConnection(address)
        if not self.usage:
            self.connection.request("GET", "/openapi.json", headers=self.headers)
            self.usage = Usage(loads(self.connection.getresponse().read()))

    def unused(self):
        return sorted(self.usage.unused)

    def request_headers(self):
        headers = super().request_headers() | {"gamut-timeout-millis": self.timeout_ms}
        if self.operation_id:
            client, sequence = self.operation_id
            headers["gamut-operation-id"] = f"{client}.{sequence}"
            headers["gamut-lowest-unfinished"] = sequence
        return headers

    def send(self, operation, body=None, headers=None, **parameters):
        is_dated = "gamut-attempt-age-millis" in self.headers
        is_single = operation in ("put", "delete", "change")
        if is_dated and (operation == "batchPut" or (is_single and coin())):
            # Ordered tables ignore another site's token, and the others must not apply the write.
            confined = (headers or {}) | {"gamut-site-token": "foreign"}
            try:
                return self.exchange(operation, body, confined, **parameters)
            except Rejected:
                if self.response.status != 503 or not self.response.getheader("gamut-site-token"):
                    raise
        return self.exchange(operation, body, headers, **parameters)

    def exchange(self, operation, body, headers, **parameters):
        method, template, locations = self.usage.route(operation)
        headers, query = self.request_headers() | given(**headers or {}), given(**parameters)
        self.usage.record(operation, [*headers, *query], body)
        safe = random.choice(["", "!$&'()*+,;=:@"])
        names = [name for name in locations if locations[name] == "path"]
        target = template.format(**{name: quote(query.pop(name), safe) for name in names})
        if query:
            target += "?" + urlencode(query, quote_via=random.choice([quote, quote_plus]))
        data = dumps(body).encode() if isinstance(body, dict) else body
        if data and random.random() < 0.2:
            data = iter([data[:1], data[1:]])  # Sent with the chunked transfer coding.
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()  # The node has closed an idle connection.
        try:
            request_in_one_write(self.connection, method, target, data, headers)
        except ConnectionRefusedError:
            self.connection.close()
            raise Rejected("unavailable") from None
        return self.receive()

    def receive(self):
        response = self.response = self.connection.getresponse()
        content_type = response.getheader("content-type", "").split(";")[0]
        if content_type == "text/event-stream":
            return server_sent_events(response)
        data = response.read()
        assert not response.getheader("gamut-ignored-parameters")
        self.advance_session(response.getheader("gamut-session"))
        body = loads(data) if data and content_type == "application/json" else data
        if response.status >= 400:
            error = to.error_of(body)
            raise Rejected(error.pop("error"), **error)
        return body

    def grant_client(self, lifetime_ms):
        granted = self.send("grantClient", lifetimeMillis=lifetime_ms)
        assert granted["lifetimeMillis"] == (lifetime_ms or 600_000)
        return granted["client"]

    def create(self, table, options):
        assert self.send("createTable", {"name": table, **options})["name"] == table

    def alter_table(self, table, options):
        self.send("alterTable", options, table=table)

    def table_definition(self, table):
        return self.send("describeTable", table=table)

    def list_tables(self, prefix):
        return [it for it in self.send("listTables")["tables"] if it["name"].startswith(prefix)]

    def drop_table(self, table):
        self.send("dropTable", table=table)

    def create_index(self, table, index, fields):
        body = given(name=index, fields=fields, scope=random.choice([None, "local"]))
        self.send("createIndex", body, table=table)

    def create_global_index(self, table, index, fields):
        self.send("createIndex", {"name": index, "fields": fields, "scope": "global"}, table=table)

    def list_indexes(self, table):
        indexes = self.send("listIndexes", table=table)["indexes"]
        return [{"unique": False, "synchronous": False} | it for it in indexes]

    def start_index(self, table, index, fields, wait_ms, unique=False):
        body = given(name=index, fields=fields, scope=random.choice([None, "global"]))
        body |= {"unique": True} if unique and coin() else {"unique": unique, "synchronous": True}
        state = self.send("createIndex", body, table=table, waitMillis=wait_ms)["state"]
        assert self.response.status == {"ready": 200, "building": 202}[state]

    def index_state(self, table, index, wait_ms):
        return self.send("describeIndex", table=table, index=index, waitMillis=wait_ms).get("state")

    def duplicate_pages(self, table, index, limit):
        query = {"table": table, "index": index, "limit": limit}
        for page in self.pages("listIndexDuplicates", query):
            yield [
                {"values": list(map(dumps, it["values"])), "keys": list(map(to.key_of, it["keys"]))}
                for it in page["duplicates"]
            ]

    def drop_index(self, table, index):
        self.send("dropIndex", table=table, index=index)

    def get(self, table, key, level=None, headers=None):
        try:
            body = self.send("get", None, headers, table=table, level=level, **to.url_key(key))
        except Rejected as error:
            if error.response["error"] == "not_found":
                return None
            raise
        if self.response.status == 300:
            return to.item_of(key, body)
        header = self.response.getheader
        value = {"base64": b64encode(body)} if isinstance(body, bytes) else {"document": body}
        value |= {"version": header("etag", "").strip('"'), "expires": header("gamut-expires")}
        return to.item_of(key, value | {"context": header("gamut-context")})

    def conditional_get(self, table, key, match=None, none_match=None):
        headers = {"if-match": entity_tags(match), "if-none-match": entity_tags(none_match)}
        item = self.get(table, key, headers=headers)
        return "not modified" if self.response.status == 304 else item

    def write(self, operation, body, key, content_type=None, ttl=None, fenced_by=None, **options):
        version = options.pop("if_version", None)
        headers = {
            "content-type": content_type,
            "if-none-match": "*" if options.pop("if_absent", False) else None,
            "if-match": "*" if options.pop("if_present", False) else version and f'"{version}"',
            "gamut-context": options.pop("context", None),
        }
        query = to.url_key(key) | {"ttl": to.duration(ttl), "fenced-by": to.fence(fenced_by)}
        query["if-fields"] = to.filter_text(options.pop("if_fields", None))
        return self.send(operation, body, headers, **query, **options)

    def put(self, value, **options):
        body = value["json"].encode() if "json" in value else bytes.fromhex(value["bytes"])
        content_type = random.choice(JSON_TYPES if "json" in value else OTHER_TYPES)
        return to.written(
            options["key"], self.write("put", body, content_type=content_type, **options)
        )

    def delete(self, **options):
        return to.written(options["key"], self.write("delete", None, **options))

    def compare_and_set(self, expected, value, ttl=None, **options):
        values = {"expected": to.json_value(expected), "value": to.json_value(value)}
        body = values | given(ttl=to.duration(ttl))
        return to.written(options["key"], self.write("compareAndSet", body, **options))

    def change(self, steps, initial=None, ttl=None, **options):
        result = self.write("change", to.change(steps, initial, ttl), **options)
        result["numbers"] = {name: dumps(it) for name, it in result["numbers"].items()}
        result["sums"] = [dumps(it["number"]) for it in result.get("sums", [])]
        return result | (to.written(options["key"], result) if "item" in result else {})

    def increment(self, table, key, amount="1", **bounds):
        body = to.operands(add=amount, **bounds)
        return dumps(self.write("change", body, key, table=table)["number"])

    def get_many(self, keys, **options):
        sent = [it["key"] if it.keys() == {"key"} else it for it in map(to.json_key, keys)]
        results = self.send("batchGet", {"keys": sent}, **options)["results"]
        return [
            to.error_of(it)
            if "code" in it
            else {"ok": to.item_of(key, it) if it["found"] else None}
            for key, it in zip(keys, results, strict=True)
        ]

    def put_many(self, table, items, **options):
        body = {"items": [to.entry(**item, **options) for item in items]}
        results = self.send("batchPut", body, table=table)["results"]
        return [to.error_of(it) if "code" in it else {"ok": it["version"]} for it in results]

    def commit(self, parts):
        items = [(to.range_entry if it["op"] in RANGE_PARTS else to.entry)(**it) for it in parts]
        return self.send("transact", {"items": items})["version"]

    def read_all(self, items):
        sent = [{"table": it["table"], **to.json_key(it["key"])} for it in items]
        pairs = zip(items, self.send("readAll", {"items": sent})["results"], strict=True)
        return [to.item_of(item["key"], it) if it["found"] else None for item, it in pairs]

    def pages(self, operation, query, token=None):
        while True:
            page = self.send(operation, token=token, **query)
            yield page
            if not (token := page["token"]):
                return

    def read(self, operation, source, limit=None, level=None, is_count=False, **selection):
        token = selection.pop("token", None)
        query = source | to.selection(**selection) | {"limit": limit, "level": level}
        for page in self.pages(operation, query | ({"count": "true"} if is_count else {}), token):
            self.page_token = page["token"]
            yield (
                page["count"]
                if is_count
                else [to.item_of(to.key_of(it), it) for it in page["items"]]
            )

    def read_range(self, table, **options):
        bounds = {name: options.pop(name) for name in BOUNDS if name in options}
        return self.read("scan", {"table": table, **to.scan_range(**bounds)}, **options)

    def read_index(self, table, index, equal=(), start=None, end=None, **options):
        source = {"table": table, "index": index, "equal": to.index_values(equal)}
        source |= {"from": to.index_value(start), "to": to.index_value(end)}
        return self.read("query", source, **options)

    def second_page_token(self, **options):
        next((self.read_index if "index" in options else self.read_range)(limit=1, **options))
        return self.page_token

    def resume_other_scan(self, table, first, second):
        def query(descending=False, where=None, **bounds):
            return (
                {"table": table, "limit": 1}
                | to.scan_range(**bounds)
                | to.selection(descending, where)
            )

        self.send("scan", token=self.send("scan", **query(**first))["token"], **query(**second))

    def delete_pages(self, table, all=False, where=None, token=None, **bounds):
        query = {"table": table, "all": "true" if all else None, "where": to.filter_text(where)}
        return self.pages("deleteRange", query | to.scan_range(**bounds), token)

    def delete_range(self, **options):
        return int(sum(page["deleted"] for page in self.delete_pages(**options)))

    def start_delete_range(self, **options):
        return next(self.delete_pages(**options))

    def read_changes(self, start, wait_ms=None, **feed):
        changes = []
        feed["allowOmittedBefore"] = "true"
        while True:
            query = {"from": None if start == "now" and coin() else start, "waitMillis": wait_ms}
            page = self.send("followChanges", **query, **feed)
            start = page["position"]
            if not page["changes"]:
                return {"changes": changes, "position": start}
            changes += map(to.event_of, page["changes"])

    def follow_changes(self, start, count, **feed):
        """Reconnects once, as a browser does."""
        changes, headers = [], {"accept": "text/event-stream"}
        feed["allowOmittedBefore"] = "true"
        for total in sorted({random.randint(1, count), count}):
            with closing(self.connection):
                events = self.send("followChanges", None, headers, **{"from": start}, **feed)
                changes += islice(events, total - len(changes))
            headers["last-event-id"] = changes[-1]["position"]
        return changes

    def list_lost_writes(self, log, key=None, **options):
        operation = {"conflicts": "listConflicts", "losses": "listLosses"}[log]
        return self.send(operation, **(to.url_key(key) if key else {}), **options)

    def restore_lost_write(self, table, log, key, **fields):
        operation = {"conflicts": "restoreConflict", "losses": "restoreLoss"}[log]
        self.send(operation, to.json_key(key) | fields, table=table)

    def acquire(self, name, lease_ms=None, wait_ms=None, **fields):
        body = given(leaseMillis=lease_ms, waitMillis=wait_ms, **fields)
        held = self.send("acquireLock", body or None, **to.url_keys(lock=name.encode().hex()))
        assert (held["lock"], held["leaseMillis"]) == (name, lease_ms or 10_000), held
        return held["claim"], held["fencingToken"]

    def renew(self, name, claim):
        return self.send("renewLock", claim=claim, **to.url_keys(lock=name.encode().hex()))[
            "fencingToken"
        ]

    def release(self, name, claim):
        self.send("releaseLock", claim=claim, **to.url_keys(lock=name.encode().hex()))

    def lock_holders(self, name):
        return to.holders_of(self.send("getLock", **to.url_keys(lock=name.encode().hex())))

    def list_locks(self, prefix, after=None):
        locks = self.send("listLocks", after=after)["locks"]
        return [[it["lock"], to.holders_of(it)] for it in locks if it["lock"].startswith(prefix)]

    def roll_out_flag(self, name, percent, value=None):
        self.send("setFlag", {"percent": percent} | to.operands(value=value), flag=name)
        wait_for(name, lambda: "ok" in self.respond("evaluate_flag", name=name, target="any"))

    def delete_flag(self, name):
        self.send("removeFlag", flag=name)

    def flag_definition(self, name):
        return to.flag_of(self.send("getFlag", flag=name))

    def list_flags(self, prefix):
        flags = self.send("listFlags")["flags"]
        return [to.flag_of(each) for each in flags if each["name"].startswith(prefix)]

    def evaluate_flag(self, name, target=None):
        body = {"context": given(targetingKey=target)}
        return to.flag_of(self.send("evaluateFlag", body, flag=name))

    def evaluate_flags(self, prefix, target):
        body = {"context": {"targetingKey": target}}
        flags = self.send("evaluateFlags", body)["flags"]
        self.send("evaluateFlags", body, {"if-none-match": self.response.getheader("etag")})
        assert self.response.status == 304
        return [to.flag_of(each) for each in flags if each["key"].startswith(prefix)]

    def list_nodes(self):
        return self.send("status")["nodes"]

    def list_users(self):
        return self.send("listUsers")["users"]

    def gather(self, operation, **query):
        """These endpoints wait less than a second for the nodes, regardless of the timeout."""

        def attempt():
            response = self.respond("send", operation=operation, **query)
            if response.get("error") == "unavailable":
                return None
            body = response["ok"]
            return (operation != "overview" or body["tables"]) and body

        return wait_for(operation, attempt)

    def cluster_overview(self, table):
        overview = self.gather("overview", partitions=table)
        return overview | {"tables": [it for it in overview["tables"] if it["name"] == table]}

    def monitor(self, endpoint):
        body = self.gather(endpoint)
        if endpoint == "metrics":
            return dict(re.findall(r"^# TYPE (\S+) (\S+)$", body.decode(), re.MULTILINE))
        return body


HttpDriver().serve()
