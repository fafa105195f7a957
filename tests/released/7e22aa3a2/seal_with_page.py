"""Made `trustee.html.xz` and `sealed-with-page.tar.xz`: a toy election that three saved pages of 7e22aa3a2 sealed on its server.

    git archive 7e22aa3a2 | tar -x -C OLD
    PYTHONPATH=OLD/src:OLD/tests python seal_with_page.py

The archive has the server's folder and, for each trustee, the token, the activation code and what the browser stored.
`tests/clients/test_trustee_page_own_copy.py` goes on with it.
"""
# ruff: noqa
import json, lzma, tarfile, tempfile
from pathlib import Path

import evote
from evote.software import software
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.hosted import TRUSTEES, HostedElection
from support.site_browser import chromium
from support.trustee_tour import make_key_and_seal

HERE, PAGE = Path(__file__).parent, Path(evote.__file__).parent / "web" / "trustee.html"
MEMORY = """return (async () => {
  const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const database = await done(indexedDB.open("evote-trustee"));
  const store = () => database.transaction("memory").objectStore("memory");
  const [keys, values] = [await done(store().getAllKeys()), await done(store().getAll())];
  return JSON.stringify(keys.map((key, at) => [key, values[at]]), (_, value) => (value instanceof Uint8Array ? { bytes: [...value] } : value));
})();"""

assert software().digest.hex().startswith("529b65ac"), "this is not the release"
with tempfile.TemporaryDirectory() as folder:
    root = Path(folder)
    hosted, committee = HostedElection.create(root / "server"), {}
    with chromium() as browser, hosted.serve():
        for name in TRUSTEES:
            trustee = committee[name] = BrowserTrustee(ChromiumTab(browser.new_context(locale="en-GB").new_page()), now=hosted.clock.now)
            trustee.link = hosted.link(name)
            trustee.open(PAGE.as_uri())
            trustee.paste_link()
        make_key_and_seal(hosted, list(committee.values()))
        kept = {name: {"token": hosted.token(name), "code": trustee.code, "memory": trustee.tab.run(MEMORY)} for name, trustee in committee.items()}
    (root / "trustees.json").write_text(json.dumps(kept, indent=1))
    with tarfile.open(HERE / "sealed-with-page.tar.xz", "w:xz") as archive:
        for name in ("server", "trustees.json"):
            archive.add(root / name, name)
(HERE / "trustee.html.xz").write_bytes(lzma.compress(PAGE.read_bytes(), preset=9))
