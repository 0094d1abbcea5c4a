import type { Values } from "../values.js";
import type { Block } from "./block.js";
import { compareBytes } from "./bytes.js";
import { InvalidCommitError, UnsupportedError } from "./errors.js";
import { type FieldType, Kind, type Type } from "./type.js";
import {
  decodeValue,
  deriveDocID,
  deriveFormerDocID,
  type Encoded,
  NULL,
  toCbor,
} from "./value.js";

/** A newest block of a field or document. */
export interface Head {
  cid: string;
  height: bigint;
}

export interface FieldState {
  /** The value of a register, or the sum of a counter. */
  data: Uint8Array;
  priority: bigint;
  heads: Head[];
  /** The kind in which a counter was summed; 0 if {@link sumCounters} must sum it again. */
  sumKind?: number;
}

/** The result of all commits of a document. It also has the fields that its type lacks here. */
export interface DocumentState {
  docID: string;
  isDeleted: boolean;
  heads: Head[];
  fields: Map<string, FieldState>;
}

/** Returns a block, or undefined if it is not there. */
export type Load = (cid: string) => Promise<Block | undefined>;

export function emptyState(docID: string): DocumentState {
  return { docID, isDeleted: false, heads: [], fields: new Map() };
}

export function cidsOf(heads: Head[]): string[] {
  return heads.map(({ cid }) => cid).sort();
}

/** Returns the values of some fields. Throws if a field cannot hold its value. */
export function valuesOf(state: DocumentState, type: Type, names: Iterable<string>): Values {
  const values: Values = {};
  for (const name of names) {
    const field = type.fields.get(name);
    values[name] = field ? decodeValue(field, state.fields.get(name)?.data) : null;
  }
  return values;
}

/** Applies a block once, after its parents and the blocks that it links to. */
export function apply(state: DocumentState, type: Type, cid: string, block: Block): void {
  const advance = (heads: Head[]) =>
    heads.filter((it) => !block.heads.includes(it.cid)).concat({ cid, height: block.priority });
  if (block.kind === "composite") {
    state.isDeleted ||= (block.status as number) > 1;
    state.heads = advance(state.heads);
    return;
  }
  const name = block.fieldName as string;
  const data = block.data as Uint8Array;
  const field = type.fields.get(name);
  const old = state.fields.get(name) ?? { data: NULL, priority: 0n, heads: [] };
  const next = { ...old, heads: advance(old.heads) };
  next.priority = greater(block.priority, old.priority);
  if (block.kind === "lww") {
    const order = Number(block.priority - old.priority) || compareBytes(data, old.data);
    next.data = order > 0 ? data : old.data;
  } else if (field === undefined) {
    next.sumKind = 0;
  } else {
    // A sum of floats depends on the order of its terms, which is that of height and CID.
    const isLate = old.heads.some((it) => compareHeads({ cid, height: block.priority }, it) < 0);
    const isValid = (old.sumKind ?? field.kind) === field.kind;
    next.data = add(field, old.data, data);
    next.sumKind = isValid && (field.kind === Kind.INT || !isLate) ? field.kind : 0;
  }
  state.fields.set(name, next);
}

export function greater(one: bigint, other: bigint): bigint {
  return one - other > 0n ? one : other;
}

function compareHeads(one: Head, other: Head): number {
  return Number(one.height - other.height) || (one.cid < other.cid ? -1 : 1);
}

/** Returns a number as the counter adds it. A value that the counter cannot hold counts as 0. */
export function amountOf(field: FieldType, data: Uint8Array | undefined): bigint | number {
  let value: unknown;
  try {
    value = decodeValue({ ...field, kind: field.kind === Kind.INT ? Kind.INT : Kind.FLOAT }, data);
  } catch {
    value = null;
  }
  return field.kind === Kind.INT ? BigInt((value ?? 0) as number) : ((value ?? 0) as number);
}

function add(field: FieldType, sum: Uint8Array, increment: Uint8Array): Uint8Array {
  const [before, amount] = [amountOf(field, sum), amountOf(field, increment)];
  if (field.isGrowOnly && amount < 0) {
    throw new InvalidCommitError(`${field.name}: a pcounter cannot decrease`);
  }
  if (typeof before === "bigint") {
    return toCbor(BigInt.asIntN(64, before + BigInt(amount)));
  }
  const total = before + Number(amount);
  return toCbor(field.kind === Kind.FLOAT32 ? Math.fround(total) : total);
}

