// What both modes promise.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { eventually } from "../node.js";
import type { Settings } from "./site.js";
import { MODES, type Mode, world } from "./world.js";

const { node } = world;
const INTEGER = { type: "integer" };

export async function joinIn(mode: Mode, fields = "", settings: Partial<Settings> = {}) {
  const type = await world.addType(fields);
  const tab = await (await world.newTabIn(mode, type, settings)).load();
  await tab.sync();
  return {
    type,
    tab,
    stored: (names: string) => node.query(`{ ${type}(order: {id: ASC}) { ${names} } }`),
  };
}

export default function contractTests(): void {
  for (const mode of MODES) {
    describe(`the contract, as a ${mode}`, () => {
      it("finds a time by the written text, in the writer's browser and in another", async () => {
        const settings = { properties: { due: { type: "string" } } };
        const { type, tab } = await joinIn(mode, "due: DateTime", settings);
        const dues = ["2030-03-01T00:00:00.000Z", "2030-03-01T00:00:00.120Z"];
        await Promise.all(dues.map((due, n) => tab.insert({ id: `${n}`, due })));
        await tab.sync();
        const other = await (await world.newTabIn(mode, type, settings)).load();
        await other.sync();

        for (const each of [tab, other]) {
          assert.deepEqual(
            (await each.all()).map(({ due }) => due),
            dues,
          );
        }
      });

      it("saves a document again that was read before its sync", async () => {
        const { tab, stored } = await joinIn(mode, "size: Int @default(int: 5)", {
          properties: { size: INTEGER },
        });

        await tab.run(async ({ items, peer }) => {
          let item = await items.insert({ id: "a" });
          for (const values of [{ size: 6, votes: 1 }, { title: "b" }, { votes: 3 }]) {
            await peer.sync();
            item = await item.patch(values);
          }
          await peer.sync();
        });

        assert.deepEqual(
          [await stored("title size votes"), await tab.problems()],
          [[{ title: "b", size: 6, votes: 3 }], []],
        );
      });

      it("rejects a save over the change of another user", async () => {
        const { type, tab } = await joinIn(mode);
        await tab.run(async (app) => Reflect.set(app, "held", await app.items.insert({ id: "a" })));
        await tab.sync();
        await node.query(`mutation { update_${type}(input: {votes: 5}) { id } }`);
        await tab.sync();

        await assert.rejects(
          tab.run((app) => Reflect.get(app, "held").patch({ votes: 1 })),
          /CONFLICT/,
        );
      });

      it("starts again as an effect does, and sends the writes of a pause", async () => {
        const { tab, stored } = await joinIn(mode);
        await assert.rejects(
          tab.run((app) => app.start()),
          /already replicated|has a peer/,
        );

        await tab.run(async (app) => {
          await app.peer.stop();
          await app.insert({ id: "paused" });
          const first = app.start();
          void first.then((it) => it.stop());
          app.peer = await app.start();
        });
        await tab.insert({ id: "resumed" });
        await tab.sync();

        assert.deepEqual(await stored("id"), [{ id: "paused" }, { id: "resumed" }]);
      });

      it("starts again at once in a tab that does not lead", { timeout: 60_000 }, async () => {
        const { tab } = await joinIn(mode);

        const other = await tab.another({ isStrict: true });

        await other.awaitStatus({ state: "live" });
      });

      it("is live only when the documents are shown, and counts unsent writes from the start", async () => {
        const { type, tab } = await joinIn(mode);
        await node.call(
          "POST",
          `collections/${type}`,
          Array.from({ length: 600 }, (_, n) => ({ id: `${n}` })),
        );
        await tab.goOffline();
        await tab.insert({ id: "unsent" });
        const fresh = await (await world.newTabIn(mode, type)).load();

        const shown = await fresh.run(async ({ peer, items }) => {
          await new Promise((done) =>
            peer.status$.subscribe((it) => it.state === "live" && done(0)),
          );
          return (await items.find().exec()).length;
        });
        await tab.load();

        assert.deepEqual([shown, (await tab.run((app) => app.first))?.pending], [600, 1]);
      });

      it("keeps the DocID in an upsert, and rejects a date without a time at once", async () => {
        const settings = { properties: { due: { type: "string" } } };
        const { tab } = await joinIn(mode, "due: DateTime", settings);
        await tab.insert({ id: "a", title: "same" });
        await tab.sync();
        const before = await tab.all();

        await tab.run(async ({ items }) => void (await items.upsert({ id: "a", title: "same" })));
        await assert.rejects(tab.insert({ id: "b", due: "2030-03-01" }), /due: /);
        await tab.sync();

        assert.deepEqual(await tab.all(), before);
      });

      it("shows the documents of an old version in a version with a required field", async () => {
        const { type, tab, stored } = await joinIn(mode, "rank: Int");
        await tab.insert({ id: "own" });
        await tab.sync();
        const second = { version: 1, properties: { rank: INTEGER }, required: ["rank"] };

        const next = await tab.another(second);
        await node.call("POST", `collections/${type}`, { id: "later" });
        const fresh = await (await world.newTabIn(mode, type, second)).load();
        for (const each of [next, fresh]) {
          await each.sync();
          assert.deepEqual(
            (await each.all()).map(({ id, rank }) => `${id} ${rank}`),
            ["later 2", "own 2"],
          );
        }
        await next.patch("own", { rank: 1 });
        await next.patch("later", { title: "edited" });
        await next.sync();

        assert.deepEqual(
          [await stored("rank"), await next.problems()],
          [[{ rank: null }, { rank: 1 }], []],
        );
        await eventually(async () =>
          assert.match(JSON.stringify(await tab.run((app) => app.last)), /"failed".*newer version/),
        );
        await assert.rejects(tab.insert({ id: "old" }));
      });

      it("brings a deleted key back", async () => {
        const { tab, stored } = await joinIn(mode, "generation: Int");
        for (const step of [
          () => tab.insert({ id: "a" }),
          () => tab.remove("a"),
          () => tab.insert({ id: "a", title: "back" }),
        ]) {
          await step();
          await tab.sync();
        }

        assert.deepEqual(await stored("title"), [{ title: "back" }]);
      });

      it("counts the unsent writes in each tab, and names a lost connection", async () => {
        const { tab } = await joinIn(mode);
        const other = await tab.another();
        await tab.goOffline();

        await other.insert({ id: "a" });

        for (const each of [tab, other]) {
          await each.awaitStatus({ state: "offline", pending: 1 });
          assert.match(`${(await each.status()).error}`, /unreachable|connection was lost/);
        }
      });
    });
  }
}
