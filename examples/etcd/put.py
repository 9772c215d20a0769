"""put.py URL KEY VALUE: a write through etcd's HTTP gateway, which takes JSON with keys in base64. Fails unless it is acknowledged."""
import base64
import http.client
import json
import sys

key, value = (base64.b64encode(word.encode()).decode() for word in sys.argv[2:])
server = http.client.HTTPConnection(sys.argv[1].split("//")[1], timeout=5)
try:
    server.request("POST", "/v3/kv/put", json.dumps({"key": key, "value": value}))
    sys.exit(server.getresponse().status != 200)
except (OSError, http.client.HTTPException):
    sys.exit(1)
