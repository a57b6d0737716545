// One address for several brokers, as a Kubernetes service gives it. It passes TLS through.
import { once } from "node:events";
import { connect, createServer } from "node:net";

/** `brokers` are addresses such as 127.0.0.1:7402. Connections go to the first one, until `use` names another. */
export async function startBalancer(port, brokers) {
  const sockets = new Set();
  let chosen = 0;
  const server = createServer((client) => {
    const { hostname, port } = new URL(`https://${brokers[chosen]}`);
    const broker = connect(port, hostname);
    for (const [from, to] of [
      [client, broker],
      [broker, client],
    ]) {
      sockets.add(from);
      from.pipe(to);
      from.on("error", () => to.destroy());
      from.on("close", () => sockets.delete(from));
    }
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  const use = (index) => {
    chosen = index;
    for (const socket of sockets) socket.destroy();
  };
  return { use, close: () => server.close() && use(0) };
}
