const assert = require("node:assert/strict");
const { readFileSync } = require("node:fs");
const { join } = require("node:path");
const { test } = require("node:test");

// The tests run in a copy of the package, and the script `test` passes the checkout.
const root = process.env.LOGRAFT_CHECKOUT ?? join(__dirname, "../../..");

test("the package has Lograft's version, from git and from the archive", () => {
  const [, version] = readFileSync(join(root, "pom.xml"), "utf8").match(/^ {2}<version>(.*)<\/version>/m);

  assert.deepEqual(
    [require(join(root, "package.json")).version, require("../package.json").version],
    [version, version],
  );
});

test("an installation from git gets the same dependencies as one from the archive", () => {
  const needs = ({ name, engines, dependencies, peerDependencies, peerDependenciesMeta }) => ({
    name,
    engines,
    dependencies,
    peerDependencies,
    peerDependenciesMeta,
  });

  assert.deepEqual(needs(require(join(root, "package.json"))), needs(require("../package.json")));
});
