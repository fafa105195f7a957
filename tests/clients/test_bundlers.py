# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed package casts votes from its example page, built without configuration, behind its example portal."""

from __future__ import annotations

import json
import re
import runpy
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser, Page

from evote.box import BallotBox
from support import honest_server as office
from support.node import CLIENT, ROOT, node, npm, run
from support.site_browser import chromium
from support.waiting import DEADLINE
from support.web_api import HOST, current_plan, serve

pytestmark = pytest.mark.exhaustive
TOOLS = Path(__file__).parent / "bundlers"
SECRET = "shared by the portal and the service"
PORTAL = """
import { createServer } from "node:http";
import { portal } from "./portal.mjs";
const voterOf = (request) => request.headers.cookie?.split("=")[1];
const server = createServer(portal({ voterOf, ...JSON.parse(process.argv[1]) }));
server.listen(0, "127.0.0.1", () => console.log(server.address().port));
"""
MISUSE = """
// @ts-expect-error: the types are not `any`
await client.vote(1, 2);
"""
NEXT_PAGE = """"use client";
import { useEffect, useState } from "react";
import { BackgroundClient } from "@evote/client";
export default function Page() {
  const [code, setCode] = useState();
  useEffect(() => {
    const client = new BackgroundClient("/vote/v1", { voter: "ada" });
    client.open("ELECTION").then(() => client.vote("one", "blank")).then(({ code }) => setCode(code));
    return () => client.close();
  }, []);
  return <p id="code">{code}</p>;
}
"""


@dataclass
class Portal:
    url: str
    service: str
    box: BallotBox
    browser: Browser
    folder: Path

    @contextmanager
    def visit(self, voter: str, contest: str, **options: object) -> Iterator[Page]:
        with self.browser.new_context(**options) as context:
            context.set_default_timeout(1000 * DEADLINE)
            context.add_cookies([{"name": "session", "value": voter, "url": self.url}])
            page = context.new_page()
            page.on("console", lambda message: print(message.text))
            page.goto(f"{self.url}/?contest={contest}")
            yield page

    def build(self, project: Path, command: str) -> None:
        for folder in (project / "dist", self.folder):
            shutil.rmtree(folder, ignore_errors=True)
        run(*command.split(), cwd=project)
        self.folder.mkdir()
        for name in ("index.html", "style.css"):
            shutil.copy(project / name, self.folder)
        shutil.copytree(project / "dist", self.folder, dirs_exist_ok=True)

    def vote(self, voter: str, contest: str, *, workers: int = 1) -> None:
        with self.visit(voter, contest) as page:
            page.get_by_label("Blank vote").check()
            for name in ("Continue", "Cast my vote"):
                page.get_by_role("button", name=name).click()
            self.expect_counted(page, workers)
        assert self.box.status(voter)[contest] == "voted"

    def expect_counted(self, page: Page, workers: int = 1) -> None:
        code = page.inner_text("#code:not(:empty)")
        self.box.publish(forced=True)
        assert len(self.box.find(code)) == 1
        assert len(page.workers) == workers


@pytest.fixture
def portal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Portal]:
    election = office.open_office(tmp_path / "election", current_plan("public"))
    for name, value in {"ELECTION": str(election), "HOST": HOST, "PORTAL_SECRET": SECRET}.items():
        monkeypatch.setenv(name, value)
    example, folder = runpy.run_path(str(CLIENT / "example" / "service.py")), tmp_path / "served"
    with example["box"] as box, serve(example["app"]) as service, chromium() as browser:
        given = {"election": box.public.id.hex(), "service": service, "secret": SECRET, "folder": str(folder)}
        command = [node(), "--input-type=module", "-e", PORTAL, json.dumps(given)]
        with subprocess.Popen(command, cwd=CLIENT / "example", stdout=subprocess.PIPE) as process:
            try:
                url = f"http://127.0.0.1:{int(process.stdout.readline())}"
                yield Portal(url, service, box, browser, folder)
            finally:
                process.terminate()


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    """The package's files as a fresh clone has them, in a git repository."""
    clone = tmp_path / "clone"
    shutil.copytree(CLIENT, clone / "clients" / "js", ignore=shutil.ignore_patterns("node_modules"))
    for name in ("package.json", ".gitignore"):
        shutil.copy(ROOT / name, clone)
    settings = ("-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")
    for words in ("init", "add .", "commit -m Client", "clean -fdx"):
        run("git", *settings, *words.split(), cwd=clone)
    return clone


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Path]:
    (project := tmp_path / "page").mkdir()
    (project / "package.json").write_text('{"type": "module"}')
    yield project
    shutil.rmtree(project)  # hundreds of megabytes


def packed(clone: Path) -> Path:
    return clone / npm("pack", "./clients/js", "--silent", cwd=clone).strip()


