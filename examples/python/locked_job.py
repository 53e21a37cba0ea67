"""Adds 1 to a number under a lock that programs in any language share: python3 locked_job.py GATEWAY_URL ROUNDS"""
import json, sys, time, urllib.request


def call(method, path, value=None):
    body = None if value is None else json.dumps(value).encode()
    request = urllib.request.Request(sys.argv[1] + "/v1" + path, body, {"Content-Type": "application/json"}, method=method)
    with urllib.request.urlopen(request) as answer:
        return json.load(answer)


for _ in range(int(sys.argv[2])):
    token = call("POST", "/locks/job?wait=1m&about=python")["token"]
    count = call("GET", "/buckets/jobs/keys/count")
    time.sleep(0.02)  # Longer work renews its lock meanwhile, with PUT.
    call("PUT", f"/buckets/jobs/keys/count?fence={token}", count + 1)
    call("DELETE", f"/locks/job?token={token}")
