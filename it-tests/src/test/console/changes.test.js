// Each change of the console on a secure cluster: refused to vera, who may only look, and made by boss, an admin.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { refusedToVera, signedIn } from "./rights.js";
import { MARKUP, visitor } from "./visitor.js";

const browser = await launch();
after(() => browser.close());

const vera = await signedIn(browser, "vera");
const boss = await signedIn(browser, "boss");
const { page, open, press, submit, sees, row } = boss;
const USER = `${MARKUP} &=%`;

const gone = (name) => page.getByRole("row", { name }).waitFor({ state: "detached" });

/** Boss opens the dialog that vera could not. */
async function begin(address, title, path, form) {
  await refusedToVera(vera, address, title, path, form);
  await open(address);
  await press(title);
}

/** The dialog stays open, and shows the cause as text. */
async function refused(fields, cause) {
  await submit(fields);
  await page.getByRole("dialog").getByRole("alert").filter({ hasText: cause }).waitFor();
  assert.equal(await boss.markupCount(), 0);
}

const idOf = (list, filter) =>
  page.evaluate(async (url) => (await (await fetch(url)).json()).rows[0].id, `api/${list}?filter=${filter}`);

test("a topic is created", async () => {
  await refusedToVera(vera, "topics", "Create topic", "create-topic", { topic: "made" });

  await open("topics");
  await press("Create topic");
  await refused({ topic: MARKUP }, "INVALID_TOPIC");
  await refused({ topic: "made", settings: MARKUP }, "INVALID_CONFIG");
  await refused({ settings: "retention.ms=1d", partitions: "0" }, "partitions is 0");
  await submit({ partitions: "2", replicas: "1" });
  await sees("Retention 1 day");
  await row(/^1 ok/);
});

test("a broker's limit is changed and unset", async () => {
  const setting = "log.scrub.bytes.per.second";
  await begin("broker?id=1", `Change ${setting}`, "configure-broker", { setting, to: "1" });
  await refused({ to: MARKUP }, "INVALID_CONFIG");
  await submit({ to: "2MB" });
  await row(`${setting} 2 MiB/s all brokers`);
  await press(`Unset ${setting}`);
  await submit();
  await row(`${setting} 4 MiB/s default`);
});

test("a topic is configured and grown", async () => {
  const topic = { topic: "made" };
  await begin("topic-settings?topic=made", "Change retention.ms", "configure-topic", {
    ...topic,
    setting: "retention.ms",
    to: "1",
  });
  await refused({ to: MARKUP }, "INVALID_CONFIG");
  await submit({ to: "36h" });
  await row("retention.ms 1 day 12 h topic");
  await press("Unset retention.ms");
  await submit();
  await row("retention.ms 7 days default");

  await begin("topic?topic=made", "Add partitions to made", "grow-topic", { ...topic, partitions: "9" });
  await sees("Partitions cannot be removed again");
  await submit({ partitions: "3" });
  await row(/^2 ok/);
});

test("a record is produced", async () => {
  await begin("records?topic=made", "Produce a record to made", "produce", { topic: "made", value: "no" });
  await refused({ key: MARKUP, value: MARKUP, valueFormat: "hex" }, "not pairs of hexadecimal digits");
  await refused({ valueFormat: "text", partition: "7" }, "UNKNOWN_PARTITION");
  await submit({ headers: `${USER}\nsecond=2`, partition: "2" });
  await sees("The record is at offset 0 of partition 2.");
  await row(`2 0 ${MARKUP} ${MARKUP} 2`);
  await sees("1 read, 1 shown");
});

test("a topic is deleted once its name is typed", async () => {
  await begin("topic?topic=made", "Delete topic made", "delete-topic", { topic: "made" });
  await page.getByLabel("Type made to confirm").fill(MARKUP);
  assert.ok(await page.getByRole("dialog").getByRole("button", { name: "Delete" }).isDisabled());
  await submit({ typed: "made" });
  await sees("Topic made is deleted.");
  await open("topic?topic=made");
  await sees("UNKNOWN_TOPIC");
});

