import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium, type Page } from "playwright-core";
import { eventually } from "./node.js";

/** Starts Chromium. Its WebRTC connections use the loopback address, and no multicast DNS. */
export function launch() {
  const executablePath = (process.env.PATH ?? "")
    .split(delimiter)
    .map((folder) => join(folder, "chromium"))
    .find((file) => existsSync(file));
  assert.ok(executablePath, "chromium is not on the PATH");
  const args = [
    "--allow-loopback-in-peer-connection",
    "--disable-features=WebRtcHideLocalIpsWithMdns",
  ];
  return chromium.launch({ executablePath, args });
}

/** Returns the tasks that a page shows. */
export function shown(page: Page) {
  return page.locator("#tasks li").evaluateAll((rows) =>
    rows.map((row) => ({
      title: row.querySelector<HTMLInputElement>(".title")?.value,
      done: row.querySelector<HTMLInputElement>(".done")?.checked,
      votes: Number(row.querySelector(".vote")?.textContent?.slice(2)),
    })),
  );
}

export function task(page: Page, title: string) {
  return page.locator("#tasks li", { has: page.locator(`.title[value="${title}"]`) });
}

export async function add(page: Page, title: string): Promise<void> {
  await page.getByLabel("New task").fill(title);
  await page.getByLabel("New task").press("Enter");
  await task(page, title).waitFor();
}

export async function rename(page: Page, from: string, to: string): Promise<void> {
  await task(page, from).getByLabel("Title").fill(to);
  await page.keyboard.press("Enter");
  await task(page, to).waitFor();
}

export function awaitStatus(page: Page, text: string) {
  return eventually(async () => assert.equal(await page.getByRole("status").textContent(), text));
}
