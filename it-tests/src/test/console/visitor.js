// A browser's page on the console, with the steps that the tests share.
export const CONSOLE = process.env.CONSOLE;
export const MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";

/** Its `mishaps` collects failed scripts, smuggled ones, and requests to other sites. */
export async function visitor(browser) {
  const page = await browser.newPage({ ignoreHTTPSErrors: true, permissions: ["clipboard-read", "clipboard-write"] });
  page.setDefaultTimeout(60_000);
  const mishaps = [];
  page.on("pageerror", (error) => mishaps.push(error));
  page.on("dialog", (dialog) => mishaps.push(dialog.message()));
  page.on("console", (line) => /Content Security Policy/.test(line.text()) && mishaps.push(line.text()));
  page.on("request", (request) => {
    const url = request.url();
    if (![CONSOLE, "data:", "blob:"].some((start) => url.startsWith(start))) mishaps.push(url);
  });
  const dialog = page.getByRole("dialog");
  const button = (name) => page.getByRole("button", { name, exact: true });
  return {
    page,
    mishaps,
    button,
    open: (address) => page.goto(`${CONSOLE}/#${address}`),
    sees: (text) => page.getByText(text).first().waitFor(),
    row: (name) => page.getByRole("row", { name }).first().waitFor(),
    follow: (name) => page.getByRole("link", { name, exact: true }).first().click(),
    press: (name) => button(name).click(),
    column: (number) => page.locator(`tbody td:nth-child(${number})`).allTextContents(),
    picture: (name) => page.screenshot({ path: `../../../target/console/${name}.png` }),
    markupCount: () => page.locator("main img, body script, dialog img, #notices img").count(),
    /** Fills in the open dialog by the names of its fields, and confirms it. */
    async submit(fields = {}) {
      for (const [name, value] of Object.entries(fields)) {
        const field = dialog.locator(`[name="${name}"]`);
        const isChoice = (await field.evaluate((element) => element.tagName)) === "SELECT";
        await (isChoice ? field.selectOption(value) : field.fill(value));
      }
      await dialog.locator("button[type=submit]").click();
    },
    async signIn(user, password) {
      await page.getByLabel("User").fill(user);
      await page.getByLabel("Password").fill(password);
      await page.keyboard.press("Enter");
    },
  };
}
