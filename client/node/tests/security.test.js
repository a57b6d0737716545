const assert = require("node:assert/strict");
const { mkdtempSync, rmSync, writeFileSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { test } = require("node:test");
const { readDirectory } = require("../dist/security");

test("files are read as Windows saves them", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "lograft-security-"));
  context.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "ca.crt"), "\uFEFFPEM", "utf16le");
  writeFileSync(join(directory, "user"), "\uFEFFann\r\n");
  writeFileSync(join(directory, "password"), Buffer.from("\uFEFFgrün\r\n", "utf16le").swap16());

  const { ca, user, password } = readDirectory(directory);

  assert.deepEqual([ca, user, password], ["PEM", "ann", "grün"]);
});
