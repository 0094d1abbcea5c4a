import assert from "node:assert/strict";
import { it } from "node:test";
import { freeze } from "../chromium.js";
import { world } from "./world.js";

const ANN = { PrivateKey: "a".repeat(64) };
const BOB = { PrivateKey: "b".repeat(64) };

export default function userTests(): void {
  for (const other of ["leading", "following", "frozen"]) {
    it(`keeps a ${other} tab from the next user's database after a removal`, async (t) => {
      const type = await world.addType();
      const leader = await world.join(type, { identity: ANN });
      const follower = await leader.another();
      const [old, next] = other === "following" ? [follower, leader] : [leader, follower];
      const thaw = other === "frozen" ? await freeze(t, old.page) : undefined;

      await Promise.all([next.run((app) => app.database.remove()), thaw?.()]);
      next.settings.identity = BOB;
      await next.load();
      await next.insert({ id: "of-bob" });

      await old.awaitStatus({ state: "failed" });
      await assert.rejects(old.insert({ id: "of-ann" }), /removed/);
      assert.deepEqual(await world.converged(type, next), [
        { id: "of-bob", title: null, votes: 0 },
      ]);
      assert.deepEqual([await old.all(), await next.problems()], [[], []]);
    });
  }

  it("belongs to the first identity, and keeps the unconfirmed writes", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    await tab.goOffline();
    await tab.insert({ id: "unsent" });
    tab.settings.identity = ANN;
    await tab.load();

    await assert.rejects(tab.another({ identity: BOB }), /belongs to did:key:/);

    await tab.load();
    await tab.goOnline();
    assert.equal((await world.converged(type, tab)).length, 1);
  });
}
