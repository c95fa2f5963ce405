import json
import sys

import pymysql

ips, turn, db = sys.argv[1].split(","), int(sys.argv[2]), None
for line in sys.stdin:
    op, sent = json.loads(line), False
    try:
        if db is None:
            db = pymysql.connect(
                host=ips[turn % len(ips)], user="root", autocommit=True, connect_timeout=1, read_timeout=2
            ).cursor()
            if not db.execute("show databases like 't'") or not db.execute("show tables from t"):
                db.execute("create database if not exists t")
                db.execute("create table if not exists t.s (n int primary key)")
        if op["f"] == "add":
            sent = True
            db.execute("insert into t.s values (%s)", op["value"])
            out = {"type": "ok"}
        else:
            db.execute("select n from t.s")
            out = {"type": "ok", "value": [n for (n,) in db.fetchall()]}
    except (pymysql.Error, OSError) as error:
        out, db, turn = {"type": "info" if sent else "fail", "error": str(error)[:100]}, None, turn + 1
    print(json.dumps({"id": op["id"], **out}), flush=True)
