import type { JsonSchema, RxJsonSchema } from "rxdb";
import { Field } from "./field.js";
import { type Entry, remoteOf, type Version } from "./merge.js";
import type { CollectionDescription } from "./node.js";
import { changedFields, DOC_ID, type Values } from "./values.js";

/** Maps the documents of an RxDB collection to those of a collection on the node. */
export class Layout {
  private readonly fields: Field[];
  readonly isProtected: boolean;
  readonly hasProtectedFields: boolean;

  /** Changes whenever the local documents must be loaded again. */
  readonly fingerprint: string;

  /** Throws if the two schemas do not fit. */
  constructor(
    private readonly local: {
      name: string;
      schema: RxJsonSchema<Values>;
      primaryKey: string;
      fieldNames: string[];
    },
    private readonly description: CollectionDescription,
  ) {
    const { version, schema } = description;
    const properties = local.schema.properties as Record<string, JsonSchema>;
    this.fields = local.fieldNames.map((name) => {
      const field = this.fieldOf(name, properties[name] ?? {});
      if (field === undefined) {
        throw new Error(`${local.name}: the node stores no field "${name}"`);
      }
      return field;
    });
    const key = schema.Fields.find((field) => field.Name === local.primaryKey);
    const isStringKey =
      version.Key?.join() === local.primaryKey && [1, 11].includes(Number(key?.Kind));
    if (local.primaryKey !== DOC_ID && !isStringKey) {
      throw new Error(
        `${local.name}: the primary key must be "${DOC_ID}", or the node's only @key, a String`,
      );
    }
    this.isProtected = version.Policy !== null;
    this.hasProtectedFields = (version.Policy?.Fields ?? []).some(({ Name }) =>
      local.fieldNames.includes(Name),
    );
    this.fingerprint = JSON.stringify([version.VersionID, local.schema]);
  }

  /** Returns the fields of the schema, and the given removed ones that the node still has. */
  fieldsWith(removed: Record<string, JsonSchema> = {}): Field[] {
    return this.fields.concat(
      Object.entries(removed).flatMap(([name, property]) => this.fieldOf(name, property) ?? []),
    );
  }

  private fieldOf(name: string, property: JsonSchema): Field | undefined {
    const { version, schema } = this.description;
    const field = schema.Fields.find((each) => each.Name === name);
    const defaultValue = version.Fields.find((each) => each.Name === name)?.DefaultValue;
    return typeof field?.Kind === "number"
      ? new Field(name, property, field.Kind, field.Typ, defaultValue)
      : undefined;
  }

  /** Returns the required fields for which a document of the node needs a stand-in. */
  unset(hasValue: (name: string) => boolean): string[] {
    const { schema, primaryKey } = this.local;
    const lacks = (it: Field) => !hasValue(it.name) && it.decode(null) === undefined;
    return this.fields
      .filter((it) => it.name !== primaryKey && schema.required?.includes(it.name) && lacks(it))
      .map(({ name }) => name);
  }

  /**
   * Returns the primary key and the local values of a document of the node, or throws.
   *
   * @param standIns the values of required fields that have none; null to omit such fields
   */
  decode(
    docID: string,
    received: Values,
    standIns: Values | null,
  ): { id: string; version: Version } {
    const values: Values = {};
    const unset: string[] = [];
    for (const field of this.fields) {
      const value = field.decode(received[field.name]);
      if (value !== undefined) {
        values[field.name] = value;
      } else if (standIns?.[field.name] !== undefined) {
        values[field.name] = standIns[field.name];
        unset.push(field.name);
      } else if (standIns !== null && this.local.schema.required?.includes(field.name)) {
        throw new Error(`${field.name}: the field is required, but has no value`);
      }
    }
    const id = this.local.primaryKey === DOC_ID ? docID : values[this.local.primaryKey];
    if (typeof id !== "string" || id === "") {
      throw new Error(`${this.local.primaryKey}: the key is empty`);
    }
    return { id, version: { docID, values, ...(unset.length > 0 && { unset }) } };
  }

  /**
   * Returns, as JSON text, the operation that takes a document from `base` to `values`. Throws if a
   * value cannot be sent exactly.
   */
  operation(id: string, entry: Entry): string {
    const { base, values, removed } = entry;
    const collection = this.local.name;
    if (values === null) {
      return JSON.stringify({ op: "delete", collection, docID: base?.docID });
    }
    if (base === null && this.local.primaryKey === DOC_ID) {
      throw new Error(`a document cannot be inserted, because the primary key is ${DOC_ID}`);
    }
    const target = base
      ? { op: "update", collection, docID: base.docID }
      : { op: "upsert", collection, key: { [this.local.primaryKey]: id } };
    // A new document also has its explicit nulls, which suppress defaults.
    const names = base ? changedFields(base.values, values) : Object.keys(values);
    const changed = this.fieldsWith(removed).filter(
      ({ name }) => name !== this.local.primaryKey && names.includes(name),
    );
    const replaced = base?.values ?? {};
    const expected = (name: string) =>
      remoteOf(entry)?.unset?.includes(name) ? null : replaced[name];
    const plain = changed.filter((field) => !field.isCounter);
    const counters = changed.filter((field) => field.isCounter);
    const members = [
      JSON.stringify(target).slice(1, -1),
      member("document", plain, (field) => field.encode(values[field.name])),
      member("expected", base ? plain : [], (field) => field.encode(expected(field.name))),
      member("increments", counters, (it) => it.increment(replaced[it.name], values[it.name])),
    ];
    return `{${members.join()}}`;
  }
}

function member(name: string, fields: Field[], text: (field: Field) => string): string {
  return `"${name}":{${fields.map((field) => `"${field.name}":${text(field)}`).join()}}`;
}
