const assert = require("node:assert/strict");
const { join } = require("node:path");
const { test } = require("node:test");

test("an installation from git gets the same dependencies as one from the archive", () => {
  const needs = ({ name, engines, dependencies, peerDependencies, peerDependenciesMeta }) => ({
    name,
    engines,
    dependencies,
    peerDependencies,
    peerDependenciesMeta,
  });
  // The tests run in a copy of the package, and the script `test` passes the checkout.
  const root = process.env.LOGRAFT_CHECKOUT ?? join(__dirname, "../../..");

  assert.deepEqual(needs(require(join(root, "package.json"))), needs(require("../package.json")));
});
