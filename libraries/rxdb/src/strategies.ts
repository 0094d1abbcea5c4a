import type { JsonSchema, RxCollection } from "rxdb";
import type { Values } from "./values.js";

/**
 * Returns values for required fields that an older version of the application has not written: those
 * that the migration strategies give the document, or else the defaults of the schema.
 *
 * @param stored all fields of the document on the node
 */
export async function standInsOf(
  collection: RxCollection,
  stored: Values,
  names: string[],
): Promise<Values> {
  const { version, properties } = collection.schema.jsonSchema;
  const found: Values = {};
  // The version that has written the document is unknown, so the newest strategies are tried first.
  for (
    let first = version;
    first > 0 && names.some((it) => (found[it] ?? null) === null);
    first--
  ) {
    const migrated = await migrate(collection, stored, first).catch(() => null);
    for (const name of names) {
      found[name] ??= migrated?.[name];
    }
  }
  const chosen = (name: string) =>
    found[name] ?? (properties[name] as JsonSchema & { default?: unknown }).default;
  return Object.fromEntries(names.map((name) => [name, chosen(name)]));
}

async function migrate(collection: RxCollection, stored: Values, first: number) {
  const present = Object.entries(stored).filter(([, value]) => value !== null);
  let document: Values | null | undefined = structuredClone(Object.fromEntries(present));
  for (let version = first; document && version <= collection.schema.version; version++) {
    document = await collection.migrationStrategies[version]?.(document, collection);
  }
  return document;
}
