// SPDX-License-Identifier: Apache-2.0
// Builds a page as one unminified file, the same bytes on every machine.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { buildSync, version } from "esbuild";

import { catalogueFaults, sortCatalogue } from "./catalogue.js";

const root = fileURLToPath(new URL(".", import.meta.url));
const read = (name) => readFileSync(join(root, name), "utf8");
const sha256 = (text, encoding) => createHash("sha256").update(text).digest(encoding);

/** Paths are relative to this folder. `directives` are added to the Content Security Policy. */
export function buildPage(id, { entry, french, styles, template, directives, output }) {
  writeFileSync(join(root, french), sortCatalogue(read(french)));
  const { outputFiles, metafile, warnings } = buildSync({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    format: "iife",
    target: "es2022",
    charset: "utf8",
    legalComments: "inline",
    ignoreAnnotations: true, // package.json describes the voter's client, and would have worker.js dropped
    metafile: true,
    write: false,
  });
  if (warnings.length) process.exit(1);
  const speaking = Object.keys(metafile.inputs).filter((name) => /^(trustee\/page|trustee\/verify|checker)\/[^/]+$/.test(name) && name !== french);
  const faults = catalogueFaults(read(french), Object.fromEntries(speaking.map((name) => [name, read(name)])));
  if (faults.length) {
    console.error(faults.map((fault) => `${french}: ${fault}`).join("\n"));
    process.exit(1);
  }
  const script = `\n${outputFiles[0].text}`;
  const style = `\n${styles.map(read).join("\n")}`;
  if (/<\/script|<!--/i.test(script)) throw new Error("The script contains text that would end its element.");

  const policy = [
    "default-src 'none'",
    `script-src 'sha256-${sha256(script, "base64")}'`,
    `style-src 'sha256-${sha256(style, "base64")}'`,
    "require-trusted-types-for 'script'",
    ...directives,
    "img-src data:",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");

  // In the format of sha256sum, so that a stale build is found without npm.
  const sources = [...Object.keys(metafile.inputs), "build-page.js", "catalogue.js", `${id}/build.js`, ...styles, template]
    .sort()
    .map((name) => `${sha256(read(name), "hex")}  ${name}`)
    .join("\n");
  const licenses = [...new Set(Object.keys(metafile.inputs).flatMap((name) => name.match(/^.*\/vendor\//) ?? []))]
    .flatMap((folder) => readdirSync(join(root, folder)).filter((name) => name.startsWith("LICENSE")).map((name) => folder + name))
    .sort()
    .map((name) => `${name}:\n\n${read(name).trim()}`)
    .join("\n\n");

  const { version: release } = JSON.parse(read("package.json"));
  const parts = { release, version, sources, licenses, policy, style, script };
  const page = read(template).replace(/\{\{(\w+)\}\}/g, (_, name) => parts[name]);
  writeFileSync(process.argv[2] ?? join(root, output), page);
  console.log(`${sha256(page, "hex")}  ${id}.html`);
}
