import type { JsonSchema } from "rxdb";
import { shownTime } from "./time.js";
import { requireExact, requireJsonText } from "./values.js";

/** The node's numbers for `Int`, `[Int!]` and `[Int]`. */
const INT_KINDS = [4, 5, 19];
const TIME_KIND = 10;
const JSON_KIND = 14;

/** The node's numbers for `pncounter` and `pcounter`. */
const COUNTER_TYPES = [4, 5];

const INTEGER = /^-?\d+$/;

/** Converts the values of one field between RxDB and the node, exactly or not at all. */
export class Field {
  readonly isCounter: boolean;
  readonly isTime: boolean;
  private readonly isInt: boolean;

  /** Whether the application holds an `Int` or a `JSON` value as a string. */
  private readonly isText: boolean;
  private readonly isNullable: boolean;

  /** @param defaultValue the value of `@default`, as the node describes it */
  constructor(
    readonly name: string,
    property: JsonSchema,
    kind: number,
    crdt: number,
    readonly defaultValue: unknown,
  ) {
    const scalar = (property.items as JsonSchema | undefined) ?? property;
    this.isCounter = COUNTER_TYPES.includes(crdt);
    this.isTime = kind === TIME_KIND;
    this.isInt = INT_KINDS.includes(kind);
    this.isNullable = types(property).includes("null");
    this.isText = this.isInt
      ? allowsOnlyStrings(scalar)
      : kind === JSON_KIND && allowsOnlyStrings(property);
  }

  /** Converts a value of the node, in which large integers are of the type `bigint`. */
  decode(received: unknown): unknown {
    const value = received ?? (this.isCounter ? 0 : null);
    if (value === null) {
      return this.isNullable ? null : undefined;
    }
    if (this.isInt) {
      return Array.isArray(value)
        ? value.map((item) => this.decodeInt(item))
        : this.decodeInt(value);
    }
    if (this.isTime && typeof value === "string") {
      return shownTime(value) ?? value;
    }
    const text = JSON.stringify(value, (_, item) =>
      typeof item === "bigint" ? Number(item) : item,
    );
    const decoded = this.isText ? text : JSON.parse(text);
    requireExact(this.name, decoded);
    return decoded;
  }

  private decodeInt(value: unknown): unknown {
    if (value === null) {
      return null;
    }
    if (Number.isSafeInteger(value) || (this.isText && typeof value === "bigint")) {
      return this.isText ? String(value) : value;
    }
    throw new Error(
      this.isText
        ? `${this.name}: this browser cannot parse integers above 2^53 exactly`
        : `${this.name}: the integer exceeds 2^53; declare the field as a string`,
    );
  }

  /** Returns a local value as JSON text for the node. */
  encode(value: unknown): string {
    if (value === null || value === undefined) {
      return "null";
    }
    requireExact(this.name, value);
    if (this.isInt) {
      return Array.isArray(value)
        ? `[${value.map((item) => (item === null ? "null" : this.integer(item))).join()}]`
        : String(this.integer(value));
    }
    if (this.isText && typeof value === "string") {
      requireJsonText(this.name, value);
      return value;
    }
    return JSON.stringify(value);
  }

  /** Returns the amount that takes a counter from one value to another, as JSON text. */
  increment(from: unknown, to: unknown): string {
    if (this.isInt) {
      return String(this.integer(to ?? 0) - this.integer(from ?? 0));
    }
    const end = to ?? 0;
    if (typeof end !== "number") {
      throw new Error(`${this.name}: the value of a counter must be a number`);
    }
    return this.encode(end - Number(from ?? 0));
  }

  /** Adds the change of a counter from `from` to `to` to its value `onto`. */
  rebase(from: unknown, to: unknown, onto: unknown): unknown {
    try {
      const amount = this.increment(from, to);
      return this.isText
        ? String(this.integer(onto ?? 0) + BigInt(amount))
        : Number(onto ?? 0) + Number(amount);
    } catch {
      return to; // an invalid value, which is rejected when it is sent
    }
  }

  private integer(value: unknown): bigint {
    if (
      Number.isSafeInteger(value) ||
      (this.isText && typeof value === "string" && INTEGER.test(value))
    ) {
      return BigInt(value as number | string);
    }
    throw new Error(
      `${this.name}: ${JSON.stringify(value)} is not an exact integer; ` +
        "a field for integers above 2^53 must be declared as a string of digits",
    );
  }
}

/**
 * Converts an `Int` or a `JSON` value if only one of two schemas declares its property as text.
 *
 * @param sample a value in the new schema, which tells a `String` from JSON text
 */
export function retype(
  value: unknown,
  from?: JsonSchema,
  to?: JsonSchema,
  sample?: unknown,
): unknown {
  if (value === null || value === undefined || from === undefined || to === undefined) {
    return value;
  }
  if (Array.isArray(value) && from.items && to.items) {
    const item = Array.isArray(sample) ? sample[0] : undefined;
    return value.map((it) => retype(it, from.items as JsonSchema, to.items as JsonSchema, item));
  }
  if (allowsOnlyStrings(from) === allowsOnlyStrings(to)) {
    return value;
  }
  try {
    const converted = allowsOnlyStrings(to) ? JSON.stringify(value) : JSON.parse(value as string);
    const isString =
      typeof value === "string" && typeof sample === "string" && sample !== converted;
    return isString ? value : converted;
  } catch {
    return value; // a string that is not JSON text
  }
}

function types(property: JsonSchema): string[] {
  return [property.type ?? []].flat();
}

function allowsOnlyStrings(property: JsonSchema): boolean {
  return (
    types(property)
      .filter((type) => type !== "null")
      .join() === "string"
  );
}
