import type { RxCollection } from "rxdb";
import type { Journal } from "./journal.js";
import { canonicalTime } from "./time.js";
import { fieldNamesOf, requireExact, type Values } from "./values.js";

/** The item of the journal with the names of the node's `DateTime` fields, by collection. */
export const TIMES = "times";

type Times = Record<string, string[] | undefined>;

const checked = new WeakSet<RxCollection>();

/**
 * Makes a write fail if the storage would alter one of its values. An insert also fails for a time
 * that the node would reject, because the whole document would vanish later.
 */
export async function rejectUnfitValues(
  collections: Record<string, RxCollection>,
  journal: Journal,
): Promise<void> {
  for (const [type, collection] of Object.entries(collections)) {
    if (checked.has(collection)) {
      continue;
    }
    checked.add(collection);
    let times = await journal.load<Times>(TIMES);
    journal.changes$<Times>(TIMES).subscribe((next) => {
      times = next;
    });
    const names = fieldNamesOf(collection.schema.jsonSchema);
    const check = (document: Values) => {
      for (const name of names) {
        requireExact(name, document[name]);
      }
    };
    collection.preSave(check, false);
    collection.preInsert((document: Values) => {
      check(document);
      for (const name of times?.[type] ?? []) {
        requireTime(name, document[name] ?? null);
      }
    }, false);
  }
}

function requireTime(name: string, value: unknown): void {
  if (value !== null && canonicalTime(`${value}`) === undefined) {
    throw new Error(`${name}: the value is not a time with its zone; write it with toISOString()`);
  }
}
