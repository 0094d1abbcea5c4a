// Turns the node's descriptions of collections into the form that the pages use.

import { ask } from './http.js';

const KINDS = {
  0: 'None', 1: 'ID', 2: 'Boolean', 3: '[Boolean!]', 4: 'Int', 5: '[Int!]', 6: 'Float64', 7: '[Float64!]', 8: 'Float32', 9: '[Float32!]',
  10: 'DateTime', 11: 'String', 12: '[String!]', 13: 'Blob', 14: 'JSON', 18: '[Boolean]', 19: '[Int]', 20: '[Float64]', 21: '[String]', 22: '[Float32]',
};
const COUNTERS = { 4: 'counter', 5: 'growing counter' };

/**
 * Returns the active collections, sorted by name. Their `fields` are the stored values; one that links to a document has a `target`.
 * Their `referrers` are the relations that the other side stores, in its field `link`.
 */
export async function loadCollections(signal) {
  const described = (await ask('/collections', { signal })).filter(({ version }) => version.Name && !version.IsEmbeddedOnly);
  const collections = described.map(collectionOf).sort((a, b) => a.name.localeCompare(b.name));
  for (const collection of collections) {
    for (const field of collection.fields.filter(({ relation }) => relation)) {
      field.target = targetOf(collection, field.name.replace(/_id$/, ''), collections);
    }
  }
  for (const collection of collections) {
    collection.referrers = collections.flatMap((source) => referrers(source, collection));
  }
  return collections;
}

export function findCollection(collections, name) {
  const found = collections.find((collection) => collection.name === name);
  if (!found) {
    throw new Error(`This node has no collection ${name}.`);
  }
  return found;
}

/** Returns the field that names a document for people, if the collection has one. */
export function labelField({ fields }) {
  const texts = fields.filter(({ type }) => type === 'String');
  return texts.find(({ name }) => /^(name|title|label)$/i.test(name)) ?? texts[0];
}

/** Returns whether an index can serve filters and orders by the field. */
export function isIndexed({ version }, name) {
  return name === '_docID' || (version.Indexes ?? []).some((index) => index.Fields[0].Name === name);
}

function collectionOf({ version, schema }) {
  const fields = schema.Fields.filter(({ Name, Kind }) => typeof Kind === 'number' && Name !== '_docID').map((field) => fieldOf(field, version));
  const label = labelField({ fields });
  const rank = (field) => (field.isKey ? 0 : field === label ? 1 : field.isAutomatic ? 3 : 2);
  return { name: version.Name, version, schema, isView: version.Sources.some((source) => source.Query), fields: fields.sort((a, b) => rank(a) - rank(b)) };
}

function fieldOf({ Name, Kind, Typ }, version) {
  const local = version.Fields.find((field) => field.Name === Name);
  return {
    name: Name,
    type: version.Decimals?.includes(Name) ? 'Decimal' : KINDS[Kind],
    counter: COUNTERS[Typ],
    relation: local?.RelationName,
    defaultValue: local?.DefaultValue ?? null,
    isKey: Boolean(version.Key?.includes(Name)),
    isGenerated: Boolean(version.Generated?.includes(Name)),
    isAutomatic: Boolean(version.Key?.length) && Name === 'generation' && KINDS[Kind] === 'Int',
    isProtected: Boolean(version.Policy?.Fields?.some((field) => field.Name === Name && field.Read)),
  };
}

/** Types that refer to each other in a cycle have the same root with a number, and name each other by that number. */
function targetOf(collection, name, collections) {
  const kind = collection.schema.Fields.find((field) => field.Name === name)?.Kind;
  if (kind?.RelativeID === '') {
    return collection;
  }
  const root = kind?.Root ?? collection.schema.Root.replace(/-\d+$/, `-${kind?.RelativeID}`);
  return collections.find((other) => other.schema.Root === root || other.name === kind);
}

function referrers(source, target) {
  return source.fields
    .filter((field) => field.target === target)
    .map((link) => {
      const isOtherSide = (field) => field.RelationName === link.relation && typeof field.Kind !== 'number' && !target.schema.Fields.some(({ Name }) => Name === field.Name);
      return { name: target.version.Fields.find(isOtherSide)?.Name ?? `${source.name}.${link.name}`, source, link };
    });
}
