import assert from "node:assert/strict";
import { it } from "node:test";
import { eventually } from "../node.js";
import { world } from "./world.js";

const { node } = world;

async function nodeIdentity() {
  const exported = Buffer.from(await node.run("keyring", "export", "node-identity-key"), "hex");
  return { PrivateKey: exported.subarray(-32).toString("hex") };
}

export default function commitTests(): void {
  it("makes the same commits as a node that has the same key", async () => {
    const type = await world.addType(
      'generation: Int note: String @default(string: "none") at: DateTime',
    );
    const properties = { note: { type: "string" }, at: { type: "string" } };
    const tab = await world.join(type, { identity: await nodeIdentity(), properties });
    await tab.goOffline();

    const first = await tab.insert({ id: "a", title: "Tea", at: "2027-01-02T03:04:05.600Z" });
    await tab.insert({ id: "b" });
    await tab.patch("b", { title: "Rice" });
    await tab.remove("a");
    const again = await tab.insert({ id: "a", title: "Green tea" });
    for (const mutation of [
      `create_${type}(input: {id: "a", title: "Tea", at: "2027-01-02T03:04:05.6Z"})`,
      `create_${type}(input: {id: "b"})`,
      `update_${type}(filter: {id: {_eq: "b"}}, input: {title: "Rice"})`,
      `delete_${type}(filter: {id: {_eq: "a"}})`,
      `create_${type}(input: {id: "a", title: "Green tea"})`,
    ]) {
      await node.query(`mutation { ${mutation} { id } }`);
    }

    assert.equal(await tab.digest(), await node.digest(type));
    assert.deepEqual([again.note, first.at], ["none", "2027-01-02T03:04:05.600Z"]);
    await assert.rejects(tab.patch("b", { at: "2027-01-02T03:04:05Z" }), /05.000Z/);
    await tab.awaitStatus({ unconfirmed: 5, pending: 3 });
    await tab.goOnline();
    assert.deepEqual(await world.converged(type, tab), [
      { id: "a", title: "Green tea", votes: 0 },
      { id: "b", title: "Rice", votes: 0 },
    ]);
  });

  it("creates documents of a type without a key", async () => {
    const type = await world.addType("", "", "");
    const tab = await world.join(type, { identity: await nodeIdentity(), primaryKey: "docID" });
    await tab.goOffline();
    const create = () => tab.run((app) => app.peer.create(app.items, { id: "a", votes: 2 }));

    const docID = await create();
    const [created] = await node.query(
      `mutation { create_${type}(input: {id: "a", votes: 2}) { _docID } }`,
    );

    assert.deepEqual([docID, await tab.heads(docID)], [created._docID, await node.heads(docID)]);
    assert.deepEqual(await tab.all(), [{ docID, id: "a", votes: 2 }]);
    await assert.rejects(create, /exists/);
    await assert.rejects(
      tab.run((app) => app.peer.create(app.items, { notes: "x" })),
      /notes: the RxDB schema has no such field/,
    );
    await assert.rejects(tab.insert({ docID: "mine" }), /use peer.create/);
  });

  it("gives lists of one length the different DocIDs of a node", async () => {
    const type = await world.addType("list: [String]", "", "");
    const properties = { list: { type: "array" } };
    const tab = await world.join(type, { primaryKey: "docID", properties });
    await tab.goOffline();

    const soup = await tab.run((app) => app.peer.create(app.items, { list: ["soup"] }));
    const tea = await tab.run((app) => app.peer.create(app.items, { list: ["tea"] }));
    const [created] = await node.query(
      `mutation { create_${type}(input: {list: ["tea"]}) { _docID } }`,
    );

    assert.notEqual(soup, tea);
    assert.equal(tea, created._docID);
  });

  it("stores each value exactly, or rejects the write", async () => {
    const type = await world.addType(
      "big: Int single: Float32 at: DateTime blob: Blob json: JSON raw: JSON list: [Int] " +
        'price: String @decimal up: Int @crdt(type: pcounter) code: String @logical(type: "varchar(2)")',
    );
    const text = { type: "string" };
    const properties = {
      ...{ big: text, at: text, blob: text, raw: text, price: text, code: text, json: {} },
      ...{ single: { type: "number" }, up: { type: "integer" }, list: { type: "array" } },
    };
    const [ann, bob] = [
      await world.join(type, { properties }),
      await world.join(type, { properties }),
    ];
    const values = {
      ...{
        id: "ü😀",
        big: "-9223372036854775808",
        single: 0.1,
        at: "2027-01-02T03:04:05.123456789+05:30",
      },
      ...{
        blob: "00Ff",
        json: { b: [1, 2.5, null], aa: "x" },
        raw: '{"__proto__":1}',
        list: [1, null],
        price: "12.50",
      },
    };

    const { docID } = await ann.insert(values);
    const invalid = {
      ...{
        big: "9223372036854775808",
        single: 0.123456789012,
        at: "2027-02-30T00:00:00Z",
        blob: "xy",
      },
      ...{
        raw: "[12345678901234567891]",
        list: ["1"],
        price: "1,5",
        up: -1,
        code: "abc",
        title: "\ud800",
      },
    };
    for (const [name, value] of Object.entries(invalid)) {
      await assert.rejects(
        ann.patch(values.id, { [name]: value }),
        new RegExp(`"message": ?"${name}:`),
      );
    }

    await ann.sync();
    await bob.sync();
    assert.deepEqual(
      await bob.run(async (app) => JSON.stringify(await app.all())).then(JSON.parse),
      [{ ...values, docID, votes: 0, up: 0 }],
    );
    assert.deepEqual(await node.query(`{ ${type} { single at json list price } }`), [
      { single: 0.1, at: values.at, json: values.json, list: values.list, price: values.price },
    ]);
  });

  it("reports the writes that lose a merge to their author", async () => {
    const type = await world.addType();
    const [ann, bob] = [await world.join(type), await world.join(type)];
    await ann.insert({ id: "a", title: "old" });
    await ann.insert({ id: "b", title: "old" });
    await world.converged(type, ann, bob);
    await ann.goOffline();

    await ann.patch("a", { title: "ann" });
    await ann.patch("b", { title: "kept?" });
    await ann.vote("a");
    await bob.patch("a", { title: "bob" });
    await bob.vote("a");
    await bob.remove("b");
    await bob.sync();
    await ann.goOnline();

    assert.deepEqual(await world.converged(type, ann, bob), [{ id: "a", title: "bob", votes: 2 }]);
    const problems = (await ann.problems()).map((it) => [
      it.key,
      it.kind,
      it.mine?.title,
      it.theirs?.title,
    ]);
    assert.deepEqual(problems.sort(), [
      ["a", "conflict", "ann", "bob"],
      ["b", "conflict", "kept?", undefined],
    ]);
    assert.deepEqual(await bob.problems(), []);
  });

  it("moves relations to a key that is inserted again", async () => {
    await node.call(
      "POST",
      "schema",
      "type Part { id: String @key title: String votes: Int generation: Int whole: Part }",
    );
    const tab = await world.join("Part", { properties: { whole_id: { type: "string" } } });
    const { docID } = await tab.insert({ id: "car" });
    await tab.insert({ id: "wheel", whole_id: docID });

    const other = await world.join("Part", { properties: { whole_id: { type: "string" } } });
    await other.goOffline();
    await other.insert({ id: "door", whole_id: docID });
    await tab.remove("car");
    await tab.insert({ id: "car", title: "new" });
    await tab.insert({ id: "seat", whole_id: docID });
    await tab.sync();
    await other.goOnline();

    const rows = await node.query('{ Part(filter: {id: {_ne: "car"}}) { whole { title } } }');
    assert.deepEqual(rows, Array(3).fill({ whole: { title: "new" } }));
  });

  it("finds an existing key at its first write, and reports a key that was created twice", async () => {
    const type = await world.addType();
    const create = (id: string) =>
      node.query(
        `mutation { create_${type}(input: {id: "${id}", title: "node", votes: 5}) { id } }`,
      );
    await create("a");
    const tab = await (await world.newTab(type)).load();

    await assert.rejects(tab.insert({ id: "a", votes: 1 }), /CONFLICT/);
    await tab.goOffline();
    await Promise.all([create("b"), tab.insert({ id: "b", title: "tab", votes: 1 })]);
    await Promise.all([create("c"), tab.insert({ id: "c", votes: 5 })]);
    await Promise.all([create("d"), tab.insert({ id: "d" }).then(() => tab.vote("d"))]);
    await tab.goOnline();

    assert.deepEqual(
      (await world.converged(type, tab)).map(({ votes }) => votes),
      [5, 6, 10, 6],
    );
    assert.deepEqual(
      (await tab.problems()).map(({ key }) => key),
      ["b"],
    );
  });

  it("removes the commits and keys with the database", async () => {
    const tab = await world.join(await world.addType());
    await tab.goOffline();
    await tab.insert({ id: "private" });
    const { id } = tab;

    await tab.run((app) => app.logOut());
    await tab.load();

    assert.deepEqual([await tab.all(), await tab.problems(), tab.id === id], [[], [], false]);
  });

  it("counts each increment of two tabs once", async () => {
    const type = await world.addType();
    const first = await world.join(type);
    await first.insert({ id: "a" });
    const second = await first.another();

    await Promise.all(
      [first, second].map((tab) =>
        tab.run(async (app) => {
          for (let count = 0; count < 25; count++) {
            await app.vote("a");
          }
        }),
      ),
    );

    assert.equal(second.id, first.id);
    await eventually(second.sync);
    assert.deepEqual(await world.converged(type, first, second), [
      { id: "a", title: null, votes: 50 },
    ]);
  });
}
