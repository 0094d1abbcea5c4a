import type { RxCollection, RxDocument } from "rxdb";
import type { Journal } from "./journal.js";
import { canonicalTime } from "./time.js";
import { fieldNamesOf, requireExact, type Values } from "./values.js";

/** The item of the journal with the names of the node's `DateTime` fields, by collection. */
export const TIMES = "times";

type Times = Record<string, string[] | undefined>;

const checked = new WeakSet<RxCollection>();

/** Makes a write fail if the storage would alter one of its values, or the node reject a time. */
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
    const check = (document: Values, before?: RxDocument<Values>) => {
      for (const name of names) {
        const value = document[name] ?? null;
        requireExact(name, value);
        if (times?.[type]?.includes(name) && value !== null && value !== before?.get(name)) {
          requireTime(name, value);
        }
      }
    };
    collection.preInsert((document) => check(document), false);
    collection.preSave(check, false);
  }
}

function requireTime(name: string, value: unknown): void {
  if (typeof value !== "string" || canonicalTime(value) === undefined) {
    throw new Error(`${name}: the value is not a time with its zone; write it with toISOString()`);
  }
}
