import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { addType, Device, KEY, onNode, twoDevices, type Values } from "./device.js";
import { eventually, node } from "./node.js";

const TEXT = { type: "string" };
const PRIORITY = { priority: TEXT };

/** Adds a field, transforms a field and a counter, and sets a random value. */
async function rewrite(old: Values): Promise<Values> {
  const title = (old.title as string).toUpperCase();
  const votes = Number(old.votes) * 10;
  return { ...old, title, votes, priority: "normal", note: crypto.randomUUID() };
}

/** Syncs without problems, and compares the values on the node. */
async function expectRows(device: Device, type: string, fields: string, expected: unknown[][]) {
  await device.sync();
  assert.deepEqual(await device.problems(), []);
  const rows = await node.query(`{ ${type}(order: {id: ASC}) { ${fields} } }`);
  assert.deepEqual(
    rows.map((row) => fields.split(" ").map((name) => row[name])),
    expected,
  );
  assert.equal((await device.status()).pending, 0);
}

function update(type: string, id: string, input: string) {
  return node.query(
    `mutation { update_${type}(filter: {id: {_eq: "${id}"}}, input: {${input}}) { id } }`,
  );
}

async function insert(device: Device, ...ids: string[]): Promise<void> {
  await device.documents.bulkInsert(ids.map((id) => ({ id, title: id, votes: 1 })));
}

/** Lets the node apply the unsent edits, loses the response, and stays offline. */
async function loseResponse(device: Device): Promise<void> {
  device.onWritten = () => {
    device.setOnline(false);
    return false;
  };
  await assert.rejects(device.sync());
  device.onWritten = () => true;
}

