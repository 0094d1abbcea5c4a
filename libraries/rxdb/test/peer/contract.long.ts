// What both modes promise, where the proof takes long.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { describe, it } from "node:test";
import { freeze } from "../chromium.js";
import { eventually } from "../node.js";
import { joinIn } from "./contract.test.js";
import { MODES, world } from "./world.js";

export default function contractTests(): void {
  for (const mode of MODES) {
    describe(`the contract, as a ${mode}`, () => {
      it("replaces a frozen leader, and counts each increment once after it continues", async (t) => {
        const { tab, stored } = await joinIn(mode);
        await tab.insert({ id: "a" });
        const other = await tab.another();
        await other.sync();
        await tab.vote("a");

        const thaw = await freeze(t, tab.page);
        await other.insert({ id: "b" });
        await eventually(async () => assert.ok((await other.status()).pending > 0));
        await other.vote("a");
        await other.sync();
        await other.awaitStatus({ state: "live", pending: 0 });
        await thaw();
        await tab.vote("a");
        await tab.sync();

        await tab.awaitStatus({ state: "live", pending: 0 });
        assert.deepEqual(
          (await stored("votes")).map(({ votes }) => votes ?? 0),
          [3, 0],
        );
        assert.deepEqual(await other.problems(), []);
      });

      it("moves a large value in both directions over a link of 400 kbit/s", async () => {
        const { type, tab, stored } = await joinIn(mode);
        const [up, down] = [
          randomBytes(750_000).toString("base64"),
          randomBytes(750_000).toString("base64"),
        ];
        tab.cable.bytesPerMs = 50;
        const before = tab.cable.connections;

        await tab.insert({ id: "a", title: up });
        await world.node.call("POST", `collections/${type}`, { id: "b", title: down });
        await tab.sync();

        for (const rows of [await stored("title"), await tab.all()]) {
          assert.ok(rows[0]?.title === up && rows[1]?.title === down);
        }
        assert.ok(
          mode === "client" || tab.cable.connections === before,
          "the connection has stayed",
        );
      });
    });
  }
}
