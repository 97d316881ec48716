"""A TCP proxy between clients and nodes that loses responses."""

import asyncio
import random
import threading


class Proxy:
    def __init__(self, targets):
        self.drop_next = False
        """Whether to close the connection instead of passing on the next response."""
        self.drop_rate = 0.0
        self.dropped = 0
        self.is_swallowing = False
        """Whether to discard all responses and leave the connections open."""
        self._is_refusing = False
        self._writers = set()
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()
        self.addresses = [self._call(self._listen(target)) for target in targets]

    def _call(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()

    def reset(self, refuse=False):
        """Closes all connections and ends all faults. With `refuse`, it accepts no new ones."""

        async def close():
            self._is_refusing = refuse
            self.drop_next, self.drop_rate, self.is_swallowing = False, 0.0, False
            for writer in list(self._writers):
                writer.transport.abort()

        self._call(close())

    async def _listen(self, target):
        async def serve(from_client, to_client):
            try:
                if not self._is_refusing:
                    port = int(target.split(":")[1])
                    from_node, to_node = await asyncio.open_connection("127.0.0.1", port)
                    self._writers.add(to_client)
                    await asyncio.gather(
                        self._copy(from_client, to_node, False),
                        self._copy(from_node, to_client, True),
                    )
            except OSError:
                pass  # The node is down.
            finally:
                self._writers.discard(to_client)
                to_client.close()

        server = await asyncio.start_server(serve, "127.0.0.1", 0)
        return f"localhost:{server.sockets[0].getsockname()[1]}"

    async def _copy(self, reader, writer, is_response):
        try:
            while data := await reader.read(65536):
                if is_response and (self.drop_next or random.random() < self.drop_rate):
                    self.drop_next = False
                    self.dropped += 1
                    break
                if not (is_response and self.is_swallowing):
                    writer.write(data)
                    await writer.drain()
        except OSError:
            pass  # The other direction ends too.
        finally:
            writer.close()
