import { getPrimaryFieldOfPrimaryKey, type JsonSchema, type RxCollection } from "rxdb";
import { migrateDocumentData } from "rxdb/plugins/migration-schema";
import { retype } from "./field.js";
import type { Instance, Stored } from "./instance.js";
import { shownValues } from "./local.js";
import type { Version, Write } from "./merge.js";
import { type Rewrites, rewritesBetween } from "./rewrites.js";
import { DEFRADB, trackingOf } from "./storage.js";
import { changedFields, DOC_ID, fieldNamesOf, isSameValue, pick, type Values } from "./values.js";

/** Runs the migration strategies on replicated documents, and records their {@link Rewrites}. */
export class Migrator {
  private readonly oldKey: string;
  private readonly oldNames: string[];
  private readonly newNames: string[];
  private readonly added: string[];
  private readonly removed: string[];
  private readonly oldProperties: Record<string, JsonSchema>;

  /** @param writes the unacknowledged batch, which is sent again unchanged */
  constructor(
    private readonly collection: RxCollection,
    private readonly source: Instance,
    private readonly writes: Write[],
  ) {
    this.oldKey = getPrimaryFieldOfPrimaryKey(source.schema.primaryKey);
    this.oldProperties = source.schema.properties as Record<string, JsonSchema>;
    this.oldNames = fieldNamesOf(source.schema);
    this.newNames = fieldNamesOf(collection.schema.jsonSchema);
    this.added = this.newNames.filter((name) => !this.oldNames.includes(name));
    this.removed = this.oldNames.filter((name) => !this.newNames.includes(name));
  }

  /** Returns the unacknowledged write of a document, if it has one. */
  writeOf(document: Stored): Write | undefined {
    const { base, settled, rewrites } = trackingOf(document);
    return this.writes
      .map((it) => (it.uuid === rewrites?.write?.uuid ? rewrites.write : it))
      .filter((it) => it.id === document[this.oldKey] && it.uuid !== settled)
      .find((it) => it.base?.docID === base?.docID);
  }

  /** Returns the document for the new schema; undefined for a tombstone without a key in it. */
  async migrate(document: Stored): Promise<Stored | undefined> {
    const tracking = trackingOf(document);
    const write = this.writeOf(document);
    const shown = shownValues(document, this.oldNames, tracking.rewrites);
    const isUnsentInsert = tracking.base === null && write === undefined;
    const key = this.collection.schema.primaryPath;
    const knownId =
      document[key] ?? (key === DOC_ID ? tracking.base?.docID : tracking.base?.values[key]);
    let migrated = document._deleted ? null : await this.run(await this.withAttachments(document));
    if (!isUnsentInsert && knownId !== undefined && migrated?.[key] !== knownId) {
      migrated = null; // the node keeps the key, so the document returns under it
    }
    const id = (migrated?.[key] ?? knownId) as string;
    if (migrated === null && id === undefined) {
      return undefined;
    }

    const { properties } = this.collection.schema.jsonSchema;
    const convert = (name: string, value: unknown) =>
      retype(value, this.oldProperties[name], properties[name] as JsonSchema, migrated?.[name]);
    const convertAll = (values: Values | null) =>
      values && Object.fromEntries(Object.keys(values).map((it) => [it, convert(it, values[it])]));
    const convertBase = (base: Version | null) =>
      base && { ...base, values: convertAll(base.values) as Values };
    const rewrites: Rewrites = {
      fields: {},
      removed: {},
      droppedRev: shown !== null && migrated === null ? document._rev : undefined,
      write: write && { ...write, id, base: convertBase(write.base), sent: convertAll(write.sent) },
    };
    if (shown !== null) {
      const before = convertAll(shown) as Values;
      const after = pick<unknown>(migrated ?? {}, this.newNames);
      if (migrated !== null && isUnsentInsert) {
        // The node gets a new document in the new schema, whose added fields may be required.
        Object.assign(before, Object.fromEntries(this.newNames.map((it) => [it, after[it]])));
      } else if (migrated !== null) {
        const unedited = write?.sent ?? tracking.base?.values ?? {};
        Object.assign(after, await this.renamedFields(document, migrated, unedited));
      }
      rewrites.fields = rewritesBetween(before, after);
      for (const [name, steps] of Object.entries(tracking.rewrites?.fields ?? {})) {
        rewrites.fields[name] = (rewrites.fields[name] ?? []).concat(
          steps.map((it) => ({ before: convert(name, it.before), after: convert(name, it.after) })),
        );
      }
      const known = { ...tracking.rewrites?.removed, ...pick(this.oldProperties, this.removed) };
      rewrites.removed = pick(
        known,
        Object.keys(known).filter((it) => !(it in properties)),
      );
    }
    const state = JSON.stringify({ ...tracking, base: convertBase(tracking.base), rewrites });
    return {
      ...(migrated ?? { [key]: id, _deleted: true, _attachments: {} }),
      _rev: document._rev,
      _meta: { ...document._meta, [DEFRADB]: state },
    };
  }

  /**
   * Finds the added fields into which the strategies have moved unsent edits of removed fields.
   * Returns their values without these edits, so that they count as edited, too.
   */
  private async renamedFields(document: Stored, migrated: Stored, unedited: Values) {
    const earlier = trackingOf(document).rewrites?.fields;
    const reverted = { ...document };
    for (const name of this.removed) {
      const last = earlier?.[name]?.[0];
      reverted[name] = last ? last.after : unedited[name];
    }
    if (this.added.length === 0 || changedFields(document, reverted).length === 0) {
      return {};
    }
    // A strategy may reject the earlier values. The edits then reach only the removed fields.
    const without = await this.run(reverted).catch(() => null);
    // The repetition exposes random values and timestamps.
    const repeated = await this.run(document).catch(() => null);
    if (without === null || repeated === null) {
      return {};
    }
    const names = this.added.filter((name) => isSameValue(migrated[name], repeated[name]));
    return Object.fromEntries(names.map((name) => [name, without[name]]));
  }

  private run(document: Stored): Promise<Stored | null> {
    return migrateDocumentData(this.collection, this.source.schema.version, document);
  }

  /** Loads the attachments, which exist only locally. */
  private async withAttachments(document: Stored): Promise<Stored> {
    const id = document[this.oldKey] as string;
    const entries = Object.entries(document._attachments ?? {}).map(async ([name, it]) => [
      name,
      { ...it, data: await this.source.getAttachmentData(id, name, it.digest) },
    ]);
    return { ...document, _attachments: Object.fromEntries(await Promise.all(entries)) };
  }
}
