// Replays the vectors of the Go node in a page. Each function throws at the first difference.
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { Author, completed, identify } from "../../dist/peer/author.js";
import {
  type Block,
  cidOf,
  decodeBlock,
  encodeBlock,
  isCommit,
  verifyBlock,
} from "../../dist/peer/block.js";
import { type DocumentState, emptyState, merge, valuesOf } from "../../dist/peer/document.js";
import { signerOf } from "../../dist/peer/identity.js";
import { type FieldType, Kind, type Type } from "../../dist/peer/type.js";
import {
  deriveFormerDocID,
  type Encoded,
  elementKind,
  encodeValue,
  NULL,
} from "../../dist/peer/value.js";

import { requireExact } from "../../dist/values.js";

// biome-ignore lint/suspicious/noExplicitAny: the README of the vectors describes them
type Vector = any;

const KINDS: Record<string, number> = {
  ...{
    ID: 1,
    Boolean: 2,
    Int: 4,
    Float: 6,
    Float32: 8,
    DateTime: 10,
    String: 11,
    Blob: 13,
    JSON: 14,
  },
  ...{ "[Boolean!]": 3, "[Int!]": 5, "[Float!]": 7, "[Float32!]": 9, "[String!]": 12 },
  ...{ "[Boolean]": 18, "[Int]": 19, "[Float]": 20, "[String]": 21, "[Float32]": 22 },
};

const ED25519 =
  "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60" +
  "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
const SECP256K1 = "e3b722906ee4e56368f581cd8b18ab0f48af1ea53e635e3f7b8acd076676f6ac";

/** The Go node stores null for this time. Java nodes and browsers store the value. */
const YEAR_ONE = "0001-01-01T00:00:00Z";

function parse(json: string): Vector {
  return JSON.parse(json, (_, value, context?: { source?: string }) =>
    /^-?\d{16,}$/.test(context?.source ?? "") ? BigInt(context?.source ?? "") : value,
  );
}

function expect(name: string, actual: unknown, expected: unknown): void {
  const [one, other] = [actual, expected].map((value) =>
    JSON.stringify(value, (_, it) => {
      const isObject = it?.constructor === Object;
      return typeof it === "bigint" ? Number(it) : isObject ? Object.entries(it).sort() : it;
    }),
  );
  if (one !== other) {
    throw new Error(`${name}: expected ${other}, but got ${one}`);
  }
}

function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Reads the stored fields of a type from SDL. */
function typeOf(sdl: string, name: string, id: string): Type {
  const body =
    new RegExp(`type ${name}\\b[^{]*\\{((?:"(?:[^"\\\\]|\\\\.)*"|[^}"])*)\\}`).exec(sdl)?.[1] ?? "";
  const fields = new Map<string, FieldType>();
  const directive = /@\w+(?:\((?:"(?:[^"\\]|\\.)*"|[^)"])*\))?/.source;
  for (const [, field = "", kind = "", more = ""] of body.matchAll(
    new RegExp(`(\\w+): *(\\S+)((?:\\s*${directive})*)`, "g"),
  )) {
    const number = KINDS[kind.replace("Float64", "Float")];
    const stored = number ? field : `${field}_id`;
    const given = /@default\(\w+: *("(?:[^"\\]|\\.)*"|[^)]*)\)/.exec(more)?.[1];
    fields.set(stored, {
      name: stored,
      kind: number ?? Kind.ID,
      isCounter: more.includes("counter"),
      isGrowOnly: more.includes("pcounter"),
      size: Number(/size: *(\d+)/.exec(more)?.[1] ?? 0),
      defaultValue: given && parse(given),
    });
  }
  const versions = [{ id, fields: [...fields.keys()] }];
  return { name, id, versionId: id, fields, key: [], generated: [], versions } as unknown as Type;
}

function encode(type: Type, json: string): Encoded {
  return new Map(
    Object.entries(parse(json)).map(([name, value]) => {
      const field = (type.fields.get(name) ?? type.fields.get(`${name}_id`)) as FieldType;
      requireExact(name, JSON.parse(json)[name]);
      return [
        field.name,
        encodeValue(field, elementKind(field) === Kind.INT ? value : JSON.parse(json)[name]),
      ];
    }),
  );
}

/** Returns the names of the cases whose input only the Go node takes, by rounding or guessing. */
export function docids(text: string) {
  const cases = parse(text).cases.filter((it: Vector) => it.via === "json" && it.docID);
  const stricter = [];
  for (const { name, sdl, collection, schemaRoot, doc, fieldDeltas, docID } of cases) {
    const type = typeOf(sdl, collection, schemaRoot);
    const deltas = Object.entries<string>(fieldDeltas).map(
      ([field, hex]) => [field, hexToBytes(hex)] as const,
    );
    const values = attempt(() => completed(type, encode(type, doc)));
    if (values === undefined) {
      stricter.push(`${name} ${doc}`);
    } else if (doc.includes(YEAR_ONE)) {
      expect(name, identify(type, values, 0).docID, docID);
      continue;
    } else {
      const encoded = [...values].map(([field, data]) => [field, bytesToHex(data)]);
      expect(name, Object.fromEntries(encoded), fieldDeltas);
    }
    expect(name, deriveFormerDocID(type, values ?? new Map(deltas)), docID);
  }
  return { checked: cases.length, stricter };
}

