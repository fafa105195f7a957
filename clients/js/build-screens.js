// SPDX-License-Identifier: Apache-2.0
// Bundles the scripts of the voter's screens with this client: unminified, and the same bytes on every machine.

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";

import { build, version } from "esbuild";

const root = fileURLToPath(new URL("../..", import.meta.url));
const SCREENS = "src/evote/web/_hosting/screens";
const CLIENT = "clients/js/src";
const output = process.argv[2] ?? join(root, SCREENS, "bundles");
const ENTRIES = [...["page", "proof", "qr-worker", "vote"].map((name) => `${SCREENS}/static/${name}.js`), `${CLIENT}/worker.js`];
const LICENCES = {
  [`${CLIENT}/vendor/noble-ed25519.js`]: `${CLIENT}/vendor/LICENSE-noble-ed25519`,
  [`${SCREENS}/static/qr.js`]: `${SCREENS}/static/LICENSE-qr`,
};
const read = (name) => readFileSync(join(root, name), "utf8");

/** The screens import the client from where a server puts it: beside their own folder. */
const client = {
  name: "client",
  setup: (bundler) =>
    bundler.onResolve({ filter: /^\.\.\/client\// }, ({ path, kind }) =>
      bundler.resolve(`./${path.slice("../client/".length)}`, { kind, resolveDir: join(root, CLIENT) }),
    ),
};

const sources = new Set(["clients/js/build-screens.js"]);
mkdirSync(output, { recursive: true });
for (const entry of ENTRIES) {
  const { outputFiles, metafile, warnings } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    format: "esm",
    charset: "utf8",
    legalComments: "none", // they are put at the top, whole
    plugins: [client],
    metafile: true,
    write: false,
  });
  if (warnings.length) process.exit(1);
  const [{ inputs }] = Object.values(metafile.outputs);
  const licences = Object.keys(inputs).flatMap((name) => LICENCES[name] ?? []);
  for (const name of [...Object.keys(metafile.inputs), ...licences]) sources.add(name);
  const header = [
    `// Made by esbuild ${version} from the files that the comments below name. Do not edit it.`,
    `// Those of ${CLIENT} are under Apache-2.0, and the others under GPL-3.0-or-later, unless a licence follows here.`,
    ...licences.map((name) => `/* ${name}:\n\n${read(name).trim()}\n*/`),
  ];
  writeFileSync(join(output, basename(entry)), `${header.join("\n")}\n\n${outputFiles[0].text}`);
}

// In the format of sha256sum, so that a stale build is found without npm.
const lines = [...sources].sort().map((name) => `${createHash("sha256").update(read(name)).digest("hex")}  ${name}\n`);
writeFileSync(join(output, "sources.txt"), lines.join(""));
