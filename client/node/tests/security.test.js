const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { once } = require("node:events");
const { mkdtempSync, readFileSync, rmSync, writeFileSync } = require("node:fs");
const { createSecureServer } = require("node:http2");
const { isIP } = require("node:net");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { test } = require("node:test");
const { Link } = require("../dist/connection");
const { readDirectory } = require("../dist/security");
const { SecurityReader } = require("../dist/security-reader");

test("files are UTF-8, with or without a byte order mark", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "lograft-security-"));
  context.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "ca.crt"), "\uFEFFPEM");
  writeFileSync(join(directory, "user"), "\uFEFFann\r\n");
  writeFileSync(join(directory, "password"), "\uFEFFgrün\r\n");

  const { ca, user, password } = readDirectory(directory);

  assert.deepEqual([ca, user, password], ["PEM", "ann", "grün"]);

  for (const bytes of [Buffer.from("green", "utf16le"), Buffer.from("grün", "latin1")]) {
    writeFileSync(join(directory, "password"), bytes);
    assert.throws(() => readDirectory(directory), /password is not UTF-8 text/);
  }
});

/** Probes a server at 127.0.0.1 whose certificate has these names, and returns the server name that it was sent. */
async function probeByAddress(context, names) {
  const directory = mkdtempSync(join(tmpdir(), "lograft-security-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const request =
    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=broker -keyout key -out cert -addext";
  execFileSync("openssl", [...request.split(" "), `subjectAltName=${names}`], { cwd: directory, stdio: "pipe" });
  const [key, cert] = ["key", "cert"].map((name) => readFileSync(join(directory, name)));

  let serverName;
  const server = createSecureServer({ key, cert }).on("stream", (stream) => {
    serverName = stream.session.socket.servername;
    stream.respond({ "content-type": "application/grpc", "grpc-status": "0" }, { endStream: true });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const link = new Link(`127.0.0.1:${server.address().port}`, new SecurityReader({ ca: cert }), "test", false);
  try {
    await link.probe(Infinity);
    return serverName;
  } finally {
    link.close();
    server.close();
  }
}

test("an IP address is not sent as the server name, which newer versions of Node.js refuse", async (context) => {
  assert.equal(isIP(await probeByAddress(context, "IP:127.0.0.1")), 0);
});

test("the certificate must have the IP address", async (context) => {
  await assert.rejects(
    probeByAddress(context, "IP:127.0.0.2,DNS:localhost,DNS:ip-address.invalid"),
    /IP: 127.0.0.1 is not in/,
  );
});
