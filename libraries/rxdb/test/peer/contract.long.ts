// What both modes promise, where the proof takes long.
import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { describe, it } from "node:test";
import { build } from "esbuild";
import { freeze } from "../chromium.js";
import { eventually } from "../node.js";
import { joinIn } from "./contract.test.js";
import { MODES, world } from "./world.js";

/** The commit of release 0.3.0. */
const RELEASE = "2fd514cf";

async function releasedApplication(): Promise<string> {
  const folder = resolve("target/released");
  execSync(`mkdir -p ${folder} && git archive ${RELEASE} src | tar -x -C ${folder}`);
  const alias = {
    "defradb-rxdb": `${folder}/src/index.ts`,
    "defradb-rxdb/peer": `${folder}/src/peer/index.ts`,
  };
  const { outputFiles } = await build({
    entryPoints: ["test/peer/site.ts"],
    bundle: true,
    write: false,
    alias,
  });
  return outputFiles[0]?.text ?? "";
}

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

      it("opens a database of release 0.3.0 with its unsent writes", async () => {
        const type = await world.addType();
        const tab = await world.newTabIn(mode, type);
        const body = await releasedApplication();
        assert.ok(!body.includes("has taken over the replication"));
        await tab.page.route("**/site.js", (route) => route.fulfill({ body }));
        await (await tab.load()).sync();
        await Promise.all(["edited", "removed"].map((id) => tab.insert({ id, title: "first" })));
        await tab.sync();
        await tab.goOffline();
        await tab.vote("edited", 2);
        await tab.remove("removed");
        await tab.insert({ id: "new", title: "unsent", votes: 1 });

        await tab.page.unrouteAll();
        await (await tab.load()).awaitStatus({ state: "offline", pending: 3 });
        await tab.goOnline();

        assert.deepEqual(await world.node.query(`{ ${type}(order: {id: ASC}) { title votes } }`), [
          { title: "first", votes: 2 },
          { title: "unsent", votes: 1 },
        ]);
        assert.deepEqual(await tab.problems(), []);
      });
    });
  }
}
