// Turns the rows of the filter form into GraphQL filters. A row is [field name, operator, text].

import { isObject, parse, parseRelaxed } from '../api/json.js';
import { isDay, isNumeric, toJson } from '../api/values.js';

/** The entry of the field list whose text is a whole filter. */
export const WHOLE_FILTER = { name: '{}', type: 'Filter' };
const DOC_ID = { name: '_docID', type: 'ID' };

const LABELS = {
  contains: 'contains', starts: 'starts with', eq: '=', ne: '≠', gt: '>', ge: '≥', lt: '<', le: '≤', has: 'has the element', null: 'is null', set: 'is not null', is: 'matches',
};

export function filterFields({ fields, isView }) {
  return [...fields, ...(isView ? [] : [DOC_ID]), WHOLE_FILTER];
}

/** Returns pairs of an operator and its label. */
export function operatorsOf(field) {
  const ordered = ['eq', 'ne', 'gt', 'ge', 'lt', 'le', 'null', 'set'];
  const byType = { Filter: ['is'], String: ['contains', 'starts', ...ordered], DateTime: ['ge', ...ordered.filter((name) => name !== 'ge')] };
  const names = byType[field.type] ?? (isNumeric(field) ? ordered : field.type.startsWith('[') ? ['has'] : ['eq', 'ne', 'null', 'set']);
  return names.map((name) => [name, LABELS[name]]);
}

export function needsValue(operator) {
  return operator !== 'null' && operator !== 'set';
}

export function conditionOf(collection, [name, operator, text]) {
  const field = filterFields(collection).find((each) => each.name === name);
  if (!field) {
    throw new Error(`${collection.name} has no field ${name}.`);
  }
  return field === WHOLE_FILTER ? wholeFilter(text) : { [name]: comparison(field, operator, text) };
}

export function wholeFilter(text) {
  let filter;
  try {
    filter = parseRelaxed(text);
  } catch (error) {
    throw new Error(`The filter is not valid: ${error.message}`);
  }
  if (!isObject(filter)) {
    throw new Error('The filter must be an object, such as {age: {_gt: 21}}.');
  }
  return filter;
}

function comparison(field, operator, text) {
  const literal = text.replaceAll('%', '[%%]');
  switch (operator) {
    case 'contains':
      return { _ilike: `%${literal}%` };
    case 'starts':
      return { _ilike: `${literal}%` };
    case 'null':
      return { _eq: null };
    case 'set':
      return { _ne: null };
    case 'has':
      return { _any: { _eq: parse(toJson({ ...field, type: field.type.replace(/\W/g, '') }, text)) } };
    default:
      return field.type === 'DateTime' && isDay(text.trim()) ? comparisonWithDay(operator, text.trim()) : { [`_${operator}`]: parse(toJson(field, text)) };
  }
}

/** A date without a time stands for that whole day in UTC. */
function comparisonWithDay(operator, day) {
  const [first, last] = [`${day}T00:00:00Z`, `${day}T23:59:59.999999999Z`];
  if (operator === 'ne') {
    throw new Error(`≠ needs a date with a time, such as ${first}.`);
  }
  return operator === 'eq' ? { _ge: first, _le: last } : { [`_${operator}`]: operator === 'ge' || operator === 'lt' ? first : last };
}
