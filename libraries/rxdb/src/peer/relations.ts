import { bytesToHex } from "@noble/hashes/utils.js";
import type { Signer } from "./identity.js";
import type { Replica } from "./replica.js";
import type { Change } from "./store.js";
import { Kind, type Type } from "./type.js";
import { decodeValue, toCbor } from "./value.js";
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
    const hasNewGeneration = moves.size > 0;
    for (const [from, to] of isReceived ? [] : await this.replacedTargets(types, changes)) {
      moves.set(from, to);
    }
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
    for await (const page of hasNewGeneration ? this.replica.store.pages() : []) {
      for (const document of page.filter(({ docID }) => !all.has(docID))) {
        await move(document);
      }
    }
    return [...all.values()];
  }

  /** Finds the deleted documents with a later generation to which local writes refer. */
  private async replacedTargets(types: Type[], changes: Change[]): Promise<[string, string][]> {
    const docIDs = changes.flatMap(({ document: { collectionId, fields } }) => {
      const type = types.find(({ id }) => id === collectionId);
      const values = (type ? relationsOf(type) : []).map((name) => fields.get(name)?.data);
      return values.map((data) => decodeValue({ name: "", kind: Kind.JSON }, data));
    });
    const { store } = this.replica;
    const targets = await store.documents(
      [...new Set(docIDs)].filter((it) => typeof it === "string"),
    );
    const deleted = targets.flatMap((it) => (it?.isDeleted && it.keys.length > 0 ? [it] : []));
    const generations = await store.byKeys(deleted.map(({ keys }) => keys.at(-1) as string));
    return deleted.flatMap(({ docID }, index): [string, string][] => {
      const active = generations[index]?.find(({ isDeleted }) => !isDeleted);
      return active ? [[bytesToHex(toCbor(docID)), active.docID]] : [];
    });
  }
}

/** Returns the fields that hold a relation, except those of the key. */
function relationsOf({ fields, key }: Type): string[] {
  return [...fields.values()]
    .filter(({ name, kind }) => kind === Kind.ID && name.endsWith("_id") && !key.includes(name))
    .map(({ name }) => name);
}
