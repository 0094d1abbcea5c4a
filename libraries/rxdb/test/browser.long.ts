import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { it, type TestContext } from "node:test";
import type { BrowserContext } from "playwright-core";
import { serveExample } from "../example/server.js";
import { add, awaitStatus, bundle, launch, rename, shown, task } from "./chromium.js";
import { addType, onNode } from "./device.js";
import { eventually, node } from "./node.js";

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

  it("ends with equal data in two browsers, of which one was offline and reloaded", async (t) => {
    await node.call("POST", "schema", await readFile("example/schema.graphql", "utf8"));
    const site = await serveExample(node.url, node.pagePort);
    t.after(site.close);
    const browser = await launchFor(t);
    const errors: Error[] = [];
    const open = async (context: BrowserContext) => {
      context.setDefaultTimeout(90_000);
      const page = (await context.newPage()).on("pageerror", (error) => errors.push(error));
      await page.goto(site.url);
      return page;
    };
    const logIn = async (name: string) => {
      const page = await open(await browser.newContext({ viewport: { width: 720, height: 400 } }));
      await page.getByLabel("Token").fill(await node.apiKey(name));
      await page.getByRole("button", { name: "Log in" }).click();
      await awaitStatus(page, "live");
      await page.evaluate(async () => void (await navigator.serviceWorker.ready));
      return page;
    };
    const [ann, bob] = [await logIn("ann"), await logIn("bob")];
    for (const title of ["Buy tea", "Fix the roof", "Call the bank"]) {
      await add(ann, title);
    }
    await task(bob, "Call the bank").waitFor();

    await bob.context().setOffline(true);
    await bob.reload();
    await awaitStatus(bob, "offline");
    const secondTab = await open(bob.context());
    for (const page of [bob, secondTab, ann]) {
      await task(page, "Fix the roof").getByTitle("Vote").click();
    }
    await rename(bob, "Buy tea", "Buy green tea");
    await add(secondTab, "Water <b>plants</b>");
    await rename(ann, "Buy tea", "Buy black tea");
    await task(ann, "Fix the roof").getByLabel("Done").check();
    await task(ann, "Call the bank").getByText("Delete").click();
    await awaitStatus(secondTab, "offline, 3 unsent");
    await bob.reload();
    await awaitStatus(bob, "offline, 3 unsent");
    await awaitStatus(ann, "live");
    await bob.context().setOffline(false);

    await bob.getByText('Your title "Buy green tea" conflicts with "Buy black tea".').waitFor();
    await awaitStatus(bob, "live");
    await bob.screenshot({ path: "target/example.png" });
    await secondTab.close(); // it has talked to the node since the reload of the first tab
    await bob.getByText("Keep mine").click();
    const expected = [
      { title: "Buy green tea", done: false, votes: 0 },
      { title: "Fix the roof", done: true, votes: 3 },
      { title: "Water <b>plants</b>", done: false, votes: 0 },
    ];
    await eventually(async () => {
      const rows = await node.query("{ Task(order: {id: ASC}) { title done votes } }");
      const stored = rows.map((it) => ({ ...it, done: it.done ?? false, votes: it.votes ?? 0 }));
      assert.deepEqual([stored, await shown(ann), await shown(bob)], Array(3).fill(expected));
    });
    assert.deepEqual(errors, []);
  });
}
