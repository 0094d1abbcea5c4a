import { type CollectionDescription, parseExactly } from "../node.js";
import { UnsupportedError } from "./errors.js";

/** The node's numbers for the kinds of fields. */
export const Kind = {
  ID: 1,
  BOOLEAN: 2,
  INT: 4,
  FLOAT: 6,
  FLOAT32: 8,
  DATE_TIME: 10,
  STRING: 11,
  BLOB: 13,
  JSON: 14,
} as const;

const P_COUNTER = 5;
const PN_COUNTER = 4;

/** The field with which a deleted key can be created again. */
export const GENERATION = "generation";

/** A stored field of a type. */
export interface FieldType {
  name: string;
  kind: number;
  isCounter?: boolean;
  isGrowOnly?: boolean;
  isDecimal?: boolean;
  logicalType?: string;
  /** The required length of a list; 0 for any. */
  size?: number;
  defaultValue?: unknown;
}

/** The active version of a collection. */
export interface Type {
  name: string;
  id: string;
  versionId: string;
  fields: Map<string, FieldType>;
  key: string[];
  generated: string[];
  /** The active version and its predecessors, newest first, with the names of their fields. */
  versions: { id: string; fields: string[] }[];
  description: CollectionDescription;
}

interface Definition extends CollectionDescription {
  version: CollectionDescription["version"] & {
    CollectionID: string;
    IsActive: boolean;
    IsBranchable: boolean;
    Sources: { SourceCollectionID?: string }[];
    Fields: { Size: number }[];
    Generated?: string[];
    Decimals?: string[];
    LogicalTypes?: { Name: string; Type: string }[];
  };
}

/** Returns the named types of a response of the schema protocol. Throws if one cannot be used. */
export function parseTypes(response: string, names: string[]): Type[] {
  const offer = parseExactly(response) as {
    Definitions: Definition[];
    Omitted: string[];
    Error?: string;
  };
  if (offer.Error !== undefined) {
    throw new Error(`the node does not send the types: ${offer.Error}`);
  }
  return names.map((name) => {
    const active = offer.Definitions.find(
      ({ version }) => version.Name === name && version.IsActive,
    );
    if (active === undefined) {
      throw new Error(`the node has no type ${name}`);
    }
    requireSupported(active, offer.Omitted);
    return typeOf(active, offer.Definitions);
  });
}

function requireSupported({ version }: Definition, omitted: string[]): void {
  const name = version.Name;
  const features = {
    policies: version.Policy !== null,
    lenses: omitted.some((it) => it.startsWith("the lens ") && it.endsWith(` of ${name}`)),
    embeddings: omitted.some((it) => it.startsWith(`the embedding of ${name}.`)),
    "branchable collections": version.IsBranchable,
  };
  for (const [feature, isUsed] of Object.entries(features)) {
    if (isUsed) {
      throw new UnsupportedError(feature, name);
    }
  }
}

function typeOf(description: Definition, all: Definition[]): Type {
  const { version, schema } = description;
  const fields = new Map<string, FieldType>();
  for (const { Name: name, Kind: kind, Typ: crdt } of schema.Fields) {
    const local = version.Fields.find(({ Name }) => Name === name) as
      | { DefaultValue: unknown; Size: number }
      | undefined;
    if (typeof kind === "number" && name !== "_docID") {
      fields.set(name, {
        name,
        kind,
        isCounter: crdt === P_COUNTER || crdt === PN_COUNTER,
        isGrowOnly: crdt === P_COUNTER,
        isDecimal: version.Decimals?.includes(name),
        logicalType: version.LogicalTypes?.find(({ Name }) => Name === name)?.Type,
        size: local?.Size,
        defaultValue: local?.DefaultValue ?? undefined,
      });
    }
  }
  const versions: Type["versions"] = [];
  for (let next: Definition | undefined = description; next && versions.length < all.length;) {
    versions.push({ id: next.version.VersionID, fields: next.schema.Fields.map((it) => it.Name) });
    const source: string | undefined = next.version.Sources[0]?.SourceCollectionID;
    next = all.find((it) => it.version.VersionID === source);
  }
  return {
    name: version.Name,
    id: version.CollectionID,
    versionId: version.VersionID,
    fields,
    key: version.Key ?? [],
    generated: version.Generated ?? [],
    versions,
    description,
  };
}

export function hasGenerations(type: Type): boolean {
  const field = type.fields.get(GENERATION);
  return type.key.length > 0 && field?.kind === Kind.INT && !field.isCounter;
}
