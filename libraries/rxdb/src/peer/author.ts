import { sha256 } from "@noble/hashes/sha2.js";
import { addBlock, type Block, type Blocks } from "./block.js";
import { compareBytes, textOf } from "./bytes.js";
import { amountOf, apply, cidsOf, type DocumentState, greater, type Head } from "./document.js";
import type { Signer } from "./identity.js";
import { GENERATION, hasGenerations, Kind, type Type } from "./type.js";
import {
  contentOf,
  deriveDocID,
  type Encoded,
  encodeValue,
  isNull,
  NULL,
  toCbor,
} from "./value.js";

const ACTIVE = 1;
const DELETED = 2;

interface Style {
  status?: number;
  versionId?: string;
  /** Whether the composite is signed, and also the first block of each field. */
  signs: "nothing" | "commit" | "fields";
  nonce?: bigint;
}

/** Makes the commits of local writes as a node's mutations do, and applies them to a state. */
export class Author {
  /** The blocks that were made. */
  readonly blocks: Blocks = new Map();

  /** @param nextNonce tells equal increments apart */
  constructor(
    private readonly type: Type,
    private readonly signer: Signer | undefined,
    private readonly nextNonce: () => bigint = randomNonce,
  ) {}

  /**
   * Creates a document, or one generation of a key.
   *
   * @param values the result of {@link completed}
   * @param content the values from which the DocID was derived
   * @param given the values without defaults. Its counters are increments
   */
  async create(
    state: DocumentState,
    values: Encoded,
    content: Encoded,
    given: Encoded,
  ): Promise<void> {
    if (this.type.key.length === 0) {
      return this.commit(state, values, { signs: "fields", nonce: 0n });
    }
    const rest = new Map([...values].filter(([name, data]) => !content.has(name) && !isNull(data)));
    const initial = new Map(
      [...rest].filter(([name, data]) => !given.has(name) && this.isIncrement(name, data)),
    );
    if (initial.size > 0) {
      // The defaults of counters count once, because these two commits are equal on every peer.
      const digest = sha256(contentOf(this.type, initial));
      const nonce = new DataView(digest.buffer, digest.byteOffset).getBigUint64(0) >> 2n;
      const versionId = this.oldestVersionWith([...content.keys(), ...initial.keys()]);
      await this.commit(state, content, { signs: "nothing", versionId });
      await this.commit(state, initial, { signs: "nothing", versionId, nonce });
      const others = new Map([...rest].filter(([name]) => !initial.has(name)));
      return this.commit(state, others, { signs: "commit" });
    }
    const defaults = [...this.type.fields.values()].filter((it) => it.defaultValue !== undefined);
    const first = new Map([...defaults.map(({ name }) => [name, NULL] as const), ...content]);
    await this.commit(state, first, { signs: "commit", nonce: 0n });
    if (rest.size > 0) {
      await this.commit(state, rest, { signs: "commit" });
    }
  }

  /** Writes registers, and adds to counters. */
  update(state: DocumentState, changes: Encoded): Promise<void> {
    return this.commit(state, changes, { signs: "fields" });
  }

  delete(state: DocumentState): Promise<void> {
    return this.commit(state, new Map(), { signs: "commit", status: DELETED });
  }

  private isIncrement(name: string, data: Uint8Array): boolean {
    const field = this.type.fields.get(name);
    return field?.isCounter === true && Number(amountOf(field, data)) !== 0;
  }

  private oldestVersionWith(names: string[]): string {
    const { versions } = this.type;
    const end = versions.findIndex(({ fields }) => !names.every((it) => fields.includes(it)));
    return versions.at(end < 1 ? -1 : end - 1)?.id ?? this.type.versionId;
  }

  private async commit(state: DocumentState, values: Encoded, style: Style): Promise<void> {
    const after = (heads: Head[] = []) => ({
      docID: state.docID,
      schemaVersionID: style.versionId ?? this.type.versionId,
      priority: 1n + heads.map(({ height }) => height).reduce(greater, 0n),
      heads: cidsOf(heads),
      links: [],
    });
    const add = async (block: Block, isSigned: boolean) => {
      const cid = await addBlock(this.blocks, block, isSigned ? this.signer : undefined);
      apply(state, this.type, cid, block);
      return cid;
    };
    const links = [];
    for (const [name, data] of values) {
      const isCounter = this.type.fields.get(name)?.isCounter;
      const block: Block = {
        ...after(state.fields.get(name)?.heads),
        kind: isCounter ? "counter" : "lww",
        nonce: isCounter ? (style.nonce ?? this.nextNonce()) : undefined,
        fieldName: name,
        data,
      };
      links.push({
        name,
        link: await add(block, style.signs === "fields" && block.priority === 1n),
      });
    }
    links.sort((one, other) => (one.link < other.link ? -1 : 1));
    const status = style.status ?? ACTIVE;
    await add(
      { ...after(state.heads), kind: "composite", status, links },
      style.signs !== "nothing",
    );
  }
}

function randomNonce(): bigint {
  return (crypto.getRandomValues(new BigUint64Array(1))[0] as bigint) % (2n ** 63n - 1n);
}

/** Returns the values of a new document with its defaults and generated values. */
export function completed(type: Type, given: Encoded): Encoded {
  const values = new Map(given);
  for (const field of type.fields.values()) {
    if (type.generated.includes(field.name) && isNull(values.get(field.name))) {
      values.set(field.name, toCbor(crypto.randomUUID()));
    } else if (field.defaultValue !== undefined && !values.has(field.name)) {
      values.set(field.name, encodeValue(field, field.defaultValue));
    }
  }
  return values;
}

/** Returns the DocID of a new document, and the values from which it is derived. */
export function identify(type: Type, values: Encoded, generation: number) {
  let content = values;
  if (type.key.length > 0) {
    content = new Map(type.key.map((name) => [name, keyValue(type, name, values.get(name))]));
  }
  if (generation > 0 && !hasGenerations(type)) {
    throw new Error(
      type.key.length > 0
        ? `the document of this key was deleted, and ${type.name} has no field generation: Int`
        : "a document with these values exists, or was deleted",
    );
  }
  if (generation > 0) {
    content.set(GENERATION, toCbor(BigInt(generation)));
  }
  return { docID: deriveDocID(type, content), content };
}

function keyValue(type: Type, name: string, data: Uint8Array | undefined): Uint8Array {
  if (data === undefined || compareBytes(data, NULL) === 0) {
    throw new Error(`${name}: a key field is required`);
  }
  if (type.fields.get(name)?.kind === Kind.DATE_TIME && textOf(data.slice(-1)) !== "Z") {
    throw new Error(`${name}: a time in a key must be in UTC`);
  }
  return data;
}
