import { compareBytes } from "./bytes.js";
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

  /** Returns the changes of a transaction together with those of the referring documents. */
  async moved(changes: Change[]): Promise<Change[]> {
    const moves = changes.flatMap(({ predecessor, document }) =>
      predecessor ? [{ from: toCbor(predecessor), to: document.docID }] : [],
    );
    const types = this.types.filter((type) => relationsOf(type).length > 0);
    if (moves.length === 0 || types.length === 0) {
      return changes;
    }
    const all = new Map(changes.map((change) => [change.document.docID, change]));
    const move = async (document: Change["document"]) => {
      const type = types.find(({ id }) => id === document.collectionId && !document.isDeleted);
      const values = (type ? relationsOf(type) : []).flatMap((name) => {
        const data = document.fields.get(name)?.data;
        const found = data && moves.find(({ from }) => compareBytes(from, data) === 0);
        return found ? [[name, found.to] as const] : [];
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
