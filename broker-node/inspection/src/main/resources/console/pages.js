// The table of the core's pages. A new page is a file of its own, and a line here.
import { acls, quotas, users } from "./access.js";
import { broker } from "./broker.js";
import { clients } from "./clients.js";
import { cluster, events } from "./cluster.js";
import { group, groups } from "./groups.js";
import { OPTION_ENTRIES } from "./option-pages.js";
import { records } from "./records.js";
import { rights, role, roles } from "./roles.js";
import { topic, topicSettings } from "./topic.js";
import { moves, topics } from "./topics.js";
import { transactions } from "./transactions.js";

/** @import { Page } from "./requests.js" */

/**
 * The core's entries of the menu, each with its pages by their names in the address. An entry opens its first page.
 * @type {Record<string, Record<string, Page>>}
 */
const CORE_MENU = {
  Cluster: { cluster, broker },
  Topics: { topics, topic, records, "topic-settings": topicSettings },
  Groups: { groups, group },
  Moves: { moves },
  Events: { events },
  Transactions: { transactions },
  Clients: { clients },
  Access: { users, roles, role, acls, quotas },
  "Your rights": { rights },
};

/**
 * The whole menu, with the entries of the broker's options.
 * @type {Record<string, Record<string, Page>>}
 */
export const MENU = {};
for (const [text, pages] of Object.entries(CORE_MENU)) addEntry(text, pages);

/** Adds an entry after those of the options that stand before it. @param {string} text @param {Record<string, Page>} pages */
function addEntry(text, pages) {
  for (const entry of OPTION_ENTRIES.filter(({ before }) => before === text)) addEntry(entry.text, entry.pages);
  MENU[text] = pages;
}

/** The entries whose pages need the right to describe the cluster. */
export const OF_CLUSTER = ["Cluster", "Moves", "Events", "Clients", "Access"];
for (const entry of OPTION_ENTRIES) if (entry.ofCluster) OF_CLUSTER.push(entry.text);
