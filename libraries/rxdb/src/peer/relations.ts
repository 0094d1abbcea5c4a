import { bytesToHex } from "@noble/hashes/utils.js";
import type { Signer } from "./identity.js";
import type { Replica } from "./replica.js";
import type { Change } from "./store.js";
import { Kind, type Type } from "./type.js";
import { toCbor } from "./value.js";
import { Writes } from "./writes.js";

/** Moves the relations to a deleted document to the next generation of its key, as a node does. */
export class Relations {
  /** @param types all types that this browser syncs */
  constructor(
    private readonly replica: Replica,
    private readonly types: Type[],
    private readonly signer: Signer,
  ) {}

  /**
   * Returns the changes of a transaction together with those of the referring documents.
   *
   * @param isReceived whether another peer has made the generation. It has moved the relations that
   *     it knew, so only the relations that this browser has written remain
   */
  async moved(changes: Change[], isReceived = false): Promise<Change[]> {
    const moves = new Map(
      changes.flatMap(({ predecessors = [], document }) =>
        predecessors.map((docID) => [bytesToHex(toCbor(docID)), document.docID] as const),
      ),
    );
    const types = this.types.filter((type) => relationsOf(type).length > 0);
    if (moves.size === 0 || types.length === 0) {
      return changes;
    }
    const all = new Map(changes.map((change) => [change.document.docID, change]));
    const move = async (document: Change["document"]) => {
      const type = types.find(({ id }) => id === document.collectionId && !document.isDeleted);
      const values = (type ? relationsOf(type) : []).flatMap((name) => {
        const data = document.fields.get(name)?.data;
        const found = data && moves.get(bytesToHex(data));
        return found && (!isReceived || document.ownBlocks.has(name))
          ? [[name, found] as const]
          : [];
      });
      if (type && values.length > 0) {
        const writes = new Writes(this.replica, type, this.signer);
        const { blocks = [] } = await writes.update(document, Object.fromEntries(values));
        const earlier = all.get(document.docID)?.blocks ?? [];
        all.set(document.docID, { document, blocks: new Map([...earlier, ...blocks]) });
      }
    };
    for (const { document } of changes) {
      await move(document);
    }
    for await (const page of this.replica.store.pages()) {
      for (const document of page.filter(({ docID }) => !all.has(docID))) {
        await move(document);
      }
    }
    return [...all.values()];
  }
}

/** Returns the fields that hold a relation, except those of the key. */
function relationsOf({ fields, key }: Type): string[] {
  return [...fields.values()]
    .filter(({ name, kind }) => kind === Kind.ID && name.endsWith("_id") && !key.includes(name))
    .map(({ name }) => name);
}