export function block_decoding(text: string) {
  const { cases } = parse(text);
  for (const { name, raw, accepted, reencoded = raw } of cases) {
    const block = attempt(() => decodeBlock(hexToBytes(raw)));

    const isUnicode = !name.includes("invalid utf8"); // no field can have such a name
    expect(name, block !== undefined, accepted && reencoded === raw && isUnicode);
  }
  return { checked: cases.length };
}

export async function identities(text: string) {
  const cases = parse(text).cases.filter((it: Vector) => it.kind === "key");
  for (const { name, rawIdentity, did, signatures } of cases) {
    const signer = signerOf(rawIdentity);
    expect(name, signer.did, did);
    for (const { message, signature } of signatures) {
      expect(name, bytesToHex((await signer.sign(hexToBytes(message))).value), signature);
    }
  }
  return { checked: cases.length };
}

/** Decodes the blocks of a case, and checks their CIDs and signatures. */
async function blocksOf({ name, blocks }: Vector): Promise<Map<string, Block>> {
  const raw = new Map<string, Uint8Array>(blocks.map((it: Vector) => [it.cid, hexToBytes(it.raw)]));
  const commits = new Map<string, Block>();
  for (const [cid, bytes] of raw) {
    expect(name, cidOf(bytes), cid);
    const block = isCommit(bytes) ? decodeBlock(bytes) : undefined;
    if (block?.signature) {
      await verifyBlock(block, raw.get(block.signature) as Uint8Array);
    }
    if (block) {
      commits.set(cid, block);
    }
  }
  return commits;
}

/** The documents of one node of a case. */
class Node {
  readonly states = new Map<string, DocumentState>();
  readonly applied = new Set<string>();

  constructor(private readonly blocks: Map<string, Block>) {}

  state(docID: string): DocumentState {
    this.states.set(docID, this.states.get(docID) ?? emptyState(docID));
    return this.states.get(docID) as DocumentState;
  }

  async receive(type: Type, docID: string, cid: string): Promise<void> {
    const state = structuredClone(this.state(docID));
    const load = async (it: string) => (this.applied.has(it) ? this.blocks.get(it) : undefined);
    for (const merged of (
      await merge(state, type, [cid], (it) => this.blocks.get(it), load)
    ).keys()) {
      this.applied.add(merged);
    }
    this.states.set(docID, state);
  }

  expect(name: string, type: Type, rows: Vector[], heads: Vector[]): void {
    const names = Object.keys(rows[0] ?? {}).filter((it) => type.fields.has(it));
    for (const { _docID, _deleted, ...values } of rows) {
      const state = this.state(_docID);
      const expected = Object.fromEntries(names.map((it) => [it, values[it]]));
      expect(name, [state.isDeleted, valuesOf(state, type, names)], [_deleted, expected]);
    }
    const own = [...this.states.values()].flatMap((state) => [
      ...state.heads,
      ...[...state.fields].flatMap(([field, it]) => (type.fields.has(field) ? it.heads : [])),
    ]);
    const texts = (all: Vector[]) => all.map(({ cid, height }) => `${cid} ${height}`).sort();
    expect(name, texts(own), texts(heads.filter(({ kind }) => kind !== "collection")));
  }
}

function firstType({ sdl, steps }: Vector, blocks: Map<string, Block>): Type {
  const root = blocks.get(steps[0].newBlocks?.find((cid: string) => blocks.has(cid)));
  return typeOf(sdl, steps[0].collection, root?.schemaVersionID ?? "");
}

/** Makes the writes of each case again, unless it needs encryption, branches or several types. */
export async function blocks(text: string) {
  const { cases } = parse(text);
  let replayed = 0;
  for (const vector of cases) {
    const known = await blocksOf(vector);
    if (
      !/encrypt|branchable|patchSchema|type .*type /s.test(
        vector.sdl + JSON.stringify(vector.steps),
      )
    ) {
      await replay(vector, known);
      replayed++;
    }
  }
  return { checked: cases.length, replayed };
}

