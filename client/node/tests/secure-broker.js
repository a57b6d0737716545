// A gRPC server with TLS that gives each stream a ticket, and notes the credentials of its calls.

const { execFileSync } = require("node:child_process");
const { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { promisify } = require("node:util");
const { Metadata, Server, ServerCredentials, status } = require("@grpc/grpc-js");
const { logService } = require("../dist/connection");

const NEW_CERTIFICATE =
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -addext subjectAltName=IP:127.0.0.1";

/** The result's directory is a security directory with the token "first". */
exports.secureBroker = async (context, { asksForCertificate = false } = {}) => {
  const directory = mkdtempSync(join(tmpdir(), "lograft-security-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const read = (name) => readFileSync(join(directory, name));
  const write = (name, content) => {
    writeFileSync(join(directory, "next"), content);
    renameSync(join(directory, "next"), join(directory, name));
  };
  for (const name of asksForCertificate ? ["ca", "first", "second"] : ["ca"]) {
    const words = `${NEW_CERTIFICATE} -subj /CN=${name} -keyout ${name}.key -out ${name}.crt`;
    execFileSync("openssl", words.split(" "), { cwd: directory, stdio: "pipe" });
  }
  if (!asksForCertificate) write("token", "first");

  const broker = { directory, read, write, ca: read("ca.crt"), streams: [], refusals: 0, renewals: 0 };
  const userOf = (call) =>
    asksForCertificate
      ? call.getAuthContext().sslPeerCertificate.subject.CN
      : call.metadata.get("authorization")[0].slice(7);
  const stream = (call) => {
    const opened = { call, credential: userOf(call), isOpen: true, requests: 0 };
    const headers = new Metadata();
    headers.set("lograft-renewal-ticket", String(broker.streams.push(opened) - 1));
    call.sendMetadata(headers);
    call.on("cancelled", () => (opened.isOpen = false));
    call.on("end", () => call.end()).on("data", () => opened.requests++);
  };
  const RenewCredentials = (call, answer) => {
    broker.renewals++;
    if (broker.refusals-- > 0) return answer({ code: status.UNAVAILABLE, details: "planted" });
    for (const ticket of call.request.tickets) broker.streams[ticket].credential = userOf(call);
    answer(null, {});
  };
  const Transact = (call, answer) => answer(null, { records: [{ topic: (broker.transactedAs = userOf(call)) }] });

  const server = new Server();
  context.after(() => server.forceShutdown());
  broker.sendGoAway = () => server.tryShutdown(() => {});
  server.addService(logService, { Publish: stream, Subscribe: stream, Work: stream, RenewCredentials, Transact });
  const clients = asksForCertificate ? Buffer.concat([read("first.crt"), read("second.crt")]) : null;
  const tls = ServerCredentials.createSsl(
    clients,
    [{ private_key: read("ca.key"), cert_chain: broker.ca }],
    asksForCertificate,
  );
  broker.address = `127.0.0.1:${await promisify(server.bindAsync.bind(server))("127.0.0.1:0", tls)}`;
  return broker;
};
