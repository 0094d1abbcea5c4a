import type { JsonSchema } from "rxdb";
import type { Field } from "./field.js";
import { shownTime } from "./time.js";

import { changedFields, isEqual, isSameDocument, type Values } from "./values.js";

/** A state of a document on the node. */
export interface Version {
  docID: string;
  values: Values;
  /** The required fields that have no value on the node, and a stand-in in `values`. */
  unset?: string[];
}

/**
 * The replication state of a document. It is stored in the document's `_meta`, so that it changes
 * atomically with the values. Null stands for a document that the node does not have.
 */
export interface Tracking {
  /** The state to which the local edits were made. */
  base: Version | null;
  /** The node's latest state, if it differs from `base`. */
  remote?: Version | null;
  /** The UUID of the last write whose result has been merged. */
  settled?: string;
  /** The values that the node has added to the last write, which was an insert. */
  defaults?: Values;
}

/** A local document with its replication state. */
export interface Entry extends Tracking {
  /** The base with the user's edits; null if the document is deleted or missing. */
  values: Values | null;
  /** The properties that migrations have removed. Their unsent edits are still in `values`. */
  removed?: Record<string, JsonSchema>;
}

/** The state of a document at the moment at which it was put into a batch. */
export interface Write {
  collection: string;
  id: string;
  /** Distinguishes this write from all others. */
  uuid: string;
  base: Version | null;
  sent: Values | null;
}

/** What became of a write. */
export type Outcome =
  | { kind: "applied"; docID: string; conflicts: string[] }
  | { kind: "rejected" | "uncertain"; code: string; message: string };

export function hasEdits(entry: Entry): boolean {
  return !isSameDocument(entry.values, entry.base?.values ?? null);
}

export function remoteOf(entry: Tracking): Version | null {
  return entry.remote === undefined ? entry.base : entry.remote;
}

/**
 * Returns a document after the node's state has arrived. A document with edits keeps its values
 * until they have been sent, because it is unknown whether `remote` contains its increments.
 */
export function receive(entry: Entry, remote: Version | null, isInFlight: boolean): Entry {
  const next =
    isInFlight || hasEdits(entry)
      ? entryOf(entry.values, entry.base, remote, entry.settled)
      : entryOf(remote?.values ?? null, remote, remote, entry.settled);
  return { ...next, defaults: entry.defaults };
}

/**
 * Returns the node's state with the values that the application has, where they mean the same: other
 * spellings of a time, and stand-ins. A sync must not change what a query finds.
 *
 * @param isSpelled false for an older document, whose times have the node's form
 */
export function withShownForms(
  remote: Version,
  entry: Entry,
  isSpelled: boolean,
  fields: Field[],
): Version {
  const values = { ...remote.values };
  for (const field of fields.filter(({ name }) => name in values)) {
    const { name } = field;
    const [shown, base] = [entry.values?.[name], entry.base?.values[name]];
    if (remote.unset?.includes(name) && entry.base?.unset?.includes(name)) {
      values[name] = base;
    } else if (field.isTime) {
      const spellings = [...(shown === base ? [] : [shown]), ...(isSpelled ? [base] : [])];
      values[name] =
        spellings.find((it) => typeof it === "string" && shownTime(it) === values[name]) ??
        values[name];
    }
  }
  return { ...remote, values };
}

/**
 * Returns a document after its write has ended. Edits that were made since the write stay unsent.
 *
 * @param remote the node's state at a moment after the write
 */
export function settle(
  entry: Entry,
  remote: Version | null,
  original: Write,
  outcome: Outcome,
  fields: Field[],
): Entry {
  const write = withBase(original, entry.base);
  const { values } = entry;
  const { sent, uuid } = write;
  if (entry.settled === uuid) {
    return entry;
  }
  if (isSameDocument(values, sent)) {
    const added = write.base === null && sent ? fields.filter(({ name }) => !(name in sent)) : [];
    const defaults = added
      .map((it) => [it.name, defaultOf(it)])
      .filter(([, it]) => (it ?? null) !== null);
    const next = entryOf(remote?.values ?? null, remote, remote, uuid);
    return defaults.length > 0 ? { ...next, defaults: Object.fromEntries(defaults) } : next;
  }
  const written = writtenVersion(write, outcome, remote);
  if (values === null) {
    return entryOf(null, written, remote, uuid);
  }
  if (sent === null || written === null || remote?.docID !== written.docID) {
    return entryOf(values, written, remote, uuid);
  }
  const merged = { ...remote.values };
  const base = { ...remote.values };
  for (const field of fields.filter(({ name }) => changedFields(sent, values).includes(name))) {
    const { name } = field;
    if (field.isCounter) {
      merged[name] = field.rebase(sent[name], values[name], remote.values[name]);
    } else {
      // The next write expects the last value that the user saw, so it detects later changes.
      const isDefault = write.base === null && !(name in sent);
      merged[name] = values[name];
      base[name] = isDefault ? defaultOf(field) : written.values[name];
    }
  }
  return entryOf(merged, { docID: remote.docID, values: base }, remote, uuid);
}

/** Applies a write to the current base, which changes when the user edits a migrated value. */
function withBase(write: Write, base: Version | null): Write {
  if (base === null || write.base === null || write.sent === null) {
    return write;
  }
  const sent = { ...base.values };
  for (const name of changedFields(write.base.values, write.sent)) {
    sent[name] = write.sent[name];
  }
  return { ...write, base, sent };
}

/**
 * Returns the base with the part of a write that was applied. An uncertain write counts as applied,
 * so that its increments are never sent twice.
 */
function writtenVersion(write: Write, outcome: Outcome, remote: Version | null): Version | null {
  if (outcome.kind === "rejected") {
    return write.base;
  }
  const docID = outcome.kind === "applied" ? outcome.docID : (write.base ?? remote)?.docID;
  if (write.sent === null || docID === undefined) {
    return null;
  }
  const values = { ...write.sent };
  for (const name of outcome.kind === "applied" ? outcome.conflicts : []) {
    values[name] = write.base?.values[name];
  }
  return { docID, values };
}

function defaultOf(field: Field): unknown {
  try {
    return field.decode(field.defaultValue);
  } catch {
    return null; // the next write then reports a conflict
  }
}

function entryOf(
  values: Values | null,
  base: Version | null,
  remote: Version | null,
  settled: string | undefined,
): Entry {
  return { values, base, remote: isEqual(base, remote) ? undefined : remote, settled };
}