def install(project: Path, *packages: object) -> None:
    """Install the client, and copy the example out of the installed package."""
    npm("install", *packages, cwd=project)
    (example,) = (project / "node_modules" / "@evote" / "client").rglob("example")
    shutil.copytree(example, project, dirs_exist_ok=True)


def test_js_client_installed_from_file_or_git_votes_with_each_bundler(
    portal: Portal, clone: Path, project: Path
) -> None:
    """One test, so that parallel runs install the tools only once."""
    shutil.copytree(TOOLS, project, dirs_exist_ok=True)
    readme = (CLIENT / "README.md").read_text(encoding="utf-8")
    first, _ = re.findall(r"```js\n(.+?)```", readme, re.DOTALL)
    (project / "readme.ts").write_text(first + MISUSE, encoding="utf-8")
    (project / "worker.ts").write_text('import "@evote/client/worker";')
    esbuild, webpack = "esbuild vote.js --bundle --outdir=dist", "webpack ./vote.js --output-filename vote.js"
    (advised,) = re.findall(r"^esbuild .+", readme, re.MULTILINE)
    own_worker = advised.replace("worker=@evote/client/worker", "worker.ts")
    for contest, source, module, commands in (
        ("one", packed(clone), "nodenext", (esbuild, advised, webpack)),
        ("two", f"git+{clone.as_uri()}", "preserve", (own_worker, "vite build")),
    ):
        install(project, source)
        assert (project / "node_modules/@evote/client/clients").exists() == (contest == "two")
        strict = f"--strict --noEmit --allowJs --checkJs --target es2022 --module {module}"
        run("tsc", *strict.split(), "readme.ts", "worker.ts", "vote.js", cwd=project)
        for voter, command in zip(("bea", "cyd", "ada"), commands, strict=False):
            portal.build(project, command)
            portal.vote(voter, contest, workers=int(command != esbuild))
    vote_in_french_by_keyboard_and_lose_the_receipt(portal, project / "node_modules/axe-core/axe.min.js")
    for api in (f"{portal.url}/vote", portal.service):  # only the portal's session names a voter
        assert (
            httpx.get(
                f"{api}/v1/voter", headers={"Portal-Voter": "ada"}, trust_env=False, timeout=DEADLINE
            ).status_code
            == 401
        )


def vote_in_french_by_keyboard_and_lose_the_receipt(portal: Portal, axe: Path) -> None:
    def reads(text: str, *keys: str) -> None:
        page.get_by_text(text).wait_for()
        if not page.evaluate("'axe' in window"):
            page.evaluate(axe.read_text(encoding="utf-8"))
        assert page.evaluate("async () => (await axe.run({preload: false})).violations") == []
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        for key in keys:
            page.keyboard.press(key)

    with portal.visit("ada", "two", locale="fr-FR", viewport={"width": 320, "height": 640}) as page:
        page.context.route("**/ballot", lambda route: route.fulfill(response=route.fetch(), body="Wi-Fi"))
        reads("Faites votre choix", "Tab", "Space", "Tab", "Enter")
        reads("Confirmez votre vote", "Tab", "Enter")
        reads("pas encore confirmé")
        assert portal.box.status("ada")["two"] == "voted"
        page.context.unroute("**/ballot")
        page.reload()
        portal.expect_counted(page)
        reads("Vous avez voté", "Tab", "Enter")
        reads("a été trouvé dans la liste du serveur")
        assert (page.url, page.evaluate("sessionStorage.length")) == (f"{portal.url}/r", 0)


@pytest.mark.parametrize("major", [5, 6, 7])
def test_js_client_builds_and_votes_with_older_vite(
    portal: Portal, clone: Path, project: Path, major: int
) -> None:
    install(project, f"git+{clone.as_uri()}#path:clients/js", f"vite@{major}")
    portal.build(project, "vite build")
    portal.vote("ada", "one")


def test_js_client_builds_and_votes_with_nextjs(portal: Portal, clone: Path, project: Path) -> None:
    install(project, packed(clone), "next@16", "react@19", "react-dom@19")
    (project / "app").mkdir()
    (project / "app" / "page.js").write_text(NEXT_PAGE.replace("ELECTION", portal.box.public.id.hex()))
    layout = "export default ({ children }) => <html><body>{children}</body></html>;"
    (project / "app" / "layout.js").write_text(layout)
    run("next", "build", cwd=project)
    shutil.copytree(project / ".next" / "static", portal.folder / "_next" / "static")
    shutil.copy(project / ".next" / "server" / "app" / "index.html", portal.folder)
    with portal.visit("ada", "one", bypass_csp=True) as page:  # Next writes inline scripts
        portal.expect_counted(page)
