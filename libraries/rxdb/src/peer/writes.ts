import type { Values } from "../values.js";
import { Author, completed, identify } from "./author.js";
import { compareBytes } from "./bytes.js";
import { amountOf, cidsOf, valuesOf } from "./document.js";
import { UnsupportedError } from "./errors.js";
import type { Signer } from "./identity.js";
import { changeOf, dataOf, keyOf, newDocument, type Replica } from "./replica.js";
import type { Change, StoredDocument } from "./store.js";
import { type FieldType, GENERATION, hasGenerations, Kind, type Type } from "./type.js";
import {
  deriveDocID,
  deriveFormerDocID,
  type Encoded,
  elementKind,
  encodeValue,
  isNull,
  NULL,
  toCbor,
} from "./value.js";

/** A node rejects a greater block, and a commit must fit into one of its messages. */
const VALUE_BYTES_MAX = 4_000_000;

/** A node's confirmation of an older write is noticed only with that of a later write. */
const OWN_COMMITS_MAX = 32;

const PREDECESSORS_MAX = 16;

/** Checks the local writes to one collection, and turns them into commits. */
export class Writes {
  constructor(
    private readonly replica: Replica,
    private readonly type: Type,
    private readonly signer: Signer,
  ) {}

  /**
   * Creates a document. Throws if it exists, or if a value is invalid.
   *
   * @param former the documents that have had its key, if the caller has read them
   */
  async create(given: Values, former?: StoredDocument[]): Promise<Change> {
    const { type } = this;
    const encoded = this.encode(given);
    if (hasGenerations(type)) {
      encoded.delete(GENERATION); // RxDB keeps the generation of a deleted document in an upsert
    }
    const values = completed(type, encoded);
    let identity = identify(type, values, 0);
    const key = keyOf(type, values);
    const [others = []] = former
      ? [former]
      : key
        ? await this.replica.byKeys(type, [key])
        : [await this.replica.documents(type, [identity.docID])];
    if (key && others.some((it) => !it.isDeleted && keyOf(type, dataOf(it)) === key)) {
      throw new Error("a document with this key exists");
    }
    if (!key) {
      await this.requireNoFormer(values, identity.docID);
    }
    const used = new Set(others.filter((it) => it.heads.length > 0).map(({ docID }) => docID));
    const deleted = hasGenerations(type) ? others.filter((it) => it.isDeleted) : [];
    const generations = deleted.map((it) => Number(valuesOf(it, type, [GENERATION])[GENERATION]));
    let generation = Math.max(0, ...generations);
    if (generation > 0) {
      identity = identify(type, values, generation);
    }
    while (used.has(identity.docID)) {
      identity = identify(type, values, ++generation);
    }
    const document = newDocument(type, identity.docID);
    const change = await this.commit(document, values, (it) =>
      it.create(document, values, identity.content, encoded),
    );
    document.ownHeight = document.heads[0]?.height ?? 0n;
    return { ...change, predecessors: predecessorsOf(type, document) };
  }

  /** Writes registers, and adds amounts to counters. Throws if a value is invalid. */
  update(document: StoredDocument, changes: Values): Promise<Change> {
    const encoded = this.encode(changes);
    for (const [name, data] of encoded) {
      const field = this.type.fields.get(name) as FieldType;
      const old = document.fields.get(name)?.data;
      const isGeneration = name === GENERATION && hasGenerations(this.type);
      if (isGeneration || (this.type.key.includes(name) && !isNull(old))) {
        throw new Error(`${name}: a key and its generation cannot be changed`);
      }
      if (field.isCounter) {
        requireSumInRange(field, amountOf(field, old), amountOf(field, data));
      }
    }
    return this.commit(document, encoded, (author) => author.update(document, encoded));
  }

  delete(document: StoredDocument): Promise<Change> {
    return this.commit(document, new Map(), (author) => author.delete(document));
  }

  /** Throws if a document has these values under the DocID that the Go node derives. */
  private async requireNoFormer(values: Encoded, docID: string): Promise<void> {
    const former = deriveFormerDocID(this.type, values);
    const stored = former === docID ? [] : await this.replica.documents(this.type, [former]);
    const isEqual = ({ fields }: StoredDocument) =>
      [...values].every(([name, data]) => {
        const field = this.type.fields.get(name) as FieldType;
        const isList = elementKind(field) !== field.kind;
        return !isList || compareBytes(fields.get(name)?.data ?? NULL, data) === 0;
      });
    if (stored.some((it) => it.heads.length > 0 && isEqual(it))) {
      throw new Error("a document with these values exists, or was deleted");
    }
  }

  private encode(values: Values): Encoded {
    const encoded: Encoded = new Map();
    for (const [name, value] of Object.entries(values)) {
      const field = this.type.fields.get(name);
      if (field === undefined) {
        throw new Error(`${this.type.name} has no field ${name}`);
      }
      const data = encodeValue(field, value);
      if (field.logicalType !== undefined && !isNull(data)) {
        throw new UnsupportedError("writes to fields with @logical", name);
      }
      if (data.length > VALUE_BYTES_MAX) {
        throw new Error(`${name}: a value may have at most ${VALUE_BYTES_MAX} bytes`);
      }
      encoded.set(name, data);
    }
    return encoded;
  }

  private async commit(
    document: StoredDocument,
    values: Encoded,
    write: (author: Author) => Promise<void>,
  ): Promise<Change> {
    const author = new Author(this.type, this.signer);
    await write(author);
    document.unconfirmed++;
    document.ownCommits = [...document.ownCommits, ...cidsOf(document.heads)].slice(
      -OWN_COMMITS_MAX,
    );
    for (const name of values.keys()) {
      const head = document.fields.get(name)?.heads[0];
      if (head !== undefined && !this.type.fields.get(name)?.isCounter) {
        document.ownBlocks.set(name, head.cid);
      }
    }
    return changeOf(this.type, document, author.blocks);
  }
}

/** Returns the DocIDs of the last generations before an active document. */
export function predecessorsOf(type: Type, document: StoredDocument): string[] {
  const field = type.fields.get(GENERATION);
  const values = dataOf(document);
  if (!field || !hasGenerations(type) || document.isDeleted || !keyOf(type, values)) {
    return [];
  }
  const generation = Number(amountOf(field, values.get(GENERATION)));
  const key = type.key.map((name) => [name, values.get(name) as Uint8Array] as const);
  return Array.from({ length: Math.min(generation, PREDECESSORS_MAX) }, (_, back) => {
    const former = generation - back - 1;
    return deriveDocID(
      type,
      new Map([...key, [GENERATION, former ? toCbor(BigInt(former)) : NULL]]),
    );
  });
}

function requireSumInRange(field: FieldType, sum: bigint | number, amount: bigint | number): void {
  const total = typeof sum === "bigint" ? sum + BigInt(amount) : sum + Number(amount);
  const isInRange =
    typeof total === "bigint"
      ? BigInt.asIntN(64, total) === total
      : Number.isFinite(field.kind === Kind.FLOAT32 ? Math.fround(total) : total);
  if (!isInRange) {
    throw new Error(`${field.name}: the sum is beyond the range of the counter`);
  }
}
