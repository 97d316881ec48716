"""Measures the CPU time of the Python client's reads with other HTTP libraries as its transport.

Run it with local_node.py. The libraries get a prepared request, which slightly favors them.
"""

import asyncio
import http.client
import inspect
import os
import statistics
from time import process_time

import aiohttp
import gamutdb
import httpx
import urllib3
from gamutdb._responses import Response

ADDRESS = os.environ["GAMUT_ADDRESS"]
ROUNDS, WARM_UP, READS = 25, 5, 200
PATH = "/v1/tables/scratch/items/bench"
URL = f"http://{ADDRESS}{PATH}"
HEADERS = {
    "Gamut-Timeout-Millis": "2000",
    "Accept-Encoding": "identity",
    "Cache-Control": "no-transform",
}


def table(connect, send=None):
    db = connect(ADDRESS)
    if send:
        db._cluster._encode = lambda *_: None
        db._pool.send = send
    return db.table("scratch")


async def compare(connect, libraries):
    tables = {name: table(connect, send) for name, send in {"httptools": None, **libraries}.items()}
    times = {name: [] for name in tables}
    for _ in range(ROUNDS):
        for name, each in tables.items():
            start = process_time()
            for _ in range(READS):
                item = each.get("bench")
                assert (await item if inspect.iscoroutine(item) else item).value["text"]
            times[name].append(1e6 * (process_time() - start) / READS)
    for name, measured in times.items():
        ratios = [a / b for a, b in zip(measured, times["httptools"], strict=True)][WARM_UP:]
        low, median, high = (f"{q - 1:+.0%}" for q in statistics.quantiles(ratios))
        micros = statistics.median(measured[WARM_UP:])
        print(f"{connect.__name__}, {name}: {micros:.0f} µs, {median} ({low} to {high})")


async def main():
    table(gamutdb.connect).put("bench", {"text": "x" * 245})
    connection, pool = (
        http.client.HTTPConnection(ADDRESS, timeout=60),
        urllib3.connection_from_url(URL),
    )
    blocking, concurrent = httpx.Client(trust_env=False), httpx.AsyncClient(trust_env=False)

    def with_http_client(_):
        connection.request("GET", PATH, headers=HEADERS)
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())

    def with_urllib3(_):
        response = pool.urlopen("GET", PATH, headers=HEADERS, retries=False, timeout=60)
        return Response(response.status, response.headers, response.data)

    def with_httpx(_):
        response = blocking.get(URL, headers=HEADERS)
        return Response(response.status_code, response.headers, response.content)

    async def with_async_httpx(_):
        response = await concurrent.get(URL, headers=HEADERS)
        return Response(response.status_code, response.headers, response.content)

    async def with_aiohttp(_):
        async with session.get(URL, headers=HEADERS, allow_redirects=False) as response:
            return Response(response.status, response.headers, await response.read())

    libraries = {"http.client": with_http_client, "urllib3": with_urllib3, "httpx": with_httpx}
    await compare(gamutdb.connect, libraries)
    async with aiohttp.ClientSession(cookie_jar=aiohttp.DummyCookieJar()) as session:
        await compare(gamutdb.connect_async, {"aiohttp": with_aiohttp, "httpx": with_async_httpx})


if __name__ == "__main__":
    asyncio.run(main())
