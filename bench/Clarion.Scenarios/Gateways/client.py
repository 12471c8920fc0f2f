"""usage: client.py PORT ADDRESSES SECONDS

Sends HTTP/1.1 requests for /small on 64 connections from the given number of loopback addresses, because wrk and
h2load cannot choose a source address. The output has wrk's format.
"""
import socket
import sys
import time

REQUEST = b"GET /small HTTP/1.1\r\nHost: bench\r\n\r\n"
BODY = b"x" * 100

port, addresses, seconds = map(int, sys.argv[1:])
connections = [
    socket.create_connection(("127.0.0.1", port), source_address=(f"127.0.0.{1 + index % addresses}", 0))
    for index in range(64)
]
for connection in connections:
    connection.sendall(REQUEST)
count = 0
deadline = time.monotonic() + seconds
while time.monotonic() < deadline:
    for connection in connections:
        response = b""
        while not response.endswith(BODY):
            data = connection.recv(4096)
            response += data
            if not data or not response.startswith(b"HTTP/1.1 200"):
                sys.exit(f"Unexpected response: {response!r}")
        connection.sendall(REQUEST)
    count += len(connections)
print(f"{count} requests in {seconds}s")