/** Sums the counters again whose terms have arrived late, or before their field. */
export async function sumCounters(state: DocumentState, type: Type, load: Load): Promise<void> {
  for (const [name, old] of state.fields) {
    const field = type.fields.get(name);
    if (!field?.isCounter || old.sumKind === field.kind) {
      continue;
    }
    const terms: (Head & { data: Uint8Array })[] = [];
    const cids = new Set(cidsOf(old.heads));
    for (const cid of cids) {
      const block = (await load(cid)) as Block;
      if (block.fieldName === name) {
        terms.push({ cid, height: block.priority, data: block.data as Uint8Array });
      }
      for (const parent of block.heads) {
        cids.add(parent);
      }
    }
    const lenient = { ...field, isGrowOnly: false };
    const data = terms
      .sort(compareHeads)
      .reduce((sum, it) => add(lenient, sum, it.data), NULL as Uint8Array);
    state.fields.set(name, { ...old, data, sumKind: field.kind });
  }
}

/** In a type with many fields, the Go node also names blocks of other fields as parents. */
const ANY_FIELD = "*";

/** A block with the field to which it must belong; a composite has none. */
interface Step {
  cid: string;
  field?: string;
  /** Set when all blocks below it are on the stack. */
  block?: Block;
}

/**
 * Applies received commits with the blocks below them. If it throws, discard the state.
 *
 * @param applied returns the blocks that the state contains
 * @returns the newly applied blocks by CID
 */
export async function merge(
  state: DocumentState,
  type: Type,
  commits: string[],
  received: (cid: string) => Block | undefined,
  applied: Load,
): Promise<Map<string, Block>> {
  const isNew = state.heads.length === 0;
  const merged = new Map<string, Block>();
  const load = async (cid: string) => merged.get(cid) ?? (isNew ? undefined : applied(cid));
  const stack: Step[] = commits.map((cid) => ({ cid }));
  for (let step = stack.pop(); step !== undefined; step = stack.pop()) {
    const { cid, field } = step;
    if (step.block !== undefined) {
      apply(state, type, cid, step.block);
      merged.set(cid, step.block);
      continue;
    }
    const known = await load(cid);
    const block = known ?? received(cid);
    if (block === undefined) {
      throw new UnsupportedError("cut histories", "the peer lacks an earlier commit");
    }
    requirePlace(block, state.docID, field, type);
    if (known === undefined) {
      stack.push({ ...step, block });
      stack.push(
        ...block.links.map(({ name, link }) => ({
          cid: link,
          field: name === ANY_FIELD ? "" : name,
        })),
      );
      stack.push(
        ...block.heads.map((head) => ({
          cid: head,
          field: field === undefined ? field : ANY_FIELD,
        })),
      );
    }
  }
  const roots = [...merged.values()].filter((it) => it.kind === "composite" && !it.heads.length);
  for (const root of isNew ? roots : []) {
    await requireOfType(root, type, load);
  }
  await sumCounters(state, type, load);
  return merged;
}

function requirePlace(block: Block, docID: string, name: string | undefined, type: Type): void {
  if (block.encryption !== undefined) {
    throw new UnsupportedError("encrypted documents", type.name);
  }
  const isInPlace =
    name === undefined
      ? block.kind === "composite"
      : block.kind !== "composite" &&
        [block.fieldName, ANY_FIELD].includes(name) &&
        block.links.length === 0;
  if (block.docID !== docID || !isInPlace) {
    throw new InvalidCommitError("a commit links to a block of another field or document");
  }
  const field = type.fields.get(block.fieldName ?? "");
  if (field !== undefined && Boolean(field.isCounter) !== (block.kind === "counter")) {
    throw new InvalidCommitError(`${field.name}: the commit has another merge type than the field`);
  }
}

/** The first commit of an unknown version must prove its collection by its DocID. */
async function requireOfType(root: Block, type: Type, load: Load): Promise<void> {
  if (type.versions.some(({ id }) => id === root.schemaVersionID)) {
    return;
  }
  const content: Encoded = new Map();
  for (const { name, link } of root.links) {
    content.set(name, (await load(link))?.data ?? NULL);
  }
  let docIDs: string[] = [];
  try {
    docIDs = [deriveDocID(type, content), deriveFormerDocID(type, content)];
  } catch {
    // A value does not have the kind of its field.
  }
  if (!docIDs.some((it) => it === root.docID)) {
    throw new InvalidCommitError(`the document does not belong to the collection ${type.name}`);
  }
}