test("a group's offsets are reset and deleted, and then the group", async () => {
  const group = `${MARKUP} &?#%`;
  const address = `group?${new URLSearchParams({ group })}`;
  await begin(address, `Reset offsets of ${group}`, "reset", { group, offsets: "hostile:0=1" });
  await refused({ to: "latest", topic: MARKUP }, "has committed nothing in <img");
  await submit({ topic: "hostile" });
  await page.getByRole("dialog").getByRole("row", { name: "hostile-0 0 5" }).waitFor();
  await submit();
  await row("hostile-0 5 5 0");

  await begin(address, `Delete offsets of ${group}`, "delete-offsets", { group, topic: "hostile" });
  await refused({ topic: MARKUP }, "has committed nothing in <img");
  await submit({ topic: "hostile:0" });
  await gone("hostile-0");
  await row("orders-1 150");

  await begin(address, `Delete group ${group}`, "delete-group", { group });
  await submit();
  await row("billing");
  // Only the whole suite has the flood, whose consumer is in "invoicing".
  const others = (await boss.column(1)).filter((name) => name !== "invoicing");
  assert.deepEqual(others, ["billing"]);
});

test("a group of tokens gets a role, and loses it", async () => {
  await begin("users", "Give roles to a group", "add-group", { group: "/eve", roles: "admin" });
  await refused({ group: "/support" }, "at least one role");
  await submit({ roles: "viewer" });
  await row(/^Group:\/support none viewer/);
  await press("Set the roles of Group:/support");
  await submit({ roles: "" });
  await gone("Group:/support");
});

test("a user is created, and gets a role, a password and a block", async () => {
  const user = { user: USER };
  await begin("users", "Create user", "create-user", { user: "eve", password: "x" });
  await refused({ user: "vera", password: "x" }, "exists already");
  await submit({ user: USER, password: "first" });
  await begin("users", `Set the roles of ${USER}`, "set-roles", { ...user, roles: "admin" });
  await submit({ roles: `viewer, ${MARKUP}` });
  await row(`${USER} set ${MARKUP} viewer`);
  await begin("users", `Set the password of ${USER}`, "set-password", { ...user, password: "x" });
  await submit({ password: `hush${USER}` });
  await sees("The password is set.");

  await begin("users", `Block ${USER}`, "block-user", user);
  await submit();
  await row(`${USER} blocked`);
  const newcomer = await visitor(browser);
  await newcomer.open("events");
  await newcomer.signIn(USER, `hush${USER}`);
  await newcomer.sees("is blocked");
  await begin("users", `Unblock ${USER}`, "unblock-user", user);
  await submit();
  await gone(`${USER} blocked`);
  await newcomer.signIn(USER, `hush${USER}`);
  await newcomer.sees(`Sign out ${USER}`);
  await newcomer.page.close();
});

test("an ACL is created and deleted", async () => {
  const acl = { principal: USER, permission: "deny", operation: "read", resource: `group:${MARKUP}*` };
  await begin("acls", "Create ACL", "create-acl", acl);
  await refused({ ...acl, resource: `${MARKUP}:x` }, "is not a valid type of resource");
  await refused({ ...acl, host: MARKUP }, "is not an IP address");
  await refused({ ...acl, operation: "write", host: "127.0.0.9" }, "can never match");
  await submit({ ...acl, host: "127.0.0.9" });
  await row(`User:${USER} deny read group:${MARKUP}* 127.0.0.9`);
  const title = `Delete ACL: deny User:${USER} to read group:${MARKUP}*`;
  await begin("acls", title, "delete-acl", { id: await idOf("acls", "deny") });
  await submit();
  await gone("deny read");
});

test("a quota is set and deleted", async () => {
  const quota = { user: USER, clientId: MARKUP, quota: "consumer_byte_rate", limit: "2000000" };
  await begin("quotas", "Set quota", "set-quota", quota);
  await refused({ ...quota, limit: MARKUP }, "not a number");
  await submit(quota);
  await row(`${USER} ${MARKUP} consumer_byte_rate 2 MB/s`);
  await begin("quotas", `Delete quota consumer_byte_rate of ${USER}, ${MARKUP}`, "delete-quota", {
    id: await idOf("quotas", ""),
  });
  await submit();
  await sees("No quotas.");
});

test("a deleted user is blocked, and has nothing else", async () => {
  await begin("users", `Delete user ${USER}`, "delete-user", { user: USER });
  assert.equal(await boss.markupCount(), 0);
  await submit();
  // The block keeps out the user's certificates and tokens.
  await row(`${USER} blocked`);
  await begin("users", `Unblock ${USER}`, "unblock-user", { user: USER });
  await submit();
  await gone(USER);
});

test("no script failed or was smuggled in, and nothing came from outside", () => {
  assert.deepEqual([...boss.mishaps, ...vera.mishaps], []);
});
