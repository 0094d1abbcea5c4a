import type { JsonSchema } from "rxdb";
import type { Field } from "./field.js";
import type { Version } from "./merge.js";
import { type Entry, hasEdits, type Write } from "./merge.js";
import { changedFields, isSameValue, type Values } from "./values.js";

/** The change of one field by a migration. */
export interface Rewrite {
  before?: unknown;
  after?: unknown;
}

/**
 * The changes that migrations have made to a document. The replication undoes them, so that only
 * the user's edits differ from the base. They are stored until the node's values replace them.
 */
export interface Rewrites {
  /** The changes by field name, newest first. */
  fields: Record<string, Rewrite[]>;
  /** The definitions of the properties that only earlier schemas have. */
  removed: Record<string, JsonSchema>;
  /** The revision of the tombstone if a strategy has returned null. It is not a delete. */
  droppedRev?: string;
  /** The document's unacknowledged write, with the key and the types of the current schema. */
  write?: Write;
}

/**
 * Returns a document without the changes of migrations.
 *
 * @param fields undefined while the node's types are unknown
 */
export function undoRewrites(
  stored: Entry,
  rewrites: Rewrites,
  remote: Version | null,
  fields: Field[] | undefined,
): Entry {
  if (stored.values === null) {
    return stored;
  }
  const values = { ...stored.values };
  const base = stored.base && { ...stored.base, values: { ...stored.base.values } };
  for (const [name, steps] of Object.entries(rewrites.fields)) {
    const counter = fields?.find((field) => field.name === name && field.isCounter);
    for (const { before, after } of steps) {
      if (isSameValue(values[name], after)) {
        values[name] = before;
      } else if (counter) {
        values[name] = counter.rebase(after, values[name], before);
      } else {
        if (fields === undefined) {
          // The field may be a counter. This placeholder counts as an edit, and is never stored.
          values[name] = { edited: values[name] };
        } else if (base && remote && !isSameValue(remote.values[name], base.values[name])) {
          // The user has replaced the migrated value, which the node may have by now, too.
          base.values[name] = after;
        }
        break;
      }
    }
    if (values[name] === undefined) {
      delete values[name];
    }
  }
  return { ...stored, values, base };
}

/**
 * Returns the values that the application gets after a change from `entry` to `next`, with their
 * rewrites. A field keeps its migrated value until the node's value replaces it.
 *
 * @param shown the values that the application had before the change
 */
export function redoRewrites(shown: Values, rewrites: Rewrites, entry: Entry, next: Entry) {
  const isKept = next.values === entry.values;
  if (next.values === null || !(isKept || hasEdits(next))) {
    return { values: next.values, rewrites: undefined };
  }
  const values = isKept || rewrites.droppedRev ? shown : { ...next.values };
  for (const name of changedFields(next.base?.values ?? null, next.values)) {
    if (name in rewrites.fields) {
      values[name] = shown[name];
    }
  }
  const fields = rewritesBetween(next.values, values);
  return { values, rewrites: { ...rewrites, fields, write: undefined } };
}

export function rewritesBetween(before: Values, after: Values): Rewrites["fields"] {
  return Object.fromEntries(
    changedFields(before, after).map((it) => [it, [{ before: before[it], after: after[it] }]]),
  );
}
