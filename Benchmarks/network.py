#!/usr/bin/env python3
"""network.py PORT MILLISECONDS: distant and silent hosts, on loopback.

Prints two ports, and serves them until it is ended. The first leads to PORT, and delays every byte by so many
milliseconds in each direction. The second takes connections and never answers.
"""

import asyncio
import contextlib
import socket
import sys


async def carry(source: asyncio.StreamReader, sink: asyncio.StreamWriter, delay: float) -> None:
    loop = asyncio.get_running_loop()
    with contextlib.suppress(ConnectionError):
        while data := await source.read(65536):
            loop.call_later(delay, sink.write, data)
    loop.call_later(delay, sink.close)


async def serve(port: int, delay: float) -> None:
    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(carry(reader, far_writer, delay), carry(far_reader, writer, delay))

    distant = await asyncio.start_server(relay, "127.0.0.1", 0)
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as silent:
        print(distant.sockets[0].getsockname()[1], silent.getsockname()[1], flush=True)
        await distant.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve(int(sys.argv[1]), int(sys.argv[2]) / 1000))
