"""A guestbook in Python: the same cluster, from a language of its own.

Settles concurrent entries by taking them all, and retries at other nodes by the rules of docs/protocol.md. Needs
Debian's protobuf-compiler, protobuf-compiler-grpc, python3-grpcio and python3-protobuf (or grpcio-tools from PyPI), and
the messages generated from proto/:

    protoc -I proto --python_out=OUT --grpc_out=OUT \\
        --plugin=protoc-gen-grpc=$(which grpc_python_plugin) proto/coterie/v1/*.proto
    PYTHONPATH=OUT COTERIE_CLUSTER=127.0.0.1:7400,127.0.0.1:7401 python3 examples/python/guestbook.py NAME
"""

import json
import os
import random
import sys
import time
import uuid

import grpc
from coterie.v1 import common_pb2, kv_pb2, kv_pb2_grpc
from coterie.v1.common_pb2 import Error

BUCKET = "guestbook"
KEY = b"entries"

ATTEMPT_SECONDS = 3
CALL_SECONDS = 30
# This attempt did nothing, and another one may succeed.
PASSING = {Error.CODE_UNAVAILABLE, Error.CODE_NOT_READY, Error.CODE_OVERLOADED, Error.CODE_BEHIND}
# This attempt did nothing, and no other one would succeed. Any further code leaves a write in doubt.
FINAL = {
    Error.CODE_INVALID,
    Error.CODE_VERSION_MISMATCH,
    Error.CODE_FENCED,
    Error.CODE_CURSOR_EXPIRED,
    Error.CODE_FORBIDDEN,
    Error.CODE_WRONG_CLUSTER,
    Error.CODE_BUCKET_EXISTS,
    Error.CODE_BUCKET_UNKNOWN,
}


class Failed(Exception):
    """A call has ended without success. With `in_doubt`, its write may have been applied, or may still be."""

    def __init__(self, message, in_doubt):
        super().__init__(f"{message} ({'the write is in doubt' if in_doubt else 'nothing was written'})")
        self.in_doubt = in_doubt


def error_of(failure):
    """The error that the node has sent. Without one, nobody knows what became of the attempt."""
    trailer = dict(failure.trailing_metadata() or ()).get("coterie-error-bin")
    if trailer is None:
        return Error(code=Error.CODE_IN_DOUBT, message=failure.details())
    return Error.FromString(trailer)


class Client:
    def __init__(self, addresses):
        options = [("grpc.max_receive_message_length", 8 << 20), ("grpc.max_reconnect_backoff_ms", 1000)]
        self.nodes = [kv_pb2_grpc.KvServiceStub(grpc.insecure_channel(each, options)) for each in addresses]
        # By bucket and key: the operations that were sent more than once.
        self.attempted_again = {}

    def call(self, method, request, writes=False, seconds=CALL_SECONDS):
        """Sends the same request to one node after the other, until one answers or the time is over."""
        end = time.monotonic() + seconds
        pause = 0.05
        while True:
            try:
                return getattr(self.nodes[0], method)(request, timeout=ATTEMPT_SECONDS)
            except grpc.RpcError as failure:
                error = error_of(failure)
            if writes and error.code not in PASSING | FINAL:
                request.retry = True
            wait = max(pause * random.uniform(0.5, 1.5), error.retry_after_ms / 1000)
            if error.code in FINAL or time.monotonic() + wait > end:
                # A refusal is about its own attempt. An earlier one that is in doubt stays so.
                raise Failed(error.message, writes and request.retry)
            self.nodes.append(self.nodes.pop(0))
            time.sleep(wait)
            pause = min(2 * pause, 1)

    def get(self, bucket, key):
        again = self.attempted_again.get((bucket, key), [])
        return self.call("Get", kv_pb2.GetRequest(bucket=bucket, key=key, attempted_again=again))

    def put(self, bucket, key, value, context):
        """All attempts have one operation id and one start time, so they are one write."""
        topology = self.call("GetTopology", kv_pb2.GetTopologyRequest())
        request = kv_pb2.PutRequest(
            bucket=bucket,
            key=key,
            value=json.dumps(value, allow_nan=False).encode(),
            encoding=common_pb2.ENCODING_JSON,
            context=context,
            operation_id=uuid.uuid4().bytes,
            begun_at_ms=topology.wall_ms,
        )
        response = None
        try:
            # A later retry could undo a delete that the nodes have forgotten.
            seconds = min(CALL_SECONDS, topology.collect_grace_ms / 1000 / 2)
            response = self.call("Put", request, writes=True, seconds=seconds)
            return response
        finally:
            if request.retry or (response is not None and response.attempted_again):
                self.attempted_again.setdefault((bucket, key), []).append(request.operation_id)


def read(client):
    """All entries that anybody wrote, and the context that covers them."""
    response = client.get(BUCKET, KEY)
    entries = sorted({entry for sibling in response.siblings for entry in json.loads(sibling.value)})
    return entries, response.context


def main():
    client = Client(os.environ.get("COTERIE_CLUSTER", "127.0.0.1:7400").split(","))
    try:
        entries, context = read(client)
        receipt = client.put(BUCKET, KEY, sorted({*entries, sys.argv[1]}), context).receipt
    except Failed as failed:
        sys.exit(str(failed))
    print("durable on", len(receipt.acknowledged), "nodes", file=sys.stderr)
    print(json.dumps(read(client)[0]))


if __name__ == "__main__":
    main()
