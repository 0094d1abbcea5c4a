import assert from "node:assert/strict";
import { rename, rm } from "node:fs/promises";
import { describe, it } from "node:test";
import { addType, Device, onNode, twoDevices } from "./device.js";
import { eventually, node } from "./node.js";

export default function feedTests(): void {
  describe("change feed", () => {
    it("follows changes, and keeps no values of a deleted or erased document", async (t) => {
      const { type, ann, bob } = await twoDevices(t);
      await ann.documents.insert({ id: "b", title: "second" });
      await eventually(async () => assert.equal((await bob.all()).length, 2));
      const [row] = await node.query(`{ ${type}(filter: {id: {_eq: "b"}}) { _docID } }`);

      await ann.remove("a");
      await node.call("POST", "erasure/orders", { collection: type, docIDs: [row?._docID] });

      await eventually(async () => assert.deepEqual([await ann.all(), await bob.all()], [[], []]));
      assert.doesNotMatch((await bob.stored("a")) + (await bob.stored("b")), /first|second/);
    });

    it("loads a snapshot if the entries that it has missed were removed", async (t) => {
      const { type, ann, bob } = await twoDevices(t);
      await bob.disconnect();
      await bob.documents.insert({ id: "b", title: "offline" });
      await ann.vote("a");
      await ann.sync();
      await node.call("POST", `collections/${type}/truncate?force=true`);

      await bob.sync();

      assert.deepEqual(await bob.all(), [{ id: "b", title: "offline", votes: 0 }]);
      assert.deepEqual(await onNode(type), await bob.all());
      await ann.sync();
      assert.deepEqual(await ann.all(), await bob.all());
      assert.deepEqual([await ann.problems(), await bob.problems()], [[], []]);
    });

    it("continues with a node that was restored from an older copy", async (t) => {
      const { type, ann } = await twoDevices(t);
      const tokens = [await node.apiKey("late"), await node.apiKey("unsure")];
      await node.copyTo(`${node.root}-copy`);
      const late = await Device.start(t, type, { token: tokens[0] });
      const unsure = await Device.start(t, type, { token: tokens[1] });
      await ann.documents.insert({ id: "lost", title: "after the copy" });
      for (const device of [ann, late, unsure]) {
        await eventually(() => device.sync());
      }
      unsure.onWritten = () => false;
      await unsure.vote("a", 1000);
      await assert.rejects(unsure.sync());
      for (const device of [ann, late, unsure]) {
        await device.disconnect();
        device.onWritten = () => true;
      }
      await ann.vote("a", 10);
      await late.vote("a", 100);
      await node.stop();
      await rm(node.root, { recursive: true });
      await rename(`${node.root}-copy`, node.root);
      await node.start();
      // The node uses the sequence numbers again that the devices have read.
      const others = Array.from({ length: 10 }, (_, i) => ({ id: `${i}` }));
      await node.call("POST", `collections/${await addType()}`, others);

      for (const device of [unsure, late, ann, late, unsure]) {
        await eventually(() => device.sync());
      }

      const expected = [{ id: "a", title: "first", votes: 111 }];
      assert.deepEqual(await onNode(type), expected);
      assert.deepEqual(
        [await ann.all(), await late.all(), await unsure.all()],
        Array(3).fill(expected),
      );
      const kinds = async (device: Device) => (await device.problems()).map((it) => it.kind).sort();
      assert.deepEqual(
        [await kinds(ann), await kinds(late), await kinds(unsure)],
        [["restored"], ["restored"], ["restored", "uncertain"]],
      );
    });
  });
}
