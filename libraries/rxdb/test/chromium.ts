import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import { delimiter, join } from "node:path";
import type { TestContext } from "node:test";
import { build } from "esbuild";
import { chromium, type Page } from "playwright-core";
import { eventually, listen } from "./node.js";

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

const bundles = new Map<string, string>();

/** Bundles a module for a page. Its exports become the properties of a global variable. */
export async function bundle(entry: string, globalName?: string): Promise<string> {
  const options = { entryPoints: [entry], bundle: true, globalName };
  const text =
    bundles.get(entry) ?? (await build({ ...options, write: false })).outputFiles[0]?.text ?? "";
  bundles.set(entry, text);
  return text;
}

/** Stops a tab in a synchronous request, and returns the function that lets it continue. */
export async function freeze(t: TestContext, page: Page): Promise<() => Promise<void>> {
  const server = createServer();
  const url = `http://127.0.0.1:${await listen(server)}`;
  t.after(() => server.close().closeAllConnections());
  const frozen = page.evaluate((target) => {
    const request = new XMLHttpRequest();
    request.open("GET", target, false);
    request.send();
  }, url);
  const [, response] = await once(server, "request");
  return () => {
    response.setHeader("Access-Control-Allow-Origin", "*").end();
    return frozen;
  };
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
