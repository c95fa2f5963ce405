import contextlib
import json
import sys

import botocore.config
import botocore.exceptions
import botocore.session
from botocore.exceptions import BotoCoreError, ClientError

config = botocore.config.Config(connect_timeout=1, read_timeout=2, retries={"total_max_attempts": 1})
session = botocore.session.get_session()
servers = [
    session.create_client(
        "s3",
        "us-east-1",
        endpoint_url=f"http://{ip}:9000",
        aws_access_key_id="tester",
        aws_secret_access_key="testtest",
        config=config,
    )
    for ip in sys.argv[1].split(",")
]
turn, has_bucket = int(sys.argv[2]), False
for line in sys.stdin:
    op, s3, out = json.loads(line), servers[turn % len(servers)], {"type": "ok"}
    try:
        if not has_bucket:
            with contextlib.suppress(s3.exceptions.BucketAlreadyOwnedByYou):
                s3.create_bucket(Bucket="test")
            has_bucket = True
        if op["f"] == "read":
            out["value"] = int(s3.get_object(Bucket="test", Key=str(op["key"]))["Body"].read())
        else:
            s3.put_object(Bucket="test", Key=str(op["key"]), Body=str(op["value"]).encode())
    except s3.exceptions.NoSuchKey:
        out["value"] = None
    except (BotoCoreError, ClientError) as error:
        out, turn = {"type": "fail" if op["f"] == "read" else "info", "error": str(error)[:100]}, turn + 1
    # A connection that outlives a crash of its server would fail the next request, however late that comes.
    s3.close()
    print(json.dumps({"id": op["id"], **out}), flush=True)