export default function migrationTests(): void {
  describe("migrations", () => {
    it("sends no value of a strategy, as a writer or as a reader", async (t) => {
      const { type, ann, bob } = await twoDevices(t, "priority: String");
      await node.call("PUT", "roles/onlooker", { read: ["*"] });
      const reader = await Device.start(t, type, {
        token: await node.apiKey("onlooker", "onlooker"),
      });
      await reader.sync();

      for (const device of [ann, reader]) {
        await device.disconnect();
        await device.upgrade(PRIORITY, rewrite, rewrite);
        assert.equal((await device.all())[0]?.votes, 100);
        await expectRows(device, type, "title note votes priority", [["first", null, 1, null]]);
        assert.deepEqual(await device.all(), await onNode(type));
      }

      await ann.patch("a", { priority: "normal" });
      await ann.sync();
      await bob.documents.upsert({ id: "a", title: "old version", votes: 1 });
      await expectRows(bob, type, "title priority", [["old version", "normal"]]);
      await reader.sync();
      assert.equal((await reader.all())[0]?.priority, "normal");
    });

    for (const isLost of [false, true]) {
      it(`applies ${isLost ? "unacknowledged" : "unsent"} writes once`, async (t) => {
        const { type, ann } = await twoDevices(t, "priority: String");
        await insert(ann, "confirmed", "deleted");
        await ann.sync();
        await ann.remove("confirmed");
        await ann.sync();
        await ann.disconnect();
        await ann.patch("a", { title: "second", votes: 2 });
        await ann.remove("deleted");
        await insert(ann, "new", "short-lived");
        if (isLost) {
          await loseResponse(ann);
        }
        await ann.remove("short-lived");
        await ann.patch("a", { note: "mine", votes: 3 });
        await ann.upgrade(PRIORITY, rewrite);
        await ann.vote("a");
        await ann.upgrade({}, rewrite);
        await ann.vote("a");
        await ann.documents.cleanup(0);

        await expectRows(ann, type, "title votes priority", [
          ["second", 5, null],
          isLost ? ["new", 1, null] : ["NEW", 100, "normal"],
        ]);
        assert.deepEqual((await ann.all())[0], {
          id: "a",
          title: "second",
          note: "mine",
          votes: 5,
        });
      });

      it(`sends edits of migrated values${isLost ? " after a lost response" : ""}`, async (t) => {
        const { type, ann } = await twoDevices(t, "priority: String");
        await insert(ann, "b", "c", "d");
        await ann.sync();
        await ann.disconnect();
        await Promise.all(["a", "b", "c", "d"].map((id) => ann.vote(id)));
        if (isLost) {
          await loseResponse(ann);
        }
        await update(type, "b", 'priority: "normal"');
        await update(type, "c", 'priority: "normal"');
        await update(type, "d", 'priority: "low"');
        await ann.upgrade(PRIORITY, rewrite);
        await ann.patch("a", { priority: "high", title: "later" });
        await ann.patch("b", { priority: "high" });
        await ann.patch("c", { priority: undefined });
        await ann.patch("d", { priority: "high" });

        await ann.sync();

        const problems = await ann.problems();
        assert.deepEqual(
          problems.map((it) => `${it.key} ${it.kind} ${it.fields}`),
          ["d conflict priority"],
        );
        await Promise.all(problems.map((it) => ann.replication.dismiss(it)));
        await expectRows(ann, type, "title votes priority", [
          ["later", 2, "high"],
          ["b", 2, "high"],
          ["c", 2, null],
          ["d", 2, "low"],
        ]);
      });
    }

    it("sends edits of renamed fields under both names", async (t) => {
      const fields = "remark: String salt: String likes: Int @crdt(type: pncounter)";
      const { type, ann } = await twoDevices(t, fields);
      await ann.documents.bulkInsert(
        ["b", "c"].map((id) => ({ id, title: id, note: "kept", votes: 1 })),
      );
      await ann.patch("a", { note: "old" });
      await ann.sync();
      await ann.disconnect();
      await ann.patch("a", { note: "edited", votes: 3 });
      await update(type, "a", 'remark: "old", likes: 1');
      await update(type, "b", "likes: 1");
      await ann.upgrade(
        { note: undefined, votes: undefined, remark: TEXT, salt: TEXT, likes: { type: "number" } },
        ({ note, votes, ...rest }) => ({
          ...rest,
          remark: note,
          likes: votes,
          salt: crypto.randomUUID(),
        }),
      );
      await ann.patch("b", { title: "later" });
      await ann.remove("c");

      await expectRows(ann, type, "note remark votes likes salt", [
        ["edited", "edited", 3, 3, null],
        ["kept", null, 1, 1, null],
      ]);
    });

    it("sends the edits of documents that a strategy drops, and deletes none", async (t) => {
      const { type, ann } = await twoDevices(t);
      await insert(ann, "b", "deleted");
      await ann.sync();
      await ann.disconnect();
      await ann.vote("a");
      await loseResponse(ann);
      await ann.vote("a");
      await ann.remove("deleted");
      await insert(ann, "new");
      await ann.upgrade({}, () => null);
      await ann.upgrade({}, (old) => old);
      await ann.documents.cleanup(0);
      assert.deepEqual(await ann.all(), []);

      await expectRows(ann, type, "id votes", [
        ["a", 3],
        ["b", 1],
        ["new", 1],
      ]);
      assert.deepEqual(await ann.all(), await onNode(type));
    });

    it("keeps increments when the primary key and the type of a counter change", async (t) => {
      const type = await addType();
      const ann = await Device.start(t, type, { properties: { docID: KEY, votes: TEXT } });
      await ann.documents.insert({ id: "a", title: "a", votes: "1" });
      await ann.sync();
      await ann.disconnect();
      await ann.patch("a", { votes: "2" });
      await loseResponse(ann);
      await ann.patch("a", { votes: "3" });
      ann.settings.primaryKey = "docID";
      await ann.upgrade({ votes: { type: "number" } }, (old) => ({
        ...old,
        votes: Number(old.votes),
      }));

      await expectRows(ann, type, "id votes", [["a", 3]]);
    });

    it("repeats a migration that has failed", async (t) => {
      const { type, ann } = await twoDevices(t, "priority: String");
      await ann.disconnect();
      await insert(ann, "b");
      await ann.vote("a");
      await assert.rejects(
        ann.upgrade(PRIORITY, (old) => (old.id === "b" ? { id: "b" } : old)),
        /DM4/,
      );
      ann.settings.strategies = { 1: rewrite };
      await ann.reload();

      await expectRows(ann, type, "title votes", [
        ["first", 2],
        ["B", 10],
      ]);
    });

    it("keeps or reports all edits if the old version is opened again", async (t) => {
      const { type, ann } = await twoDevices(t, "priority: String");
      await insert(ann, "b", "c");
      await ann.sync();
      await ann.disconnect();
      await ann.upgrade(PRIORITY, rewrite);
      await Promise.all([ann.vote("a"), ann.vote("c")]);
      Object.assign(ann.settings, { version: 0, properties: {} });
      await ann.reload();
      await ann.sync();
      await ann.disconnect();
      await Promise.all([ann.vote("b"), ann.patch("c", { note: "old version" })]);
      await ann.upgrade(PRIORITY, rewrite);

      await eventually(() => ann.sync());

      assert.deepEqual(
        (await onNode(type)).map((it) => it.votes),
        [2, 2, 2],
      );
      assert.deepEqual(
        (await ann.problems()).map((it) => it.mine?.note),
        ["old version"],
      );
    });

    it("waits for a migration that the application starts", async (t) => {
      const { type, ann } = await twoDevices(t, "priority: String");
      await ann.disconnect();
      await ann.vote("a");
      ann.settings.autoMigrate = false;
      await ann.upgrade(PRIORITY, rewrite);
      await assert.rejects(ann.sync(), /until its migration has finished/);
      assert.equal((await ann.documents.migratePromise()).count.percent, 100);

      await expectRows(ann, type, "title votes", [["first", 2]]);
    });
  });
}
