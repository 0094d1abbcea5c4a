// Converts the values of fields to the text that people read and type, and back. Numbers never pass through a double.

const NUMBER = /^([+-]?)(?=\.?\d)0*(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/;

export function isNumeric({ type }) {
  return ['Int', 'Float64', 'Float32', 'Decimal'].includes(type);
}

export function isStructured({ type }) {
  return type === 'JSON' || type.startsWith('[');
}

export function toText(field, value) {
  if (value === null) {
    return '';
  }
  return typeof value === 'string' && !isStructured(field) ? value : JSON.stringify(value);
}

/** Returns the JSON text of a value, or throws. The node checks ranges, precision and the form of dates. */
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
    default:
      return JSON.stringify(trimmed);
  }
}
