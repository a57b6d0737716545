// The table of all pages. A new page is a file of its own, and a line here.
import { acls, quotas, users } from "./access.js";
import { broker } from "./broker.js";
import { clients } from "./clients.js";
import { cluster, events } from "./cluster.js";
import { group, groups } from "./groups.js";
import { mirror, mirrors } from "./mirrors.js";
import { queue, queues } from "./queues.js";
import { records } from "./records.js";
import { rights, role, roles } from "./roles.js";
import { subject, subjects } from "./schemas.js";
import { storage } from "./storage.js";
import { topic, topicSettings } from "./topic.js";
import { moves, topics } from "./topics.js";
import { transactions } from "./transactions.js";

/** @import { Page } from "./requests.js" */

/**
 * The entries of the menu, each with its pages by their names in the address. An entry opens its first page.
 * @type {Record<string, Record<string, Page>>}
 */
export const MENU = {
  Cluster: { cluster, broker },
  Topics: { topics, topic, records, "topic-settings": topicSettings },
  Groups: { groups, group },
  Moves: { moves },
  Events: { events },
  Transactions: { transactions },
  Clients: { clients },
  Queues: { queues, queue },
  Access: { users, roles, role, acls, quotas },
  Mirrors: { mirrors, mirror },
  Storage: { storage },
  Schemas: { subjects, subject },
  "Your rights": { rights },
};

/** The entries whose pages need the right to describe the cluster. */
export const OF_CLUSTER = ["Cluster", "Moves", "Events", "Clients", "Access", "Mirrors", "Storage"];
