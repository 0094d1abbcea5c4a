import assert from "node:assert/strict";

import { it } from "node:test";

import { eventually } from "../node.js";
import { type Tab, world } from "./world.js";

const { node } = world;
const SEED = Number(process.env.SEED ?? 1);
const STEPS = Number(process.env.STEPS ?? 120);

/** Returns a function that draws the integers below a bound. */
function generator(seed: number) {
  let state = seed;
  return (bound: number) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

export default function meshTests(): void {
  it("passes a commit through a neighbour, with its author's signature", async () => {
    const type = await world.addType();
    const identity = JSON.parse(await node.run("identity", "new"));
    const [ann, bob] = [await world.join(type, { identity }), await world.join(type)];
    await world.connect(ann, bob);
    await ann.goOffline();

    const { docID } = await ann.insert({ id: "a", title: "Tea".repeat(1_000_000) });

    const cid = await eventually(async () => (await node.heads(`${docID}`))[0] ?? assert.fail());
    await node.call(
      "GET",
      `block/verify-signature?cid=${cid}&public-key=${identity.PublicKey}&type=secp256k1`,
    );
    assert.equal(await ann.run((app) => app.peer.did), identity.DID);
    await ann.awaitStatus({ unconfirmed: 1 });
    await ann.goOnline();
    assert.equal((await ann.status()).error, undefined);
    await world.converged(type, bob, await world.join(type));
  });

  it(`converges among three browsers and a node, with seed ${SEED}`, async () => {
    const random = generator(SEED);
    const type = await world.addType("generation: Int");
    const tabs = [await world.join(type), await world.join(type), await world.join(type)];
    await world.connect(...tabs);
    await tabs[0]?.insert({ id: "total" });
    await world.converged(type, ...tabs);
    let total = 0;

    for (let step = 0; step < STEPS; step++) {
      const tab = tabs[random(3)] as Tab;
      const [choice, id, title] = [random(20), `key-${random(6)}`, `title-${random(3)}`];
      const exists = (await tab.all()).some((it) => it.id === id);
      if (choice === 0) {
        await tab.load();
      } else if (choice < 3) {
        tab.cable.plug(!tab.cable.isPlugged);
      } else if (choice < 5) {
        await tab.allow(tabs.filter(() => random(3) > 0));
      } else if (choice < 7) {
        await node.query(
          `mutation { update_${type}(input: {votes: 1, title: "${title}"}) { id } }`,
        );
        total++;
      } else if (choice < 10) {
        await tab.vote("total");
        total++;
      } else {
        const edit =
          choice < 12
            ? () => tab.remove(id)
            : choice < 15
              ? () => tab.vote(id)
              : () => tab.patch(id, { title });
        // A commit that arrives meanwhile can create or delete the document.
        await (exists ? edit() : tab.insert({ id, title, votes: choice % 3 })).catch(
          ({ message }) => assert.match(message, /CONFLICT|QU10|deleted/),
        );
      }
    }
    for (const tab of tabs) {
      await tab.goOnline();
    }

    const rows = await world.converged(type, ...tabs);
    assert.equal(rows.find(({ id }) => id === "total")?.votes, total);
    for (const { _docID } of await node.query(`{ ${type}(showDeleted: true) { _docID } }`)) {
      const heads = await Promise.all([node, ...tabs].map((it) => it.heads(_docID)));
      assert.deepEqual(heads, Array(4).fill(heads[0]));
    }
  });

  it("goes on syncing between two browsers after the node is killed", async () => {
    const type = await world.addType();
    const [ann, bob] = [await world.join(type), await world.join(type)];
    await world.connect(ann, bob);

    await node.kill();
    await ann.insert({ id: "a" });
    await eventually(() => bob.vote("a"));
    await ann.vote("a");

    await eventually(async () =>
      assert.deepEqual([(await ann.all())[0]?.votes, (await bob.all())[0]?.votes], [2, 2]),
    );
    await ann.awaitStatus({ state: "offline", unconfirmed: 2 });
    await node.start();
    assert.deepEqual(await world.converged(type, ann, bob), [{ id: "a", title: null, votes: 2 }]);
  });
}
