import { hexToBytes } from "@noble/hashes/utils.js";
import type { RxCollection } from "rxdb";
import { Layout } from "../layout.js";
import { standInsOf } from "../strategies.js";
import { shownTime } from "../time.js";
import { DOC_ID, fieldNamesOf, isSameValue, pick, type Values } from "../values.js";
import { identify } from "./author.js";
import { valuesOf } from "./document.js";
import { dataOf, keyOf } from "./replica.js";
import type { StoredDocument } from "./store.js";
import { type FieldType, GENERATION, hasGenerations, Kind, type Type } from "./type.js";
import { decodeValue, elementKind, isNull, toCbor } from "./value.js";

const INTERNAL = ["_attachments", "_deleted", "_meta", "_rev"];

/** Matches the strings of JSON text, and the integers between them. */
const JSON_INTEGERS = /"(?:[^"\\]|\\.)*"|[\d.]+[eE][+-]?\d+|\d*\.\d+|(\d{16,})/g;

/** Converts between the documents of an RxDB collection and those of a type. */
export class View {
  readonly primaryKey: string;
  readonly fieldNames: string[];

  /** Changes whenever all documents must be converted again. */
  readonly fingerprint: string;

  private readonly layout: Layout;
  private readonly hasDocID: boolean;

  /** Throws if the two schemas do not fit. */
  constructor(
    private readonly collection: RxCollection,
    readonly type: Type,
  ) {
    const schema = collection.schema.jsonSchema;
    this.primaryKey = collection.schema.primaryPath;
    this.fieldNames = fieldNamesOf(schema);
    this.hasDocID = DOC_ID in schema.properties;
    const { primaryKey, fieldNames } = this;
    this.layout = new Layout({ name: type.name, schema, primaryKey, fieldNames }, type.description);
    this.fingerprint = this.layout.fingerprint;
  }

  get isByDocID(): boolean {
    return this.primaryKey === DOC_ID;
  }

  /** Returns the text under which the store finds the documents of a primary key. */
  storedKey(id: string): string {
    return keyOf(this.type, new Map([[this.primaryKey, toCbor(id)]])) as string;
  }

  /** Returns the primary keys that a document has had, the current one last. */
  idsOf(document: StoredDocument): string[] {
    if (this.isByDocID) {
      return [document.docID];
    }
    const field = { name: this.primaryKey, kind: Kind.JSON };
    return document.keys
      .map((key) => decodeValue(field, hexToBytes(key.slice(this.type.id.length + 1))))
      .filter((id): id is string => typeof id === "string" && id !== "");
  }

  /** Returns the active documents of a primary key. As on a node, the derived DocID comes first. */
  holders(id: string, candidates: StoredDocument[]): StoredDocument[] {
    const { type } = this;
    const active = candidates.filter((it) => it.heads.length > 0 && !it.isDeleted);
    const holders = this.isByDocID
      ? active.filter((it) => it.collectionId === type.id)
      : active.filter((it) => keyOf(type, dataOf(it)) === this.storedKey(id));
    const isDerived = (document: StoredDocument) => {
      const generation = hasGenerations(type)
        ? valuesOf(document, type, [GENERATION])[GENERATION]
        : 0;
      return identify(type, dataOf(document), Number(generation)).docID === document.docID;
    };
    return holders.sort((one, other) => Number(isDerived(other)) - Number(isDerived(one)));
  }

  /** Returns values for the required fields that a document lacks. A shown stand-in stays. */
  async standIns(document: StoredDocument, shown: Values | undefined): Promise<Values> {
    const names = this.layout.unset((name) => !isNull(document.fields.get(name)?.data));
    const kept = pick(
      shown ?? {},
      names.filter((name) => !document.fields.has(name)),
    );
    const missing = names.filter((name) => !(name in kept));
    const stored = () => valuesOf(document, this.type, [...this.type.fields.keys()]);
    return missing.length === 0
      ? kept
      : { ...(await standInsOf(this.collection, stored(), missing)), ...kept };
  }

  /**
   * Returns the properties that RxDB shows of a document. Throws if they would not be exact.
   *
   * @param standIns as for {@link Layout.decode}
   */
  show(document: StoredDocument, standIns: Values | null = {}): Values {
    const { docID } = document;
    const values = valuesOf(document, this.type, this.fieldNames);
    const { version } = this.layout.decode(docID, values, standIns);
    return this.hasDocID ? { ...version.values, [DOC_ID]: docID } : version.values;
  }

  /** Returns the node's form of the properties that a write sets. Counters get their increments. */
  written(before: Values | undefined, after: Values): Values {
    const isKnown = (name: string) =>
      [DOC_ID, ...this.fieldNames].includes(name) || INTERNAL.includes(name);
    const unknown = Object.keys(after).find((name) => after[name] !== undefined && !isKnown(name));
    if (unknown !== undefined && !isSameValue(before?.[unknown], after[unknown])) {
      throw new Error(`${unknown}: the RxDB schema has no such field`);
    }
    const values: Values = {};
    for (const field of this.layout.fieldsWith()) {
      const { name } = field;
      // An upsert need not repeat the generation.
      const isOptional = !before || (name === GENERATION && hasGenerations(this.type));
      if (
        (isOptional && after[name] === undefined) ||
        (before && isSameValue(before[name], after[name]))
      ) {
        continue;
      }
      const kind = elementKind(this.type.fields.get(name) as FieldType);
      const text = field.isCounter
        ? field.increment(before?.[name], after[name])
        : field.encode(after[name]);
      if (kind === Kind.JSON && text === after[name]) {
        requireDoubles(name, text);
      }
      if (kind === Kind.DATE_TIME && typeof after[name] === "string") {
        requireShownTime(name, after[name]);
      }
      values[name] = kind === Kind.INT ? parseIntegers(text) : JSON.parse(text);
      if (field.isCounter && before && Number(values[name]) === 0) {
        delete values[name];
      }
    }
    return values;
  }
}

/** A query for the written text would not find a time that is shown in another form. */
function requireShownTime(name: string, time: string): void {
  const shown = shownTime(time);
  if (shown !== time) {
    throw new Error(`${name}: write the time as ${shown ? `"${shown}"` : "toISOString does"}`);
  }
}

function parseIntegers(text: string): unknown {
  const quoted = text.replace(/-?\d+/g, '"$&"');
  return JSON.parse(quoted, (_, value) => (typeof value === "string" ? BigInt(value) : value));
}

/** Every number in a `JSON` value is stored as a double. */
function requireDoubles(name: string, text: string): void {
  for (const [, digits] of text.matchAll(JSON_INTEGERS)) {
    if (digits !== undefined && String(Number(digits)) !== digits) {
      throw new Error(`${name}: a double cannot hold ${digits}; write it as a string`);
    }
  }
}