async function replay(vector: Vector, known: Map<string, Block>): Promise<void> {
  const type = firstType(vector, known);
  const nodes = new Map<string, Node>();
  const nodeOf = (name: string) =>
    nodes.get(name) ?? (nodes.set(name, new Node(known)).get(name) as Node);
  for (const step of vector.steps.filter((it: Vector) => !it.error)) {
    if (step.op === "sync") {
      for (const { docID, heads } of nodeOf(step.from).states.values()) {
        for (const { cid } of heads) {
          await nodeOf(step.to).receive(type, docID, cid);
        }
      }
      continue;
    }
    const KeyType = step.userIdentity ?? vector.nodeIdentity?.[step.node];
    const signer =
      KeyType && signerOf({ KeyType, PrivateKey: KeyType === "ed25519" ? ED25519 : SECP256K1 });
    const values = encode(type, step.doc ?? step.patch ?? "{}");
    const made: Block[] = step.newBlocks.flatMap((cid: string) => known.get(cid) ?? []);
    const isStray = (it: Block) =>
      it.heads.some((head) => known.get(head)?.fieldName !== it.fieldName);
    if (made.some(isStray)) {
      // The Go node has given a block the parent of another field. Its commit must still merge.
      const commit = step.newBlocks.find((cid: string) => known.get(cid)?.kind === "composite");
      await nodeOf(step.node).receive(type, step.docID, commit);
      const { fields } = nodeOf(step.node).state(step.docID);
      expect(
        vector.name,
        [...values.keys()].map((name) => fields.get(name)?.data),
        [...values.values()],
      );
      continue;
    }
    const nonces = [...values.keys()].flatMap(
      (name) => made.find((it) => it.fieldName === name)?.nonce ?? [],
    );
    const author = new Author(type, signer, () => nonces.shift() as bigint);
    const state = nodeOf(step.node).state(step.docID);
    if (step.op === "create") {
      const all = completed(type, values);
      expect(vector.name, deriveFormerDocID(type, all), step.docID);
      for (const [name, value] of Object.entries(parse(step.doc))) {
        if (value === YEAR_ONE) {
          all.set(name, NULL);
        }
      }
      await author.create(state, all, all, values);
    } else {
      await (step.op === "update" ? author.update(state, values) : author.delete(state));
    }
    const differing = made.filter((it) => !author.blocks.has(cidOf(encodeBlock(it))));
    expect(
      vector.name,
      differing.map(({ kind, fieldName }) => fieldName ?? kind),
      [],
    );
    expect(vector.name, [...author.blocks.keys()].sort(), [...step.newBlocks].sort());
    for (const cid of author.blocks.keys()) {
      nodeOf(step.node).applied.add(cid);
    }
  }
}

export async function counters(text: string) {
  const { cases } = parse(text);
  let steps = 0;
  for (const vector of cases) {
    const made = vector.steps.filter((it: Vector) => it.raw);
    const first = made[0] && decodeBlock(hexToBytes(made[0].raw));
    const type = typeOf(vector.sdl, "C", first?.schemaVersionID);
    const field = type.fields.get("n") as FieldType;
    const state = emptyState(first?.docID);
    for (const { data, nonce, raw, cid, result } of made) {
      const author = new Author(type, undefined, () => BigInt(nonce));
      await author.update(state, new Map([["n", hexToBytes(data)]]));
      expect(vector.name, bytesToHex(author.blocks.get(cid) ?? new Uint8Array()), raw);
      const sum = attempt(() => valuesOf(state, type, ["n"]).n) ?? Infinity;
      expect(
        vector.name,
        field.kind === Kind.INT ? `${sum}` : sum,
        field.kind === Kind.INT ? result : Number(result.replace("Inf", "Infinity")),
      );
      steps++;
    }
    for (const { value } of vector.steps.filter((it: Vector) => /negative/.test(it.error ?? ""))) {
      const update = new Author(type, undefined).update(state, encode(type, `{"n":${value}}`));
      expect(vector.name, await update.catch(() => "rejected"), "rejected");
    }
  }
  return { checked: cases.length, steps };
}

/** Delivers the commits of each case in every rotation of two orders, and each of them twice. */
export async function merges(text: string) {
  const { cases } = parse(text);
  for (const vector of cases) {
    const known = await blocksOf(vector);
    const first = firstType(vector, known);
    const type = {
      ...first,
      fields: typeOf(vector.receiverSdl ?? vector.sdl, first.name, "").fields,
    };
    const events = (vector.events ?? [vector.event]).filter((it: Vector) => it.docID);
    const deliver = async (node: Node, order: Vector[]) => {
      for (const { docID, cid } of order) {
        await node.receive(type, docID, cid);
      }
    };
    const failureOf = (node: Node) =>
      deliver(node, events).then(String, ({ message }) => /support (\w+)/.exec(message)?.[1]);
    if (vector.name.includes("encrypt")) {
      expect(vector.name, await failureOf(new Node(known)), "encrypted");
    } else if (vector.kind === "missing") {
      expect(
        vector.name,
        await failureOf(new Node(new Map([...known].filter(([cid]) => cid !== vector.absent)))),
        "cut",
      );
    } else {
      for (const order of [events, [...events].reverse()]) {
        for (const turn of order.keys()) {
          const node = new Node(known);
          await deliver(node, [...order.slice(turn), ...order, ...order]);
          node.expect(vector.name, type, vector.expectedState[type.name], vector.expectedHeads);
        }
      }
    }
  }
  return { checked: cases.length };
}
