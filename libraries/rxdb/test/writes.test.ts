import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { addType, Device, KEY, onNode, twoDevices } from "./device.js";
import { eventually, node } from "./node.js";

export default function writeTests(): void {
  describe("writes", () => {
    it("sends the offline writes of several batches after a reload", async (t) => {
      const { type, ann, bob } = await twoDevices(t);
      await ann.disconnect();
      const ids = Array.from({ length: 110 }, (_, i) => `n${i}`);
      await ann.documents.bulkInsert(ids.map((id) => ({ id, title: id, votes: 2 })));
      await ann.remove("a");
      await ann.documents.cleanup(0);
      await ann.reload();
      await assert.rejects(ann.replication.sync(), /unreachable/);
      assert.deepEqual((await ann.status()).pending, 111);
      assert.deepEqual((await ann.status()).state, "offline");

      await ann.sync();

      const expected = ids.sort().map((id) => ({ id, title: id, votes: 2 }));
      assert.deepEqual(await onNode(type), expected);
      assert.deepEqual(await ann.status(), { state: "live", pending: 0, denied: [] });
      await eventually(async () => assert.deepEqual(await bob.all(), expected));
    });

    it("counts an increment once if its response is lost before a reload", async (t) => {
      const { type, ann, bob } = await twoDevices(t);
      ann.onWritten = () => false;
      await ann.vote("a", 10);
      await eventually(async () => assert.equal((await onNode(type))[0]?.votes, 11));
      await bob.vote("a", 100);
      await bob.sync();
      await ann.vote("a", 1000);
      await ann.reload();
      await assert.rejects(ann.sync());
      ann.onWritten = () => true;

      await ann.sync();

      assert.deepEqual(await onNode(type), [{ id: "a", title: "first", votes: 1111 }]);
      assert.deepEqual(await ann.all(), await onNode(type));
    });

    it("keeps edits that are made while a batch is on its way", async (t) => {
      const properties = { state: { type: "string" } };
      const { type, ann } = await twoDevices(t, 'state: String @default(string: "new")', {
        properties,
      });
      await ann.disconnect();
      await ann.patch("a", { title: "second" });
      await ann.documents.bulkInsert(["b", "c"].map((id) => ({ id, title: id })));
      ann.onWritten = async () => {
        ann.onWritten = () => true;
        await ann.patch("a", { title: "first" });
        await ann.patch("b", { state: "done" });
        await ann.remove("c");
        return true;
      };

      await ann.sync();

      assert.deepEqual(await node.query(`{ ${type}(order: {id: ASC}) { title state } }`), [
        { title: "first", state: "new" },
        { title: "b", state: "done" },
      ]);
      assert.deepEqual(await ann.problems(), []);
    });

    it("merges other fields, and reports a conflict that the user can overrule", async (t) => {
      const { type, ann, bob } = await twoDevices(t);
      await ann.disconnect();
      await ann.patch("a", { title: "Ann's", votes: 3 });
      await bob.patch("a", { title: "Bob's", note: "by Bob" });
      await bob.sync();

      await ann.sync();
      await ann.reload();

      assert.deepEqual(await ann.all(), [{ id: "a", title: "Bob's", note: "by Bob", votes: 3 }]);
      const [problem, ...others] = await ann.problems();
      assert.ok(problem && others.length === 0);
      const { kind, fields, base, mine, theirs } = problem;
      assert.deepEqual(
        [kind, fields, base?.title, mine?.title, theirs?.title],
        ["conflict", ["title"], "first", "Ann's", "Bob's"],
      );
      await ann.patch("a", { title: mine?.title });
      await ann.replication.dismiss(problem);
      await ann.sync();
      assert.deepEqual(await onNode(type), [{ id: "a", title: "Ann's", note: "by Bob", votes: 3 }]);
      assert.deepEqual(await ann.problems(), []);
    });

    it("reports an edit of a document that was deleted meanwhile", async (t) => {
      const { ann, bob } = await twoDevices(t);
      await ann.disconnect();
      await ann.patch("a", { note: "late" });
      await bob.remove("a");
      await bob.sync();

      await ann.sync();

      assert.deepEqual(await ann.all(), []);
      const problems = await ann.problems();
      assert.deepEqual(
        problems.map(({ kind, mine, theirs }) => [kind, mine?.note, theirs]),
        [["conflict", "late", null]],
      );
    });

    it("treats a delete and an insert that were made offline as an update", async (t) => {
      const { type, ann } = await twoDevices(t);
      await ann.disconnect();
      await ann.remove("a");
      await ann.documents.insert({ id: "a", title: "again", votes: 1 });
      await ann.vote("a");

      await ann.sync();

      assert.deepEqual(await onNode(type), [{ id: "a", title: "again", votes: 2 }]);
      assert.deepEqual(await ann.problems(), []);
    });

    it("follows a key into its next generation", async (t) => {
      const { ann, bob } = await twoDevices(t, "generation: Int");
      await bob.disconnect();
      await ann.remove("a");
      await ann.sync();
      await ann.documents.insert({ id: "a", title: "again" });
      await ann.sync();

      await bob.sync();

      assert.deepEqual(await bob.all(), [{ id: "a", title: "again", votes: 0 }]);
    });

    it("undoes and reports a rejected write, and applies the others", async (t) => {
      const properties = { mail: { type: "string" } };
      const { type, ann } = await twoDevices(t, "mail: String @index(unique: true)", {
        properties,
      });
      await ann.patch("a", { mail: "taken" });
      await ann.sync();
      await ann.documents.bulkInsert([
        { id: "b", title: "b", mail: "taken" },
        { id: "c", title: "c", votes: 0.5 },
        { id: "d", title: "d", mail: "free" },
      ]);

      await ann.sync();

      assert.deepEqual(
        (await onNode(type)).map(({ id }) => id),
        ["a", "d"],
      );
      assert.deepEqual(
        (await ann.all()).map(({ id }) => id),
        ["a", "d"],
      );
      assert.deepEqual(
        (await ann.problems()).map((it) => `${it.key} ${it.kind} ${it.code}`).sort(),
        ["b rejected UNIQUE_VIOLATION", "c rejected INVALID_VALUE"],
      );
    });

    it("keeps unsent edits through a migration, and loads the new field", async (t) => {
      const { type, ann } = await twoDevices(t, 'state: String @default(string: "new")');
      await ann.documents.insert({ id: "b", title: "b" });
      await ann.sync();
      await ann.disconnect();
      await ann.vote("a");
      await ann.remove("b");
      Object.assign(ann.settings, { version: 1, properties: { state: { type: "string" } } });
      await ann.reload();

      await ann.sync();

      assert.deepEqual(await onNode(type), [{ id: "a", title: "first", votes: 2 }]);
      assert.deepEqual(await ann.all(), [{ id: "a", title: "first", votes: 2, state: "new" }]);
    });

    it("updates documents by their DocID, but inserts none", async (t) => {
      const { type } = await twoDevices(t);
      const device = await Device.start(t, type, {
        primaryKey: "docID",
        properties: { docID: KEY },
      });
      await device.sync();
      await device.vote(String((await node.query(`{ ${type} { _docID } }`))[0]?._docID));
      await device.documents.insert({ docID: "new", id: "b", title: "b" });

      await device.sync();

      assert.deepEqual(await onNode(type), [{ id: "a", title: "first", votes: 2 }]);
      assert.match((await device.problems())[0]?.message ?? "", /cannot be inserted/);
    });

    it("fails with the name of a field that the node lacks", async (t) => {
      const device = await Device.start(t, await addType(), { properties: { size: KEY } });
      await assert.rejects(device.sync(), /the node stores no field "size"/);
    });
  });
}
