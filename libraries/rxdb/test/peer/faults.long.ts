import assert from "node:assert/strict";
import { cp, rename, rm } from "node:fs/promises";
import { it } from "node:test";
import { setTimeout } from "node:timers/promises";
import { freeze } from "../chromium.js";
import { eventually } from "../node.js";
import { world } from "./world.js";

const { node } = world;

export default function faultTests(): void {
  it("reports the unconfirmed writes of evicted storage", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    await tab.insert({ id: "confirmed" });
    await tab.sync();
    await tab.goOffline();
    await tab.insert({ id: "lost" });
    await tab.vote("confirmed");

    const devtools = await tab.page.context().newCDPSession(tab.page);
    const storageTypes = "indexeddb,local_storage,cache_storage";
    await devtools.send("Storage.clearDataForOrigin", { origin: world.url, storageTypes });

    await assert.rejects(
      tab.run((app) => app.items.insert({ id: "later" })),
      /removed the storage/,
    );
    await tab.load();
    await tab.goOnline();
    assert.match(
      (await tab.problems())[0]?.message ?? "",
      /with 2 writes that no node had confirmed/,
    );
    assert.deepEqual(await world.converged(type, tab), [
      { id: "confirmed", title: null, votes: 0 },
    ]);
  });

  it("keeps the values that RxDB still has when only the commits are gone", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    await tab.insert({ id: "confirmed", votes: 2 });
    await tab.sync();
    await tab.goOffline();
    await tab.insert({ id: "lost", title: "mine" });

    await tab.page.evaluate(() => void indexedDB.deleteDatabase("defradb-peer-test"));
    await tab.awaitStatus({ state: "failed" });
    await tab.load();
    await tab.goOnline();

    assert.deepEqual(await world.converged(type, tab), [
      { id: "confirmed", title: null, votes: 2 },
    ]);
    const problems = (await tab.problems()).filter(({ key }) => key !== "");
    assert.deepEqual(
      problems.map((it) => [it.kind, it.mine?.title]),
      [["evicted", "mine"]],
    );
  });

  it("rejects writes while the quota is full, and receives the rest afterwards", async () => {
    const type = await world.addType();
    const tab = await world.newTab(type);
    const devtools = await tab.page.context().newCDPSession(tab.page);
    await devtools.send("Storage.overrideQuotaForOrigin", {
      origin: world.url,
      quotaSize: 1_000_000,
    });
    await (await tab.load()).sync();

    const { written, error } = await tab.run(async (app) => {
      const text = () => [...crypto.getRandomValues(new Uint32Array(10_000))].join();
      for (let count = 0; ; count++) {
        const failure = await app
          .insert({ id: `own-${count}`, title: text() })
          .then(() => "", String);
        if (failure || count === 500) {
          return { written: count, error: failure };
        }
      }
    });
    const title = [...crypto.getRandomValues(new Uint32Array(16_000))].join();
    await node.query(
      `mutation { create_${type}(input: {id: "remote", title: "${title}"}) { id } }`,
    );

    assert.match(error, /quota/);
    await eventually(async () => assert.match((await tab.status()).error ?? "", /quota/));
    await devtools.send("Storage.overrideQuotaForOrigin", { origin: world.url });
    await eventually(tab.sync);
    assert.equal((await world.converged(type, tab)).length, written + 1);
  });

  it("replaces a tab that freezes while it reads, which follows again when it thaws", async (t) => {
    const type = await world.addType();
    const leader = await world.join(type);
    const follower = await leader.another();
    await leader.insert({ id: "before" });
    await world.converged(type, leader, follower);

    const thaw = await freeze(t, leader.page, true);
    const inserted = follower.insert({ id: "during" }).then(() => "inserted");
    const beforeAbort = setTimeout(45_000, "waits for Chromium's abort", { ref: false });
    assert.equal(await Promise.race([inserted, beforeAbort]), "inserted");
    await eventually(follower.sync);

    assert.equal((await world.converged(type, follower)).length, 2);
    await thaw();
    await leader.insert({ id: "after" });
    assert.equal((await world.converged(type, leader, follower)).length, 3);
  });

  it("loses nothing when the page is reloaded in the middle of a sync", async () => {
    const type = await world.addType();
    const [ann, bob] = [await world.join(type), await world.join(type)];
    await Promise.all([ann.goOffline(), bob.goOffline()]);
    await ann.run((app) => app.fill(600));

    ann.cable.plug(true);
    await ann.load();
    await eventually(async () => assert.notEqual((await ann.status()).pending, 600));
    await ann.load();
    await eventually(ann.sync);
    bob.cable.plug(true);
    await bob.load();
    await eventually(async () =>
      assert.notEqual(await bob.run((app) => app.items.count().exec()), 0),
    );
    await bob.load();

    assert.equal((await world.converged(type, ann, bob)).length, 600);
  });

  it("gives a truncated node its documents back", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    await tab.run((app) => app.fill(3));
    await tab.remove("item-0");
    await tab.sync();
    await tab.goOffline();

    await node.run("client", "collection", "truncate", "--name", type);
    await node.query(`mutation { create_${type}(input: {id: "item-0", title: "new"}) { id } }`);
    await tab.goOnline();

    assert.match((await tab.problems())[0]?.message ?? "", /delete also removes/);

    assert.equal((await node.query(`{ ${type} { id } }`)).length, 2);
  });

  it("gives a restored node its lost commits back", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    await tab.insert({ id: "a", votes: 1 });
    await tab.sync();
    await node.kill();
    await cp(node.root, `${node.root}.old`, { recursive: true });
    await node.start();
    await tab.vote("a");
    await node.query(`mutation { create_${type}(input: {id: "b"}) { id } }`);
    await eventually(tab.sync);

    await node.kill();
    await rm(node.root, { recursive: true });
    await rename(`${node.root}.old`, node.root);
    await node.start();

    await eventually(tab.sync);
    assert.deepEqual(await world.converged(type, tab), [
      { id: "a", title: null, votes: 2 },
      { id: "b", title: null, votes: 0 },
    ]);
  });
}
