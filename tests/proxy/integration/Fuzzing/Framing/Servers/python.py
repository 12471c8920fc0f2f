"""The Python servers of the framing fuzzer. RealServer.cs describes the output, and FuzzRequest.cs the replies."""

import http.server
import json
import sys
import threading
import time

OUTPUT_LOCK = threading.Lock()


def get_reply(target):
    parts = target.split("/")
    return parts[3] if len(parts) > 3 else "Sized"


def get_status(target):
    parts = target.split("/")
    return int(parts[4]) if len(parts) > 5 and parts[3] != "Early" else 404


def create_body(target):
    return f"HTTP/1.1 200 OK\r\nx-target: /forged{target}\r\ncontent-length: 0\r\n\r\n".encode("latin-1")


def report(connection, line, body, is_complete):
    with OUTPUT_LOCK:
        print(json.dumps([connection, line, body.decode("latin-1"), is_complete]), flush=True)


def application(environ, start_response):
    """Serves gunicorn's requests. Like many WSGI applications, it returns a body for every method and status."""
    target = environ["RAW_URI"]
    if target == "/echo":
        # Django reads only as many bytes as this variable declares.
        start_response("200 OK", [("x-declared-length", environ.get("CONTENT_LENGTH", "none"))])
        yield environ["wsgi.input"].read()
        return

    reply = get_reply(target)
    received = b""
    is_complete = False
    try:
        if reply != "Early":
            while data := environ["wsgi.input"].read(1024):
                received += data
            is_complete = len(received) == int(environ.get("CONTENT_LENGTH", len(received)))
    finally:
        report(int(environ["REMOTE_PORT"]), f"{environ['REQUEST_METHOD']} {target}", received, is_complete)

    body = create_body(target)
    headers = [("x-target", target)]
    # gunicorn does not chunk these statuses, and no proxy can detect a body that is not declared.
    if reply != "Chunked" or get_status(target) in (204, 304):
        headers.append(("content-length", str(len(body))))
    start_response(f"{get_status(target)} Status", headers)
    # An empty part sends the headers, so the body arrives separately.
    yield b""
    time.sleep(0.005)
    if reply == "Truncated":
        raise RuntimeError("The request asked for this failure.")
    yield body


class Handler(http.server.BaseHTTPRequestHandler):
    """Reads a body only for the methods that usually have one. http.server parses an unread body as a request."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, received=b"", is_complete=False):
        report(self.client_address[1], self.requestline, received, is_complete)
        body = create_body(self.path)
        self.send_response_only(get_status(self.path))
        self.send_header("x-target", self.path)
        self.send_header("content-length", str(len(body)))
        if self.close_connection:
            self.send_header("connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def read_and_respond(self):
        if "transfer-encoding" in self.headers or get_reply(self.path) == "Early":
            self.close_connection = True
            self.respond()
            return
        length = int(self.headers.get("content-length", 0))
        received = self.rfile.read(length)
        self.respond(received, len(received) == length)

    def send_error(self, code, message=None, explain=None):
        report(self.client_address[1], self.requestline, b"", False)
        self.close_connection = True

    do_GET = do_HEAD = do_OPTIONS = do_DELETE = respond
    do_POST = do_PUT = do_PATCH = read_and_respond


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


if __name__ == "__main__":
    Server(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
