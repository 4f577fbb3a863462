// Prints how long each page takes from its first request until it shows all its data, in a new tab.
// Usage: node scripts/time-pages.ts URL PAGE..., with the URL that 'ashlar ui' prints.
import { chromium, type Page } from "@playwright/test";
import config from "../playwright.config.ts";

const [address, ...pages] = process.argv.slice(2);
if (!address) throw new Error("Usage: node scripts/time-pages.ts URL PAGE...");
const browser = await chromium.launch(config.use?.launchOptions);
for (const path of pages) {
  const tab = await browser.newPage({ viewport: config.use?.viewport });
  await tab.goto(address);
  await settled(tab);
  await tab.evaluate((hash) => history.replaceState(null, "", hash), `#${path}`);
  const start = performance.now();
  await tab.reload();
  await settled(tab);
  const seconds = ((performance.now() - start) / 1000).toFixed(2);
  console.log(`page ${path}: errors and seconds ${await tab.getByRole("alert").count()} ${seconds}`);
  await tab.close();
}
await browser.close();

async function settled(tab: Page): Promise<void> {
  await tab.waitForFunction(() => document.querySelector("nav") && !document.querySelector('[aria-label="Loading"]'));
}
