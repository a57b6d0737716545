// The machine's own Chromium, headless.
import { execSync } from "node:child_process";
import { chromium } from "playwright-core";

export const launch = (...more) =>
  chromium.launch({
    executablePath: execSync("command -v chromium").toString().trim(),
    args: ["--disable-gpu", "--no-proxy-server", ...more],
  });
