import assert from "node:assert/strict";
import { it } from "node:test";
import { world } from "./world.js";

const { node } = world;

export default function admissionTests(): void {
  it("syncs only while it is admitted to its collections", async (t) => {
    const [type, other] = [await world.addType(), await world.addType()];
    const [ann, eve] = [await world.join(type), await world.join(other)];
    t.after(() => node.call("DELETE", "p2p/admissions"));
    const admit = (peer: string, ...collections: string[]) =>
      node.call("POST", "p2p/admissions", { peer, collections });

    await node.call("POST", "p2p/admissions/close");
    await admit(ann.id, type);
    await admit(eve.id, type);
    await node.call("POST", `collections/${other}`, { id: "secret" });
    await Promise.all([ann.insert({ id: "a" }), eve.insert({ id: "e" })]);

    await ann.sync();
    await assert.rejects(eve.sync());
    const both = [type, other].sort().join(",");
    await assert.rejects(eve.sync(), new RegExp(`p2p admission set ${eve.id} ${both}`));
    await admit(ann.id);
    await ann.insert({ id: "late" });
    await assert.rejects(ann.sync());
    assert.deepEqual(
      (await eve.all()).map(({ id }) => id),
      ["e"],
    );
    assert.deepEqual(
      [await node.query(`{ ${type} { id } }`), await node.query(`{ ${other} { id } }`)],
      [[{ id: "a" }], [{ id: "secret" }]],
    );
  });
}
