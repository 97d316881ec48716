"""The driver for the HTTP API. It uses no code of the client libraries."""

import http.client
import json
import ssl
import sys
import traceback
from base64 import b64decode, b64encode, urlsafe_b64encode
from datetime import datetime
from pathlib import Path
from urllib.parse import quote, urlencode

from ..documents import Rejected, dumps, loads
from ..generator import given


def url_part(part):
    return None if part is None else urlsafe_b64encode(bytes.fromhex(part)).decode().rstrip("=")


def base64(part):
    return b64encode(bytes.fromhex(part)).decode()


def number(text):
    return text and loads(text)


def millis(time):
    return time and datetime.fromisoformat(time).timestamp() * 1000


def ttl_text(ttl):
    return f"{ttl}ms" if isinstance(ttl, int) else ttl


def hex_of(body, text, encoded):
    return (body.get(text, "").encode() + b64decode(body.get(encoded, ""))).hex()


def key_of(body):
    return [hex_of(body, "key", "keyBase64"), hex_of(body, "sort", "sortBase64")]


def value_of(body):
    if "document" in body:
        return {"json": dumps(body["document"])}
    return {"bytes": hex_of(body, "text", "base64")}


def item_of(key, body):
    siblings = [
        {"value": value_of(it), "version": it.get("version"), "expires": millis(it.get("expires"))}
        for it in body.get("siblings", [body])
    ]
    return {"key": key, "siblings": siblings, "context": body.get("context")}


class Api:
    def __init__(self):
        self.claims = {}

    def connect(self, **call):
        for name in list(self.claims):
            self.unlock(name)
        self.headers = {"Gamut-Timeout-Millis": call["timeout_ms"]}
        if directory := call.get("credentials"):
            tls = ssl.create_default_context(cafile=f"{directory}/ca.crt")
            self.connection = http.client.HTTPSConnection(call["http"], context=tls)
            token = call.get("token") or Path(directory, "token").read_text().strip()
            self.headers["Authorization"] = f"Bearer {token}"
        else:
            self.connection = http.client.HTTPConnection(call["http"])

    def send(self, method, path, body=None, headers=None, **query):
        target = f"/v1/{path}?{urlencode(given(**query), quote_via=quote)}"
        data = dumps(body).encode() if isinstance(body, dict) else body
        self.connection.request(method, target, data, self.headers | (headers or {}))
        self.response = self.connection.getresponse()
        data = self.response.read()
        is_json = self.response.getheader("content-type", "").startswith("application/json")
        body = loads(data) if is_json else data
        if self.response.status >= 400:
            raise Rejected(body["code"], message=body["reason"])
        return body

    def item(self, method, table, key, *rest, **query):
        path = f"tables/{table}/items/{url_part(key[0])}"
        return self.send(method, path, *rest, encoding="base64url", sort=url_part(key[1]), **query)

    def create_table(self, table, options, exist_ok=False):
        self.send("POST", "tables", {"name": table, **options})

    def drop_table(self, table):
        self.send("DELETE", f"tables/{table}")

    def create_index(self, table, index, fields):
        self.send("POST", f"tables/{table}/indexes", {"name": index, "fields": fields})

    def drop_index(self, table, index):
        self.send("DELETE", f"tables/{table}/indexes/{index}")

    def get(self, table, key, level=None):
        try:
            body = self.item("GET", table, key, level=level)
        except Rejected as error:
            if error.response["error"] == "not_found":
                return None
            raise
        if self.response.status == 300:
            return item_of(key, body)
        header = self.response.getheader
        value = {"base64": b64encode(body)} if isinstance(body, bytes) else {"document": body}
        value |= {"version": header("etag", "").strip('"'), "expires": header("gamut-expires")}
        return item_of(key, value | {"context": header("gamut-context")})

    def put(self, table, key, value, ttl=None):
        body = value["json"].encode() if "json" in value else bytes.fromhex(value["bytes"])
        headers = {"Content-Type": "application/json"} if "json" in value else {}
        return self.item("PUT", table, key, body, headers, ttl=ttl_text(ttl))["version"]

    def increment(self, table, key, amount="1", at_least=None, at_most=None):
        body = given(add=number(amount), atLeast=number(at_least), atMost=number(at_most))
        result = self.item("PATCH", table, key, body)
        return dumps(result["number"]) if "number" in result else None

    def rows(self, path, **query):
        rows, token = [], None
        while True:
            page = self.send("GET", path, token=token, **query)
            rows += [item_of(key_of(each), each) for each in page["items"]]
            if not (token := page["token"]):
                return rows

    def scan(self, table):
        return self.rows(f"tables/{table}/items")

    def query(self, table, index, equal=None, start=None, end=None, level=None):
        query = {"equal": equal and f"[{','.join(equal)}]", "from": start, "to": end}
        return self.rows(f"tables/{table}/indexes/{index}/items", level=level, **query)

    def read_changes(self, table, start, wait_ms=None, partition=None):
        changes = []
        while True:
            query = {"from": start, "waitMillis": wait_ms, "partition": partition}
            page = self.send("GET", f"tables/{table}/changes", **query)
            start = page["position"]
            if not page["changes"]:
                return {"changes": changes, "position": start}
            for it in page["changes"]:
                event = {name: it.get(name) and value_of(it[name]) for name in ("before", "after")}
                event |= {name: it[name] for name in ("version", "position")}
                changes.append(event | {"key": key_of(it), "time": millis(it["time"])})

    def follow_changes(self, count, **feed):
        return self.read_changes(**feed)["changes"][:count]

    def lock(self, name, lease_ms=None, wait_ms=None, owner=None):
        body = given(leaseMillis=lease_ms, waitMillis=wait_ms, owner=owner)
        held = self.send("POST", f"locks/{quote(name, safe='')}", body)
        self.claims[name] = held["claim"]
        return str(held["fencingToken"])

    def unlock(self, name):
        self.send("DELETE", f"locks/{quote(name, safe='')}/{self.claims.pop(name)}")

    def lock_holders(self, name):
        holders = self.send("GET", f"locks/{quote(name, safe='')}")["holders"]
        return [{"owner": each["owner"], "token": str(each["fencingToken"])} for each in holders]


def main():
    api = Api()
    for call in map(json.loads, sys.stdin):
        arguments = {name: call[name] for name in call.keys() - {"op", "seed", "complete"}}
        try:
            response = {"ok": getattr(api, call["op"])(**arguments)}
        except Rejected as error:
            response = error.response
        except Exception:
            response = {"failure": traceback.format_exc()}
        print(json.dumps(response), flush=True)


main()
