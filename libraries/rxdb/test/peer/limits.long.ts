import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { it } from "node:test";
import { bundle } from "../chromium.js";
import { eventually } from "../node.js";
import { PeerNode, type Tab, world } from "./world.js";

const { node } = world;

const POLICY = `name: items
actor: {name: actor}
resources:
  items:
    permissions: {read: {expr: owner}, update: {expr: owner}, delete: {expr: owner}}
    relations: {owner: {types: [actor]}}
`;

const LENS = { Lenses: [] };

function unsupported(feature: string): RegExp {
  return new RegExp(`does not support ${feature}.*client mode`);
}

async function awaitProblem(tab: Tab, kind: string, message: RegExp): Promise<void> {
  await eventually(async () => {
    const problems = await tab.problems();
    assert.deepEqual(
      problems.map((it) => it.kind),
      [kind],
    );
    assert.match(problems[0]?.message ?? "", message);
  });
}

export default function limitTests(): void {
  it("rejects policies, lenses, branchable collections and filters by name", async () => {
    const identity = join(node.root, "owner.json");
    await writeFile(identity, await node.run("identity", "new"), { mode: 0o600 });
    const { PolicyID } = JSON.parse(
      await node.run("client", "acp", "document", "policy", "add", POLICY, "-i", identity),
    );
    const migrated = await world.addType();
    const patch = [{ op: "add", path: `/${migrated}/Fields/-`, value: { Name: "more", Kind: 11 } }];
    await node.call("PATCH", "schema", {
      Patch: JSON.stringify(patch),
      SetAsDefaultVersion: true,
      Migration: LENS,
    });
    const types = {
      policies: await world.addType("", `@policy(id: "${PolicyID}", resource: "items")`),
      lenses: migrated,
      "branchable collections": await world.addType("", "@branchable"),
    };

    for (const [feature, type] of Object.entries(types)) {
      const tab = await (await world.newTab(type)).load();
      await assert.rejects(tab.sync, unsupported(feature));
      await tab.awaitStatus({ state: "failed" });
      await assert.rejects(tab.insert({ id: "a" }), unsupported(feature));
    }
    const filtered = await world.newTab(migrated, { filter: {} } as object);
    await assert.rejects(filtered.load(), unsupported("filters"));
  });

  it("rejects the hub of a fleet by name", async (t) => {
    const hub = await new PeerNode().open();
    t.after(() => hub.close());
    await hub.call("POST", "fleet/apply", "name: test\nhubs: [{name: hub}]\n");

    const tab = await (await world.newTab("Item", {}, hub)).load();

    await assert.rejects(tab.sync, unsupported("fleets"));
    await tab.awaitStatus({ state: "failed" });
  });

  it("reports an encrypted document, and syncs the others", async () => {
    const type = await world.addType();
    await node.query(
      `mutation { create_${type}(input: {id: "a", title: "x"}, encrypt: true) { id } }`,
    );
    await node.query(`mutation { create_${type}(input: {id: "b"}) { id } }`);

    const tab = await world.join(type);

    await awaitProblem(tab, "skipped", unsupported("encrypted documents"));
    assert.deepEqual(
      (await tab.all()).map(({ id }) => id),
      ["b"],
    );
  });

  it("reports a cut history, and does not send again what a node has forgotten", async () => {
    const [cut, evicted] = [await world.addType(), await world.addType()];
    const tab = await world.join(evicted);
    await tab.insert({ id: "a" });
    await tab.sync();
    await node.query(`mutation { create_${cut}(input: {id: "a"}) { id } }`);
    for (const title of ["one", "two", "three"]) {
      await node.query(`mutation { update_${cut}(input: {title: "${title}"}) { id } }`);
    }

    await node.run(
      "client",
      "retention",
      "set",
      "-c",
      cut,
      "--keep-history",
      "1",
      "--drop-unconfirmed",
    );
    await node.run(
      "client",
      "retention",
      "set",
      "-c",
      evicted,
      "--filter",
      "{}",
      "--drop-unconfirmed",
    );

    await eventually(async () => assert.deepEqual(await node.query(`{ ${evicted} { id } }`), []));
    await tab.sync();
    await awaitProblem(tab, "removed", /has forgotten 1 documents/);
    assert.deepEqual(await node.query(`{ ${evicted} { id } }`), []);
    await awaitProblem(await world.join(cut), "skipped", unsupported("cut histories"));
  });

  it("is listed as unsupported by an erasure, and reports a write to an erased document", async () => {
    const type = await world.addType();
    const tab = await world.join(type);
    const { docID } = await tab.insert({ id: "a" });
    await tab.sync();

    await node.call("POST", "erasure/orders", { collection: type, docIDs: [docID] });
    await tab.patch("a", { title: "late" });

    await awaitProblem(tab, "rejected", /has erased the document/);
    await tab.awaitStatus({ unconfirmed: 1 });
    await assert.rejects(tab.sync, /has not accepted 1 documents/);
    const [order] =
      /[0-9a-f]{32}/.exec(JSON.stringify(await node.call("GET", "erasure/orders"))) ?? [];
    const status = JSON.stringify(await node.call("GET", `erasure/orders/${order}`));
    assert.match(status, new RegExp(`${tab.id}[^}]*unsupported`));
  });

  it("syncs only with allowed browsers, and merges no forged commit", async () => {
    const type = await world.addType();
    const [ann, eve] = [await world.join(type), await world.join(type)];
    await ann.allow([eve]);
    await ann.sync();
    await ann.insert({ id: "ann" });
    await eventually(async () => assert.equal((await ann.status()).peers[1]?.state, "offline"));

    await eve.page.addScriptTag({ content: await bundle("test/peer/forger.ts", "forger") });
    await eve.page.evaluate(`forger.forge("${type}")`);
    await world.connect(ann, eve);

    await awaitProblem(ann, "skipped", /signature of a commit is invalid/);
    await awaitProblem(eve, "rejected", /does not accept/);
    await ann.allow([]);
    await eventually(async () => assert.equal((await eve.status()).peers[1]?.state, "offline"));
    assert.deepEqual(await world.converged(type, ann), [{ id: "ann", title: null, votes: 0 }]);
  });
}
