// Converts the values of fields to the text that people read and type, and back. Numbers never pass through a double.

const DATE = /^(\d{4}-\d\d-\d\d)([T ]([01]?\d|2[0-3])(:[0-5]\d){2}([.,]\d+)?(Z|[+-]\d\d:\d\d))?$/;
const NUMBER = /^([+-]?)(?=\.?\d)0*(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/;

export function isNumeric({ type }) {
  return ['Int', 'Float64', 'Float32', 'Decimal'].includes(type);
}

export function isStructured({ type }) {
  return type === 'JSON' || type.startsWith('[');
}

export function isDay(text) {
  return /^\d{4}-\d\d-\d\d$/.test(text);
}

/** Returns whether a text is a day of the calendar, alone or with a time and an offset. */
export function isDate(text) {
  const day = DATE.exec(text)?.[1];
  return Boolean(day && new Date(day).toJSON()?.startsWith(day));
}

export function toText(field, value) {
  if (value === null) {
    return '';
  }
  return typeof value === 'string' && !isStructured(field) ? value : JSON.stringify(value);
}

/** Returns the JSON text of a value, or throws. The node checks ranges and precision. */
export function toJson(field, text) {
  const trimmed = text.trim();
  const reject = (expected) => {
    throw new Error(`${field.name} needs ${expected}, not ${JSON.stringify(text.slice(0, 40))}.`);
  };
  if (isStructured(field)) {
    try {
      JSON.parse(trimmed);
    } catch (error) {
      throw new Error(`${field.name} needs JSON: ${error.message}`);
    }
    return trimmed;
  }
  switch (field.type) {
    case 'String':
      return JSON.stringify(text);
    case 'Boolean':
      return /^(true|false)$/i.test(trimmed) ? trimmed.toLowerCase() : reject('true or false');
    case 'Int':
      return /^[+-]?\d+$/.test(trimmed) ? String(BigInt(trimmed)) : reject('an integer');
    case 'Float64':
    case 'Float32': {
      const [, sign, whole, fraction, exponent] = NUMBER.exec(trimmed) ?? reject('a number such as 1234.5');
      return `${sign === '-' ? sign : ''}${whole || 0}${fraction ? `.${fraction}` : ''}${exponent ?? ''}`;
    }
    case 'Decimal':
      return NUMBER.test(trimmed) ? JSON.stringify(trimmed) : reject('a number such as 1234.50');
    case 'DateTime':
      return isDate(trimmed) ? JSON.stringify(isDay(trimmed) ? `${trimmed}T00:00:00Z` : trimmed.replace(' ', 'T')) : reject('a date such as 2026-01-31 or 2026-01-31T12:00:00Z');
    default:
      return JSON.stringify(trimmed);
  }
}
