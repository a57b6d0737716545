// The page about clients, which names the one that floods the cluster.
import { setQuota } from "./access.js";
import { actions } from "./actions.js";
import { el, field, figures, heading, pager, pill, search, silence, table } from "./elements.js";
import { bytes, count, rate } from "./format.js";
import { feed } from "./requests.js";

/** @import { Page } from "./requests.js" */

/** A client stands out if it causes this share of all bytes or requests, and they are more than a trickle. */
const SHARE_MIN = 0.6;
const BYTES_RATE_MIN = 100_000;
const REQUESTS_RATE_MIN = 100;

/** @param {Pick<Traffic, "receivedBytesRate" | "sentBytesRate">} one */
const traffic = (one) => one.receivedBytesRate + one.sentBytesRate;
/** @param {Client} one */
const name = (one) => one.clientId || "(no client id)";

/** What a client causes most of, in words; empty if it does not stand out. @param {Client} one @param {Answers["clients"]} all */
function excess(one, all) {
  /** @param {number} own @param {number} total @param {number} least @param {string} what */
  const share = (own, total, least, what) =>
    all.clientCount > 1 && own >= least && own >= total * SHARE_MIN
      ? `${count((own / total) * 100)} % of all ${what}`
      : "";
  return [
    share(traffic(one), traffic(all), BYTES_RATE_MIN, `traffic (${bytes(traffic(one))}/s)`),
    share(one.requestsRate, all.requestsRate, REQUESTS_RATE_MIN, `requests (${rate(one.requestsRate)})`),
  ]
    .filter(Boolean)
    .join(" and ");
}

/** @type {Page} */
export const clients = (params, left) => {
  const { failure, part } = feed("clients", params, left);
  return [
    heading("Clients"),
    failure,
    part((all) => [
      ...all.busiest
        .filter((one) => excess(one, all))
        .map((one) =>
          el(
            "p",
            { class: "banner warn" },
            el("b", {}, name(one)),
            ` of user ${one.user} at ${one.host} causes ${excess(one, all)}.`,
          ),
        ),
      silence(all.silentBrokers),
      figures({
        Clients: count(all.clientCount),
        Connections: count(all.connectionCount),
        Requests: rate(all.requestsRate),
        "From clients": `${bytes(all.receivedBytesRate)}/s`,
        "To clients": `${bytes(all.sentBytesRate)}/s`,
      }),
    ]),
    search("clients", {}, field("Client id, user, host or software", "filter", params)),
    part((all) => [list(all), pager(all, "clients", params)]),
  ];
};

/** @param {Answers["clients"]} all */
function list(all) {
  /** @param {Client} one */
  const limit = ({ user, clientId, receivedBytesRate, sentBytesRate }) =>
    setQuota(all.denial, {
      user: user === "ANONYMOUS" && clientId ? "" : user,
      clientId,
      quota: sentBytesRate > receivedBytesRate ? "consumer_byte_rate" : "producer_byte_rate",
    });
  return table(
    all.rows,
    {
      Client: (one) =>
        el("span", {}, el("b", {}, name(one)), " ", one.throttledMsRate >= 1 ? pill("throttled", "warn") : ""),
      User: (one) => el("span", {}, one.user, el("div", { class: "faint" }, one.host)),
      Software: (one) =>
        el("span", {}, `${one.software} ${one.softwareVersion}`, el("div", { class: "faint" }, one.protocol)),
      "#Connections": (one) => count(one.connectionCount),
      "#Requests": (one) => rate(one.requestsRate),
      "#From client": (one) => `${bytes(one.receivedBytesRate)}/s`,
      "#To client": (one) => `${bytes(one.sentBytesRate)}/s`,
      "Share of traffic": (one) =>
        el("progress", { value: String(traffic(one)), max: String(Math.max(1, traffic(all))) }),
      "#": (one) => actions({ ...limit(one), title: `Set quota of ${name(one)}` }),
    },
    "No clients.",
    (one) => (excess(one, all) ? "warn" : ""),
  );
}
