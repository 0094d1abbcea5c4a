import * as dagCbor from "@ipld/dag-cbor";
import { sha256 } from "@noble/hashes/sha2.js";
import { CID } from "multiformats/cid";
import { create as createDigest } from "multiformats/hashes/digest";
import { compareBytes, textOf, utf8 } from "./bytes.js";
import { InvalidCommitError } from "./errors.js";
import { isValid, type Signature, type Signer } from "./identity.js";

/** A commit of a document (`composite`), of one of its fields, or of a collection. */
export interface Block {
  kind: "lww" | "counter" | "composite" | "collection";
  docID?: string;
  fieldName?: string;
  data?: Uint8Array;
  nonce?: bigint;
  /** 1 for an active document; a greater status deletes it. */
  status?: number;
  priority: bigint;
  schemaVersionID: string;
  /** The CIDs of the previous blocks of the same field or document. */
  heads: string[];
  links: { name: string; link: string }[];
  signature?: string;
  encryption?: string;
}

/** Encoded blocks by their CIDs. */
export type Blocks = Map<string, Uint8Array>;

const SHA2_256 = 0x12;

/** The members of each kind of delta, beside its priority and version. */
const MEMBERS = {
  lww: ["docID", "fieldName", "data"],
  counter: ["docID", "fieldName", "data", "nonce"],
  composite: ["docID", "status"],
  collection: [],
} as const;

export function cidOf(bytes: Uint8Array, codec: number = dagCbor.code): string {
  return CID.createV1(codec, createDigest(SHA2_256, sha256(bytes))).toString();
}

export function digestOf(cid: string): Uint8Array {
  return CID.parse(cid).multihash.digest;
}

export function encodeBlock(block: Block): Uint8Array {
  const { kind, priority, schemaVersionID, heads, links, signature, encryption } = block;
  const members = MEMBERS[kind].map((name) => [
    name,
    name === "docID" ? utf8(block.docID as string) : block[name],
  ]);
  return dagCbor.encode({
    delta: { [kind]: { priority, schemaVersionID, ...Object.fromEntries(members) } },
    ...(heads.length > 0 && { heads: heads.map((cid) => CID.parse(cid)) }),
    ...(links.length > 0 && { links: links.map((it) => ({ ...it, link: CID.parse(it.link) })) }),
    ...(signature && { signature: CID.parse(signature) }),
    ...(encryption && { encryption: CID.parse(encryption) }),
  });
}

/** Returns false for a signature block, which begins with its value instead of a delta. */
export function isCommit(bytes: Uint8Array): boolean {
  return bytes[1] === 0x65 && bytes[2] === "d".charCodeAt(0);
}

/** Parses a block that {@link decodeBlock} has accepted before. */
export function readBlock(bytes: Uint8Array): Block {
  type Members = Record<string, unknown>;
  const raw = dagCbor.decode<Members>(bytes);
  const [kind, delta] = Object.entries(raw.delta as Members)[0] as [Block["kind"], Members];
  const links = (raw.links ?? []) as Members[];
  return {
    ...delta,
    kind,
    priority: BigInt(delta.priority as number),
    docID: kind === "collection" ? undefined : textOf(delta.docID as Uint8Array),
    nonce: kind === "counter" ? BigInt(delta.nonce as number) : undefined,
    heads: ((raw.heads ?? []) as unknown[]).map(linkOf),
    links: links.map(({ name, link }) => ({ name, link: linkOf(link) })),
    signature: raw.signature === undefined ? undefined : linkOf(raw.signature),
    encryption: raw.encryption === undefined ? undefined : linkOf(raw.encryption),
  } as Block;
}

function linkOf(value: unknown): string {
  const cid = CID.asCID(value);
  if (cid?.multihash.code !== SHA2_256 || cid.multihash.size !== 32) {
    throw new Error("a link must be a CID with SHA-256");
  }
  return cid.toString();
}

/** Parses a received block. Rejects every other encoding than the canonical one. */
export function decodeBlock(bytes: Uint8Array): Block {
  try {
    const block = readBlock(bytes);
    if (hasValidMembers(block) && compareBytes(encodeBlock(block), bytes) === 0) {
      return block;
    }
  } catch {
    // It has the wrong shape.
  }
  throw new InvalidCommitError("a block is malformed, or not in canonical form");
}

function hasValidMembers(block: Block): boolean {
  const isCount = (value: unknown) => Number.isSafeInteger(value) && (value as number) >= 0;
  const isField = block.kind === "lww" || block.kind === "counter";
  const texts = [block.schemaVersionID, ...block.links.map(({ name }) => name)];
  return (
    block.priority >= 0n &&
    texts.every((text) => typeof text === "string") &&
    (!isField || (typeof block.fieldName === "string" && block.data instanceof Uint8Array)) &&
    (block.nonce === undefined || BigInt.asIntN(64, block.nonce) === block.nonce) &&
    (block.kind !== "composite" || (isCount(block.status) && (block.status as number) < 256))
  );
}

/** Returns the CIDs that a merge of the block needs. */
export function below({ heads, links, signature }: Block): string[] {
  return [...(signature ? [signature] : []), ...links.map(({ link }) => link), ...heads];
}

/** Adds a new block, with its signature if there is a signer, and returns its CID. */
export async function addBlock(to: Blocks, block: Block, signer?: Signer): Promise<string> {
  const add = (bytes: Uint8Array) => {
    const cid = cidOf(bytes);
    to.set(cid, bytes);
    return cid;
  };
  const unsigned = encodeBlock(block);
  const signature = signer && add(dagCbor.encode(await signer.sign(unsigned)));
  return add(signature ? encodeBlock({ ...block, signature }) : unsigned);
}

/** Throws unless the signature block proves the block. */
export async function verifyBlock(block: Block, signatureBlock: Uint8Array): Promise<void> {
  const message = encodeBlock({ ...block, signature: undefined });
  const signature = decodeSignature(signatureBlock);
  if (signature === undefined || !(await isValid(signature, message))) {
    throw new InvalidCommitError("the signature of a commit is invalid");
  }
}

function decodeSignature(bytes: Uint8Array): Signature | undefined {
  try {
    const { header, value } = dagCbor.decode<Signature>(bytes);
    const signature = { header: { type: header.type, identity: header.identity }, value };
    return compareBytes(dagCbor.encode(signature), bytes) === 0 ? signature : undefined;
  } catch {
    return undefined;
  }
}
