import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, before, describe, it, type TestContext } from "node:test";
import type { Browser, Page } from "playwright-core";
import { bundle, freeze, launch } from "./chromium.js";
import { addType, Device, onNode } from "./device.js";
import { eventually, node } from "./node.js";
import type * as site from "./site.js";

const OF_ANN = /belongs to did:oidc:ann/;

function call(page: Page, name: keyof typeof site, ...values: string[]) {
  return page.evaluate(`site.${name}(...${JSON.stringify(values)})`);
}

function awaitError(page: Page, pattern: RegExp) {
  return eventually(async () => assert.match(`${await call(page, "error")}`, pattern));
}

/** Returns the users who have written to a collection, in the order of their writes. */
async function writers(type: string): Promise<string[]> {
  const { results } = await node.call("GET", `changes?collections=${type}&fold=document`);
  return results.map((entry: { user: string }) => entry.user.replace("did:oidc:", ""));
}

export default function userTests(): void {
  describe("users", () => {
    let browser: Browser;
    const server = createServer((_, response) => response.end(""));
    before(async () => {
      server.listen(node.pagePort, "127.0.0.1");
      browser = await launch();
    });
    after(async () => {
      server.close().closeAllConnections();
      await browser.close();
    });

    async function twoTabsOfAnn(t: TestContext) {
      const type = await addType();
      const context = await browser.newContext();
      t.after(() => context.close());
      const load = async (page: Page, user: string) => {
        await page.goto(`http://127.0.0.1:${node.pagePort}`);
        await page.addScriptTag({ content: await bundle("test/site.ts", "site") });
        await call(page, "logIn", node.oidcToken(user));
        await call(page, "open", node.url, type);
      };
      const [leader, follower] = [await context.newPage(), await context.newPage()];
      for (const page of [leader, follower]) {
        await load(page, "ann");
        await call(page, "sync");
      }
      return { type, leader, follower, load };
    }

    for (const [other, removal] of [
      ["leading", "remove"],
      ["following", "remove"],
      ["frozen", "remove"],
      ["frozen", "removeWithoutAdapter"],
    ] as const) {
      it(`keeps a ${other} tab from the next user's database after ${removal}()`, async (t) => {
        const { type, leader, follower, load } = await twoTabsOfAnn(t);
        const [old, next] = other === "following" ? [follower, leader] : [leader, follower];
        const thaw = other === "frozen" ? await freeze(t, old) : undefined;

        await call(next, removal);
        if (thaw === undefined) {
          await awaitError(old, /was removed/);
        }
        await load(next, "bob");
        await call(next, "insert", "of-bob");
        await call(next, "sync");
        await thaw?.();

        await assert.rejects(call(old, "insert", "of-ann"), /was removed/);
        await assert.rejects(call(old, "sync"), /was removed/);
        await call(next, "sync");
        assert.deepEqual([await call(old, "ids"), await call(next, "ids")], [[], ["of-bob"]]);
        assert.deepEqual(await writers(type), ["bob"]);
      });
    }

    for (const role of ["leading", "following"]) {
      it(`refuses another user in a ${role} tab, and goes on in the user's own`, async (t) => {
        const { type, leader, follower, load } = await twoTabsOfAnn(t);
        const [bob, ann] = role === "leading" ? [leader, follower] : [follower, leader];

        await (bob === leader ? call(bob, "logIn", node.oidcToken("bob")) : load(bob, "bob"));

        await assert.rejects(call(bob, "insert", "of-bob"), OF_ANN);
        await assert.rejects(call(bob, "sync"), OF_ANN);
        await call(ann, "insert", "of-ann");
        await call(ann, "sync");
        await awaitError(bob, OF_ANN);
        assert.deepEqual([await call(ann, "ids"), await writers(type)], [["of-ann"], ["ann"]]);
      });
    }

    it("syncs in a tab with a valid token while that of the leading tab has expired", async (t) => {
      const { type, leader, follower } = await twoTabsOfAnn(t);

      await call(leader, "logIn", node.oidcToken("ann", -3600));
      await call(follower, "insert", "a");
      await call(follower, "sync");

      assert.deepEqual(await writers(type), ["ann"]);
    });

    it("neither loads nor drops documents as another user, and accepts a refreshed token", async (t) => {
      const type = await addType();
      let token = node.oidcToken("ann");
      const device = await Device.start(t, type, { token: () => token });
      await device.documents.insert({ id: "a", title: "a" });
      await device.sync();
      await device.disconnect();
      await node.call("POST", `collections/${type}`, { id: "b", title: "b" });

      for (token of [node.oidcToken("bob"), node.oidcToken("stranger", 900, [])]) {
        await device.reload();
        await assert.rejects(device.sync(), OF_ANN);
        assert.deepEqual(await device.all(), [{ id: "a", title: "a", votes: 0 }]);
      }
      token = node.oidcToken("ann", 1000);
      await device.vote("a");
      await device.sync();

      assert.deepEqual(await device.all(), await onNode(type));
      assert.deepEqual(await device.status(), { state: "live", pending: 0, denied: [] });
    });

    it("finds the user of a database that names it only with its batches", async (t) => {
      const type = await addType();
      const device = await Device.start(t, type, { token: node.oidcToken("ann") });
      await device.sync();
      await device.replication.stop();
      await device.documents.insert({ id: "a", title: "unsent" });
      await device.documents.database.collections.defradb_sync?.bulkRemove(["owner"]);

      device.settings.token = node.oidcToken("bob");
      await device.reload();
      await assert.rejects(device.sync(), OF_ANN);
      device.settings.token = node.oidcToken("ann");
      await device.reload();
      await device.sync();

      assert.deepEqual(await writers(type), ["ann"]);
    });
  });
}
