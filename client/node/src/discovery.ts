// Finds a first broker, and learns the others from it.

import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Connection, metadataService, PROBE_TIMEOUT_MS } from "./connection";
import { known, LograftError } from "./errors";
import type { BrokerEndpoint__Output as Endpoint } from "./generated/lograft/v1/BrokerEndpoint";

// A few are enough to fail over, and a fleet must not connect to every broker of a large cluster.
const LEARNED_MAX = 4;
const TIMEOUT_MS = 2_000;
const CHECK_MS = 10_000;
const REFRESH_MS = 300_000;

export async function findBroker(connection: Connection, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const failures: string[] = [];
    while (failures.length < connection.listed.length) {
      const link = connection.open();
      try {
        return await link.probe(Math.max(TIMEOUT_MS, timeoutMs));
      } catch (error) {
        if (!known(error).retriable) throw error;
        failures.push(known(error).message);
        connection.avoid(link);
      } finally {
        link.close();
      }
    }
    if (performance.now() >= deadline) {
      throw new LograftError("UNAVAILABLE", `no broker answers at its gRPC port: ${failures.join("; ")}`);
    }
    await sleep(500);
  }
}

/** Learns brokers now, after each failure and every few minutes, until the connection is closed. */
export async function followBrokers(connection: Connection): Promise<void> {
  await learnBrokers(connection);
  let due = performance.now() + REFRESH_MS;
  const checks = setInterval(() => {
    if (connection.isClosed) {
      clearInterval(checks);
    } else if (connection.isOutdated || performance.now() >= due) {
      due = performance.now() + REFRESH_MS;
      learnBrokers(connection).catch((error) => connection.warn(`the list of brokers was not renewed: ${error}`));
    }
  }, CHECK_MS).unref();
}

/**
 * Takes random brokers, so that clients spread. Each is tried first: behind a tunnel or NAT, an advertised address may
 * lead nowhere, or to another cluster.
 */
export async function learnBrokers(connection: Connection): Promise<void> {
  const asked = connection.address;
  const cluster = await describe(connection, asked, PROBE_TIMEOUT_MS);
  if (!cluster) return;
  connection.clusterId = cluster.clusterId;
  // There is nothing to learn, and the address that a container advertises may take the whole timeout.
  if (cluster.brokers.length === 1) return connection.prefer([asked]);
  const listed = connection.listed.map(comparable);
  const isOutside = cluster.brokers.some(
    (each) => each.externalEndpoint && listed.includes(comparable(addressOf(each.externalEndpoint))),
  );
  const addresses = cluster.brokers
    .filter(({ fenced, draining, controllerOnly }) => !(fenced || draining || controllerOnly))
    .map(({ endpoint, externalEndpoint }) => addressOf((isOutside && externalEndpoint) || (endpoint as Endpoint)));
  const chosen = Array.from(
    { length: Math.min(addresses.length, LEARNED_MAX) },
    () => addresses.splice(randomInt(addresses.length), 1)[0],
  );
  const found = await Promise.all(
    chosen.map(async (address) => (address === asked ? cluster : describe(connection, address))),
  );
  const learned = chosen.filter((_, i) => found[i]?.clusterId === cluster.clusterId);
  connection.prefer(learned.length > 0 ? learned : [asked]);
}

/** Undefined if no broker answers there, which is usual for a client outside the brokers' network. */
async function describe(connection: Connection, address: string, timeoutMs = TIMEOUT_MS) {
  const link = connection.open(address);
  try {
    return await link.call(metadataService.DescribeCluster, {}, timeoutMs);
  } catch (error) {
    known(error);
    return undefined;
  } finally {
    link.close();
  }
}

/** Gives all spellings of this machine one form. */
function comparable(address: string): string {
  return address.toLowerCase().replace(/^(127\.0\.0\.1|\[::1\]):/, "localhost:");
}

function addressOf({ host, port }: Endpoint): string {
  return host.includes(":") && !host.startsWith("[") ? `[${host}]:${port}` : `${host}:${port}`;
}
