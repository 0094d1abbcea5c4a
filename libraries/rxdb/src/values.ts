/** The fields of a document by name. A missing field equals null. */
export type Values = Record<string, unknown>;

/** The optional property in which the application gets the node's `_docID`. */
export const DOC_ID = "docID";

/** Returns the names of the replicated properties. */
export function fieldNamesOf(schema: { properties: object }): string[] {
  return Object.keys(schema.properties).filter((name) => !name.startsWith("_") && name !== DOC_ID);
}

const DEPTH_MAX = 100;

/** RxDB's storage for IndexedDB returns such keys with `|` instead of the underscores. */
const ALTERED_KEY = /(^|\.)__/;

/** Compares two JSON values. */
export function isEqual(one: unknown, other: unknown): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) {
    return one === other;
  }
  const entries = definedEntries(one);
  return (
    Array.isArray(one) === Array.isArray(other) &&
    entries.length === definedEntries(other).length &&
    entries.every(([key, value]) => isEqual(value, (other as Values)[key]))
  );
}

function definedEntries(value: object): [string, unknown][] {
  return Object.entries(value).filter(([, member]) => member !== undefined);
}

/** Compares two values of a field. */
export function isSameValue(one: unknown, other: unknown): boolean {
  return isEqual(one ?? null, other ?? null);
}

/** Returns the named properties that have a value. */
export function pick<T>(values: Record<string, T>, names: string[]): Record<string, T> {
  const present = names.filter((name) => values[name] !== undefined);
  return Object.fromEntries(present.map((name) => [name, values[name] as T]));
}

/** Returns the names of the fields that differ. */
export function changedFields(one: Values | null, other: Values | null): string[] {
  return Object.keys({ ...one, ...other }).filter(
    (name) => !isSameValue(one?.[name], other?.[name]),
  );
}

/** Compares two states of a document; null stands for a document that does not exist. */
export function isSameDocument(one: Values | null, other: Values | null): boolean {
  return one === null || other === null ? one === other : changedFields(one, other).length === 0;
}

/** Throws unless RxDB and the node both return the value of a field unchanged. */
export function requireExact(field: string, value: unknown): void {
  check(field, value ?? null, 0, (key) => {
    if (ALTERED_KEY.test(key)) {
      throw new Error(
        `${field}: RxDB would alter the key "${key}"; declare the field as a string of JSON text`,
      );
    }
  });
}

/** Throws unless the text is one JSON value that the node can read. */
export function requireJsonText(field: string, text: string): void {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new Error(`${field}: the string is not JSON text`);
  }
  check(field, value, 0, () => {});
}

function check(field: string, value: unknown, depth: number, checkKey: (key: string) => void) {
  if (depth > DEPTH_MAX) {
    throw new Error(`${field}: the value is nested more than ${DEPTH_MAX} levels deep`);
  }
  if (typeof value === "string") {
    if (/\p{Surrogate}/u.test(value)) {
      throw new Error(`${field}: the string contains half of a surrogate pair`);
    }
  } else if (Array.isArray(value)) {
    for (const item of value) {
      check(field, item, depth + 1, checkKey);
    }
  } else if (isPlainObject(value)) {
    for (const [key, member] of definedEntries(value)) {
      checkKey(key);
      check(field, key, depth, checkKey);
      check(field, member, depth + 1, checkKey);
    }
  } else if (value !== null && typeof value !== "boolean" && !Number.isFinite(value)) {
    const kind = typeof value === "number" ? value : Object.prototype.toString.call(value);
    throw new Error(`${field}: ${kind} is not a JSON value; use strings for dates and integers`);
  }
}

function isPlainObject(value: unknown): value is object {
  return (
    typeof value === "object" &&
    value !== null &&
    [Object.prototype, null].includes(Object.getPrototypeOf(value))
  );
}
