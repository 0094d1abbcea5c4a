import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import { delimiter, join } from "node:path";
import type { TestContext } from "node:test";
import { build } from "esbuild";
import { chromium, type Page } from "playwright-core";
import { listen } from "./node.js";

/** Starts Chromium. Its WebRTC connections use the loopback address, and no multicast DNS. */
export function launch() {
  const args = [
    "--allow-loopback-in-peer-connection",
    "--disable-features=WebRtcHideLocalIpsWithMdns",
  ];
  return chromium.launch({ executablePath: onPath("chromium"), args });
}

/** Returns the file of the first of these programs that is installed. */
export function onPath(...programs: string[]): string {
  const folders = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
  const found = programs
    .flatMap((program) => folders.map((folder) => join(folder, program)))
    .find((file) => existsSync(file));
  assert.ok(found, `${programs.join(" or ")} is not on the PATH`);
  return found;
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

/** Stops a tab that has called `allowFreezing`, and returns the function that lets it continue. */
export async function freeze(t: TestContext, page: Page, whileReading = false) {
  const server = createServer();
  const url = `http://127.0.0.1:${await listen(server)}`;
  t.after(() => server.close().closeAllConnections());
  const frozen = page.evaluate(`freezeTab("${url}", ${whileReading})`);
  const [, response] = await once(server, "request");
  return () => {
    response.setHeader("Access-Control-Allow-Origin", "*").end();
    return frozen;
  };
}
