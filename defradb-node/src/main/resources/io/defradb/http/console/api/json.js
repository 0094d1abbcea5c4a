// Reads JSON without changing a digit. JavaScript alone would round integers beyond 53 bits.

/** Parses JSON. A number that JavaScript would print differently keeps its text, which JSON.stringify writes again. */
export function parse(text) {
  return JSON.parse(text, (key, value, { source }) => (typeof value === 'number' && String(value) !== source ? JSON.rawJSON(source) : value));
}

/** Parses JSON whose keys may lack quotes, as in GraphQL. */
export function parseRelaxed(text) {
  return parse(text.replace(/"(?:[^"\\]|\\.)*"|([A-Za-z_]\w*)(?=\s*:)/g, (all, key) => (key ? `"${key}"` : all)));
}

export function isObject(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !JSON.isRawJSON(value);
}

export function areEqual(a, b) {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** Returns a field's value, or null. A field can be named like an inherited property, such as `constructor`. */
export function valueOf(values, name) {
  return values && Object.hasOwn(values, name) ? values[name] : null;
}

/** Returns the text of an object from pairs of a name and a JSON text. */
export function objectText(pairs) {
  return `{${pairs.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join(',')}}`;
}
