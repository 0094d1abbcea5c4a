import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { addType, Device, twoDevices } from "./device.js";
import { node } from "./node.js";

const TEXT = { type: "string" };

export default function valueTests(): void {
  describe("values", () => {
    it("carries large integers, dates and JSON exactly", async (t) => {
      const fields =
        "big: Int list: [Int] total: Int @crdt(type: pncounter) at: DateTime " +
        "ratio: Float data: JSON raw: JSON";
      const properties = {
        big: TEXT,
        list: { type: "array", items: { type: ["string", "null"] } },
        total: TEXT,
        at: TEXT,
        ratio: { type: "number" },
        data: { type: "object" },
        raw: TEXT,
      };
      const { type, ann, bob } = await twoDevices(t, fields, { properties });
      const values = {
        big: "-9223372036854775808",
        list: ["9007199254740993", null],
        total: "9007199254740993",
        at: "2026-01-02T03:04:05.123456789+02:00",
        ratio: 1e20,
        data: { deep: [0.1, 1e20, null, "12345678901234567890", { "a.b": "😀\n" }] },
        raw: '{"__typename":"Kept"}',
      };

      await ann.patch("a", values);
      await ann.sync();
      await bob.sync();

      assert.deepEqual(await bob.all(), [{ id: "a", title: "first", votes: 1, ...values }]);
      const changes = {
        big: "1",
        list: [],
        total: "9007199254740995",
        ratio: 2,
        data: {},
        raw: "[]",
      };
      await bob.patch("a", { ...changes, at: "2027-01-01T00:00:00Z" });
      await bob.sync();
      assert.deepEqual(await bob.problems(), []);
      const text = await node.text("POST", "graphql", { query: `{ ${type} { total } }` });
      assert.match(text, /"total":9007199254740995}/);
    });

    it("keeps the digits of decimals, and replaces values from before a declaration", async (t) => {
      const properties = { price: TEXT, born: TEXT };
      const { type, ann, bob } = await twoDevices(t, "price: String born: DateTime", {
        properties,
      });
      await ann.patch("a", { price: "unknown", born: "2000-01-02T03:04:05Z" });
      await ann.sync();
      const directives = '@decimal(fields: ["price"]) @logical(field: "born", type: "date")';
      await node.call("POST", "schema", `extend type ${type} ${directives}`);
      const values = { price: "12345678901234567890.10", born: "2000-01-02T00:00:00.000Z" };

      for (const edit of [values, { price: "free" }, { born: "2001-01-01T12:00:00Z" }]) {
        await ann.patch("a", edit);
        await ann.sync();
      }

      await bob.sync();
      const expected = [{ id: "a", title: "first", votes: 1, ...values }];
      assert.deepEqual([await ann.all(), await bob.all()], [expected, expected]);
      assert.deepEqual((await ann.problems()).map((it) => `${it.kind} ${it.fields}`).sort(), [
        "rejected born",
        "rejected price",
      ]);
    });

    it("keeps the writer's spelling of a time, and gives others that of toISOString", async (t) => {
      const { ann, bob } = await twoDevices(t, "at: DateTime", { properties: { at: TEXT } });

      await ann.patch("a", { at: "2030-03-01T00:00:00+00:00" });
      await ann.sync();
      await bob.sync();
      await bob.vote("a");
      await bob.sync();
      await ann.sync();

      const times = [(await ann.all())[0]?.at, (await bob.all())[0]?.at];
      assert.deepEqual(times, ["2030-03-01T00:00:00+00:00", "2030-03-01T00:00:00.000Z"]);
    });

    it("rejects a local value that would be altered", async (t) => {
      const properties = { data: {}, size: { type: "number" }, at: TEXT };
      const { ann } = await twoDevices(t, "data: JSON size: Int at: DateTime", { properties });
      for (const data of [new Date(), Number.NaN, [undefined], { __typename: "x" }, "\ud800"]) {
        await assert.rejects(ann.documents.insert({ id: "b", title: "b", data }), /data: /);
        await assert.rejects(ann.patch("a", { data }), /data: /);
      }

      for (const values of [{ size: 2 ** 53 }, { at: "tomorrow" }]) {
        await ann.patch("a", values);
        await ann.sync();
      }

      assert.deepEqual(await ann.all(), [{ id: "a", title: "first", votes: 1 }]);
      assert.deepEqual((await ann.problems()).map((it) => `${it.kind} ${it.fields}`).sort(), [
        "rejected at",
        "rejected size",
      ]);
    });

    it("skips and reports a document that it cannot hold, until the document changes", async (t) => {
      const type = await addType("size: Int");
      const properties = { size: { type: "integer", minimum: 0 } };
      const device = await Device.start(t, type, { properties });
      const documents =
        '[{"id":"a","title":"a","size":9007199254740993},{"id":"b","title":"b","size":-1},{"id":"c"}]';
      await node.call("POST", `collections/${type}`, documents);

      await device.sync();

      assert.deepEqual(await device.all(), []);
      assert.deepEqual(
        (await device.problems()).map((it) => it.kind),
        Array(3).fill("skipped"),
      );
      await device.reload();
      await node.query(`mutation { update_${type}(input: {title: "t", size: 1}) { id } }`);
      await device.sync();
      assert.equal((await device.all()).length, 3);
      assert.deepEqual(await device.problems(), []);
    });
  });
}
