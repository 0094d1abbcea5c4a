import assert from "node:assert/strict";

import { createServer } from "node:http";
import { it, type TestContext } from "node:test";

import { bundle, launch } from "./chromium.js";
import { addType, onNode } from "./device.js";
import { node } from "./node.js";

async function launchFor(t: TestContext) {
  const browser = await launch();
  t.after(() => browser.close());
  return browser;
}

export default function browserTest(): void {
  it("migrates tombstones and unsent writes in IndexedDB", async (t) => {
    const type = await addType("done: Boolean");
    const content = await bundle("test/versions.ts", "versions");
    const site = createServer((_, response) => response.end("")).listen(node.pagePort, "127.0.0.1");
    t.after(() => site.close().closeAllConnections());
    const page = await (await launchFor(t)).newPage();
    const target = JSON.stringify({ url: node.url, token: await node.apiKey("versions"), type });
    const run = async (version: string) => {
      await page.goto(`http://127.0.0.1:${node.pagePort}`);
      await page.addScriptTag({ content });
      return page.evaluate(`versions.${version}(${target})`);
    };

    await run("first");
    const problems = await run("second");

    assert.deepEqual(problems, []);
    assert.deepEqual(
      await onNode(type),
      ["dropped", "edited"].map((id) => ({ id, title: id, votes: 2 })),
    );
  });
}
