"""Stands in for ntfy.sh, and appends the address and the body of each message to the file `heard`."""

import ssl
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote


class Topic(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode().strip()
        with Path("heard").open("a", encoding="utf-8") as heard:
            heard.write(f"{self.client_address[0]} {unquote(self.path.replace('%0A', ' '))} {body}\n")
        self.send_response(200)
        self.end_headers()


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("services.crt", "services.key")
server = ThreadingHTTPServer(("", 443), Topic)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
