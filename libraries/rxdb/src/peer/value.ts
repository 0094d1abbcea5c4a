import { sha1 } from "@noble/hashes/legacy.js";
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import * as cbor from "cborg";
import { code as RAW } from "multiformats/codecs/raw";
import { canonicalTime } from "../time.js";
import { cidOf } from "./block.js";
import { compareBytes, join, utf8 } from "./bytes.js";
import { type FieldType, Kind, type Type } from "./type.js";

/** Encoded values by the names of their fields. */
export type Encoded = Map<string, Uint8Array>;

export const NULL = Uint8Array.of(0xf6);

/** The kinds of elements, by the kind of their list. From 18 on, elements may be null. */
const ELEMENTS: Record<number, number | undefined> = {
  ...{ 3: Kind.BOOLEAN, 5: Kind.INT, 7: Kind.FLOAT, 9: Kind.FLOAT32, 12: Kind.STRING },
  ...{ 18: Kind.BOOLEAN, 19: Kind.INT, 20: Kind.FLOAT, 21: Kind.STRING, 22: Kind.FLOAT32 },
};
const FIRST_NILLABLE_LIST = 18;
const ZERO_TIME = "0001-01-01T00:00:00Z";

const NAMESPACE = hexToBytes("c94acbfadd5340d097f329ce16c333fc");
const DOC_ID = /^bae-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const DECIMAL = /^-?(0|[1-9]\d{0,999})(\.\d{1,1000})?$/;

/** Every `number` is a float, and every integer a `bigint`. */
const ENCODING: cbor.EncodeOptions = {
  typeEncoders: { number: (value: number) => [new cbor.Token(cbor.Type.float, value)] },
};

export function isNull(data: Uint8Array | undefined): boolean {
  return data === undefined || compareBytes(data, NULL) === 0;
}

export function elementKind(field: FieldType): number {
  return ELEMENTS[field.kind] ?? field.kind;
}

/** Encodes a value whose integers are of the type `bigint`, without a check. */
export function toCbor(value: unknown): Uint8Array {
  return cbor.encode(value, ENCODING).slice();
}

/** Encodes a value for a field, or throws if a node would not store it exactly. */
export function encodeValue(field: FieldType, value: unknown): Uint8Array {
  if (value === null || value === undefined) {
    return NULL;
  }
  if (field.isDecimal && ![value].flat().every((it) => it === null || DECIMAL.test(`${it}`))) {
    throw new Error(`${field.name}: the value is not a decimal number, such as "12.50"`);
  }
  if (field.size && Array.isArray(value) && value.length !== field.size) {
    throw new Error(`${field.name}: the list must have ${field.size} elements`);
  }
  return toCbor(convert(field, value, written));
}

/** Decodes the value of a field, or throws if the field cannot hold it. */
export function decodeValue(field: FieldType, data: Uint8Array | undefined): unknown {
  return isNull(data) ? null : convert(field, cbor.decode(data as Uint8Array), read);
}

/** Converts a value, or each element of a list. `scalar` returns undefined for an invalid value. */
function convert(field: FieldType, value: unknown, scalar: typeof read): unknown {
  const kind = elementKind(field);
  const isList = kind !== field.kind;
  const mayBeNull = field.kind >= FIRST_NILLABLE_LIST;
  const items = isList && Array.isArray(value) ? value : [value];
  const converted = items.map((item) => (item === null && mayBeNull ? null : scalar(kind, item)));
  if ((isList && !Array.isArray(value)) || converted.includes(undefined)) {
    const name = Object.entries(Kind).find(([, number]) => number === kind)?.[0];
    const expected = `${isList ? "a list of " : ""}${name?.toLowerCase()}`;
    throw new Error(`${field.name}: the field's kind, ${expected}, cannot hold the value exactly`);
  }
  return isList ? converted : converted[0];
}

