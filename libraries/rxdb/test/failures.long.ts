import assert from "node:assert/strict";
import { it } from "node:test";
import { onNode, twoDevices } from "./device.js";
import { eventually, node } from "./node.js";

export default function failureTests(): void {
  it("counts each increment once under random failures and reloads", async (t) => {
    const { type, ann, bob } = await twoDevices(t);
    let seed = Number(process.env.SEED ?? 1);
    const random = (bound: number) => {
      seed = (seed * 48271) % 0x7fffffff;
      return seed % bound;
    };
    const steps = Number(process.env.STEPS ?? 30);
    for (let step = 0; step < steps; step++) {
      const device = random(2) === 0 ? ann : bob;
      const isLossy = random(3) === 0;
      device.onWritten = () => !isLossy;
      device.setOnline(random(5) > 0);
      await device.vote("a");
      await device.patch("a", { [device === ann ? "title" : "note"]: `step ${step}` });
      const round = device.replication.sync().catch(() => {});
      await (random(2) === 0 ? round : node.call("GET", "changes/info"));
      if (random(4) === 0) {
        await device.reload();
      }
    }

    for (const device of [ann, bob, ann]) {
      device.onWritten = () => true;
      await eventually(() => device.sync());
    }

    const expected = await onNode(type);
    assert.equal(expected[0]?.votes, 1 + steps);
    assert.deepEqual([await ann.all(), await bob.all()], [expected, expected]);
    assert.deepEqual([await ann.problems(), await bob.problems()], [[], []]);
  });
}
