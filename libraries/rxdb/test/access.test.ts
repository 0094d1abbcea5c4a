import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { addType, Device, onNode } from "./device.js";
import { eventually, node } from "./node.js";

const POLICY = `
name: notes
resources:
  note:
    permissions:
      read: {expr: owner + reader}
      update: {expr: owner}
      delete: {expr: owner}
      audit: {expr: owner + auditor}
    relations: {owner: {types: [actor]}, reader: {types: [actor]}, auditor: {types: [actor]}}
`;

export default function accessTests(): void {
  describe("access control", () => {
    it("writes as an identity, an API key and an OIDC user that have only a role", async (t) => {
      const type = await addType();
      const principal = await node.newIdentity("user");
      await node.call("POST", "roles/editor/principals", { principal });
      const tokens = [
        await node.identityToken("user"),
        await node.apiKey("app"),
        node.oidcToken("cy"),
      ];

      for (const [index, token] of tokens.entries()) {
        const device = await Device.start(t, type, { token });
        await device.documents.insert({ id: `${index}`, title: "mine" });
        await device.sync();
        assert.equal((await device.all()).length, index + 1);
      }

      const { results } = await node.call("GET", `changes?collections=${type}&fold=document`);
      const users = results.map((entry: { user: string }) => entry.user);
      assert.deepEqual(users, [principal, "did:apikey:app", "did:oidc:cy"]);
    });

    it("keeps the edits while the token is expired or belongs to another user", async (t) => {
      const type = await addType();
      let token = node.oidcToken("ann");
      const device = await Device.start(t, type, { token: async () => token });
      await device.sync();

      token = node.oidcToken("ann", -3600);
      await device.documents.insert({ id: "a", title: "a", votes: 1 });
      await assert.rejects(device.sync(), /rejected the token: .*expired/);
      token = node.oidcToken("bob");
      await assert.rejects(device.sync(), /belongs to did:oidc:ann/);
      assert.deepEqual(await onNode(type), []);
      token = node.oidcToken("ann");
      await device.sync();

      assert.deepEqual(await onNode(type), [{ id: "a", title: "a", votes: 1 }]);
    });

    it("follows the roles of the user", async (t) => {
      const type = await addType();
      await node.call("POST", `collections/${type}`, { id: "a", title: "secret" });
      await node.call("PUT", "roles/viewer", { read: [type], write: [] });
      const grant = { principal: "did:apikey:viewer" };
      const device = await Device.start(t, type, { token: await node.apiKey("viewer", "viewer") });
      await device.sync();

      await device.patch("a", { title: "mine" });
      await device.sync();
      assert.deepEqual(
        (await device.problems()).map((it) => it.code),
        ["MISSING_ROLE"],
      );
      assert.deepEqual(await device.all(), await onNode(type));

      await node.call("PUT", "roles/viewer", { read: [await addType()], write: [] });
      await eventually(() => device.sync());
      assert.deepEqual((await device.status()).denied, [type]);
      assert.doesNotMatch(await device.stored("a"), /secret/);

      await node.call("POST", "roles/editor/principals", grant);
      await eventually(() => device.sync());
      assert.deepEqual(await device.all(), await onNode(type));
    });

    it("replicates two collections, and continues with one if the other is denied", async (t) => {
      const [type, secondType] = [await addType(), await addType()];
      await node.call("PUT", "roles/both", { read: [type, secondType], write: ["*"] });
      const ann = await Device.start(t, type, { secondType });
      const token = await node.apiKey("both", "both");
      const bob = await Device.start(t, type, { secondType, token });
      const second = async (device: Device) =>
        (await device.second.find().exec()).map((it) => it.toMutableJSON());
      await ann.sync();
      await ann.disconnect();
      await ann.documents.insert({ id: "a", title: "one", votes: 1 });
      await ann.second.insert({ id: "a", title: "two", votes: 2 });
      ann.onWritten = () => false;
      await assert.rejects(ann.sync());
      await ann.reload();
      ann.onWritten = () => true;
      await eventually(() => ann.sync());

      const expected = [
        [{ id: "a", title: "one", votes: 1 }],
        [{ id: "a", title: "two", votes: 2 }],
      ];
      assert.deepEqual([await onNode(type), await onNode(secondType)], expected);
      await eventually(async () =>
        assert.deepEqual([await bob.all(), await second(bob)], expected),
      );

      await node.call("PUT", "roles/both", { read: [secondType], write: ["*"] });
      await (await ann.second.findOne("a").exec(true)).incrementalPatch({ votes: 3 });
      await ann.sync();
      await eventually(() => bob.sync());

      assert.deepEqual((await bob.status()).denied, [type]);
      assert.deepEqual(
        [await bob.all(), await second(bob)],
        [[], [{ id: "a", title: "two", votes: 3 }]],
      );
      assert.deepEqual([await ann.problems(), await bob.problems()], [[], []]);
    });

    it("empties the database of a user who has lost the last role", async (t) => {
      const type = await addType();
      await node.call("POST", `collections/${type}`, { id: "a", title: "secret" });
      const grant = { principal: "did:oidc:dan" };
      await node.call("POST", "roles/editor/principals", grant);
      const device = await Device.start(t, type, { token: node.oidcToken("dan", 900, []) });
      await device.sync();
      assert.equal((await device.all()).length, 1);

      await node.call("DELETE", "roles/editor/principals", grant);

      await assert.rejects(device.sync(), /has no role/);
      await eventually(async () => assert.deepEqual(await device.all(), []));
    });

    it("adds granted documents and removes revoked ones", async (t) => {
      const { PolicyID } = await node.call("POST", "acp/document/policy", POLICY);
      const type = await addType("", `@policy(id: "${PolicyID}", resource: "note")`);
      const owner = node.oidcToken("owner");
      const create = `mutation { create_${type}(input: {id: "a", title: "secret"}) { _docID } }`;
      const DocID = (await node.query(create, owner))[0]?._docID;
      const share = {
        CollectionName: type,
        DocID,
        Relation: "reader",
        TargetActor: "did:oidc:eve",
      };
      const eve = await Device.start(t, type, {
        token: node.oidcToken("eve"),
        recheckMs: 3600_000,
      });
      await eve.sync();
      assert.deepEqual(await eve.all(), []);

      await node.call("POST", "acp/document/relationship", share, owner);
      await eventually(async () => assert.equal((await eve.all()).length, 1));

      await eve.remove("a");
      await eve.documents.insert({ id: "b", title: "own" });
      await eve.sync();
      assert.deepEqual(
        (await eve.problems()).map((it) => `${it.key} ${it.kind}`),
        ["a rejected"],
      );
      assert.deepEqual(
        (await eve.all()).map((it) => it.id),
        ["a", "b"],
      );
      assert.deepEqual(
        (await onNode(type, owner)).map((it) => it.id),
        ["a"],
      );

      eve.settings.recheckMs = 200;
      await eve.reload();
      await eve.sync();
      await node.call("DELETE", "acp/document/relationship", share, owner);
      await eventually(async () => assert.doesNotMatch(await eve.stored("a"), /secret/));
      assert.deepEqual(
        (await eve.all()).map((it) => it.id),
        ["b"],
      );
    });

    it("removes the value of a field whose permission was revoked", async (t) => {
      const { PolicyID } = await node.call("POST", "acp/document/policy", POLICY);
      const policy = `@policy(id: "${PolicyID}", resource: "note")`;
      const type = await addType('pay: Int @permission(read: "audit")', policy);
      const owner = node.oidcToken("owner");
      const create = `mutation { create_${type}(input: {id: "a", title: "a", pay: 7}) { _docID } }`;
      const DocID = (await node.query(create, owner))[0]?._docID;
      const relate = (method: string, Relation: string) =>
        node.call(
          method,
          "acp/document/relationship",
          { CollectionName: type, DocID, Relation, TargetActor: "*" },
          owner,
        );
      await relate("POST", "reader");
      await relate("POST", "auditor");
      const device = await Device.start(t, type, { properties: { pay: { type: "integer" } } });
      await device.sync();
      assert.equal((await device.all())[0]?.pay, 7);

      await relate("DELETE", "auditor");
      await device.sync();

      assert.deepEqual(await device.all(), [{ id: "a", title: "a", votes: 0 }]);
    });
  });
}
