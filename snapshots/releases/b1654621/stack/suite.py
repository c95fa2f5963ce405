"""Two tests that know nothing of faults, with results as JUnit XML. With ONCE, the first of them cannot run twice."""

import json
import os
import sys
from http.client import HTTPConnection
from pathlib import Path


def call(method, path):
    connection = HTTPConnection("front", timeout=5)
    connection.request(method, path)
    answer = connection.getresponse()
    return answer.status, json.load(answer)


def an_item_is_kept():
    assert not os.environ.get("ONCE") or call("GET", "/items")[1]["count"] == 0, "there are old items"
    status, item = call("POST", "/items")
    assert status == 201
    assert call("GET", f"/items/{item['id']}")[0] == 200, "the item is missing"


def nothing_is_invented():
    assert call("GET", "/items/none")[0] == int(os.environ.get("MISSING") or 404), "it has another status"


cases = ""
for test in (an_item_is_kept, nothing_is_invented):
    try:
        test()
        cases += f'<testcase name="{test.__name__}"/>'
    except (AssertionError, OSError, KeyError) as error:
        cases += f'<testcase name="{test.__name__}"><failure message="{error}"/></testcase>'
Path("/tmp/results.xml").write_text(f"<testsuite>{cases}</testsuite>")
sys.exit("failure" in cases)