function written(kind: number, value: unknown): unknown {
  if (kind === Kind.INT) {
    const isInteger = typeof value === "bigint" || Number.isSafeInteger(value);
    const integer = isInteger ? BigInt(value as bigint) : undefined;
    return integer === BigInt.asIntN(64, integer ?? 0n) ? integer : undefined;
  }
  const valid = read(kind, value);
  if (valid === undefined) {
    return undefined;
  }
  switch (kind) {
    case Kind.FLOAT32:
      return valid === value || Math.fround(valid as number) === value
        ? Math.fround(valid as number)
        : undefined;
    case Kind.ID:
      return DOC_ID.test(value as string) ? value : undefined;
    case Kind.BLOB:
      return /^[0-9a-f]*$/i.test(value as string) ? value : undefined;
    case Kind.DATE_TIME:
      return canonicalTime(value as string);
    default:
      return valid;
  }
}

function read(kind: number, value: unknown): unknown {
  switch (kind) {
    case Kind.BOOLEAN:
      return typeof value === "boolean" ? value : undefined;
    case Kind.INT:
      return typeof value === "bigint" || Number.isSafeInteger(value) ? value : undefined;
    case Kind.FLOAT:
      return Number.isFinite(value) ? value : undefined;
    case Kind.FLOAT32:
      return Number.isFinite(value) ? shortestSingle(value as number) : undefined;
    case Kind.JSON:
      return value;
    default:
      return typeof value === "string" ? value : undefined;
  }
}

/** Returns the number with the fewest digits that has the same value in single precision. */
function shortestSingle(value: number): number | undefined {
  const single = Math.fround(value);
  for (let digits = 1; digits <= 9 && Number.isFinite(single); digits++) {
    const short = single === 0 ? single : Number(single.toPrecision(digits));
    if (Math.fround(short) === single) {
      return short;
    }
  }
  return undefined;
}

/** Returns the bytes from which a DocID is derived, without the collection's ID. */
export function contentOf(type: Type, values: Encoded, hashed = hashedValue): Uint8Array {
  const entries = [...values]
    .filter(([, data]) => !isNull(data))
    .map(([name, data]) => [toCbor(name), hashed(type.fields.get(name), data)] as const)
    .sort(([one], [other]) => compareBytes(one, other));
  const header = toCbor(BigInt(entries.length));
  header[0] = (header[0] as number) | 0xa0; // the count of a map instead of an integer
  return join([header, ...entries.flat()]);
}

function hashedValue(field: FieldType | undefined, data: Uint8Array): Uint8Array {
  return field?.kind === Kind.DATE_TIME && cbor.decode(data) === ZERO_TIME ? NULL : data;
}

/** The Go node hashes only the length of a list with nulls, and null for the start of year 1. */
function formerValue(field: FieldType | undefined, data: Uint8Array): Uint8Array {
  if (field !== undefined && field.kind >= FIRST_NILLABLE_LIST) {
    return toCbor((cbor.decode(data) as unknown[]).map(() => ({})));
  }
  const time: string = field?.kind === Kind.DATE_TIME ? cbor.decode(data) : "";
  const isZero = !time.includes(".") && Date.parse(time) === Date.parse(ZERO_TIME);
  return isZero ? NULL : data;
}

export function deriveDocID(type: Type, values: Encoded): string {
  return hashOf(type, contentOf(type, values));
}

/** Returns the DocID that the Go node derives. Different lists of one length share it. */
export function deriveFormerDocID(type: Type, values: Encoded): string {
  return hashOf(type, contentOf(type, values, formerValue));
}

function hashOf(type: Type, content: Uint8Array): string {
  const name = cidOf(join([content, utf8(type.id)]), RAW);
  const uuid = sha1(join([NAMESPACE, utf8(name)])).slice(0, 16);
  uuid[6] = ((uuid[6] as number) & 0x0f) | 0x50;
  uuid[8] = ((uuid[8] as number) & 0x3f) | 0x80;
  return docIDOf(uuid);
}

export function docIDOf(uuid: Uint8Array): string {
  if (uuid.length !== 16) {
    throw new Error("the peer has sent a malformed DocID");
  }
  return `bae-${bytesToHex(uuid).replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}`;
}

export function uuidOf(docID: string): Uint8Array {
  return hexToBytes(docID.slice(4).replaceAll("-", ""));
}
