# SPDX-License-Identifier: GPL-3.0-or-later
"""The example portal forwards the browser client's headers, and no claim of who is signed in."""

from __future__ import annotations

import json
import re

import pytest

from support.node import CLIENT, node, run

PROGRAM = """
import { once } from "node:events";
import { createServer } from "node:http";
import { portal } from "./example/portal.mjs";

async function serve(handler) {
  const server = createServer(handler).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}
const service = await serve((request, response) => response.end(JSON.stringify(request.headers)));
const url = await serve(portal({ voterOf: () => undefined, service }));
const answer = await fetch(`${url}/vote/v1/ballot`, { method: "POST", headers: JSON.parse(process.argv[1]) });
process.stdout.write(await answer.text(), () => process.exit());
"""


@pytest.mark.e2e
def test_portal_forwards_every_header_of_the_client_but_not_its_own() -> None:
    sources = "".join(path.read_text() for path in (CLIENT / "src").glob("*.js"))
    wanted = {name.lower() for name in re.findall(r'"(Evote-\w+)"', sources)}
    assert wanted >= {"evote-for", "evote-mark"}
    sent = dict.fromkeys([*wanted, "portal-voter", "portal-secret", "cookie"], "x")
    received = json.loads(run(node(), "--input-type=module", "-e", PROGRAM, json.dumps(sent)))
    assert received.keys() & sent.keys() == wanted
