"""A to-do service on the HTTP gateway: python3 todo.py PORT GATEWAY_URL...  (examples/README.md has its requests.)"""
import http.client, http.server, sys, time, urllib.parse, uuid


def call(method, path, query, item=None, headers={}):
    """Asks one gateway after the other, until an answer is final."""
    for gateway in sys.argv[2:] * 50:
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(gateway).netloc, timeout=10)
        try:
            connection.request(method, f"/v1/buckets/todos{path}?{urllib.parse.urlencode(query)}", item, headers)
            answer = connection.getresponse()
            if "Retry-After" not in answer.headers:
                return answer.status, answer.read()
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(0.2)
    return 504, b""


class Todos(http.server.BaseHTTPRequestHandler):
    def serve(self):
        user, _, key = urllib.parse.unquote(self.path[1:]).partition("/")
        item, fresh = self.rfile.read(int(self.headers["Content-Length"] or 0)), f"{time.time_ns()}-{uuid.uuid4()}"
        if self.command == "GET":
            status, body = call("GET", "/keys", {"group": user, "limit": 20, "after": key})
        elif self.command == "POST":  # Nobody else has this key, so a 412 means that an earlier attempt has created it.
            status, _ = call("PUT", "/key", {"group": user, "key": fresh}, item, {"If-None-Match": "*", "Content-Type": "application/json"})
            status, body = 201 if status == 412 else status, fresh.encode()
        else:
            headers = {"If-Match": self.headers["If-Match"] or "", "Idempotency-Key": fresh, "Content-Type": "application/json"}
            status, body = call(self.command, "/key", {"group": user, "key": key}, item, headers)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = do_DELETE = serve


http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Todos).serve_forever()
