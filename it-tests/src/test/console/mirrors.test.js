// The pages about mirrors, with the mirror that ConsoleTest has created.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { MARKUP, visitor } from "./visitor.js";

const browser = await launch();
const { page, mishaps, open, sees, row, follow, press, submit, picture, markupCount } = await visitor(browser);
after(() => browser.close());

test("the key 0 opens the list of mirrors", async () => {
  await open("");
  await page.getByRole("link", { name: "Mirrors" }).waitFor();
  await page.keyboard.press("0");
  await row(/^east 127.0.0.1:\d+ running 1 0 0 /);
});

test("a mirror shows how far each partition is copied", async () => {
  await follow("east");
  await row(/^archive-0 mirroring 0 0 0 /);
  await row(/^archive-1 mirroring 3 3 0 /);
  await picture("mirror");
  await follow("archive-1");
  await sees("Topic archive");
});

test("a mirror is paused, resumed, promoted and deleted", async () => {
  await open("mirror?mirror=east");
  await press("Delete mirror east");
  await submit();
  await page.getByRole("dialog").getByText("UNSAFE_CHANGE").waitFor();
  await press("Cancel");
  await press("Throttle mirror east");
  await submit({ throttle: "5000000" });
  await sees("The throttle of mirror east is changed.");
  await press("Pause mirror east");
  await submit();
  await press("Resume mirror east");
  await submit();
  await sees("Mirror east is resumed.");
  await press("Promote mirror east");
  await page.emulateMedia({ colorScheme: "dark" });
  await picture("promote");
  await submit({ typed: "east" });
  await sees("Mirror east has made 2 partitions writable.");
  await page.reload();
  await press("Delete mirror east");
  await submit();
  await sees("No mirrors.");
});

test("an unknown mirror is named as text", async () => {
  await open(`mirror?mirror=${encodeURIComponent(MARKUP)}`);
  await sees("UNKNOWN_MIRROR");
  assert.equal(await markupCount(), 0);
});

test("no script failed or was smuggled in, and nothing came from outside", () => {
  assert.deepEqual(mishaps, []);
});
