// Creates the input of one field. It returns `{ parts, isChanged, read }`, where `read` returns the JSON text to write.
// A field counts as changed only if its control differs from the beginning, so an untouched value is never written again.

import { isStructured, toJson, toText } from '../api/values.js';
import { button, checkbox, element, select } from '../ui/dom.js';
import { openPicker } from './picker.js';
import { valueView } from './value.js';

const EXAMPLES = { DateTime: '2026-01-31 or 2026-01-31T12:00:00Z', Blob: 'hexadecimal', JSON: '{"key": "value"}' };

/** Browsers change carriage returns in inputs, and do not show other control characters. */
const CONTROL_CHARACTERS = /[\0-\x08\x0b-\x1f]/;

export function fieldInput(field, value, isNew) {
  const attributes = { id: `field-${field.name}`, autocomplete: 'off', spellcheck: 'false' };
  if (field.counter && !isNew) {
    return counterInput(field, value, attributes);
  }
  if (field.type === 'String' || field.type === 'Blob') {
    return textInput(field, value, attributes);
  }
  const control = controlOf(field, attributes);
  control.value = isStructured(field) && JSON.stringify(value).length > 60 && field.type === 'JSON' ? JSON.stringify(value, null, 2) : toText(field, value);
  const initial = control.value;
  const set = (text) => {
    control.value = text;
    control.dispatchEvent(new Event('input', { bubbles: true }));
  };
  return {
    parts: [
      control,
      field.type === 'DateTime' && button('Now', () => set(new Date().toISOString().replace(/\.\d+/, '')), { 'aria-label': `Set ${field.name} to now` }),
      field.target && button('Choose…', () => openPicker(field.target, set), { 'aria-label': `Choose ${field.name}` }),
    ],
    isChanged: () => control.value !== initial,
    read: () => (control.value.trim() ? toJson(field, control.value) : 'null'),
  };
}

function controlOf(field, attributes) {
  if (field.type === 'Boolean') {
    return select(attributes, [['', 'null'], ['true', 'true'], ['false', 'false']]);
  }
  const placeholder = EXAMPLES[field.type] ?? (isStructured(field) ? '[…]' : 'null');
  return isStructured(field) ? element('textarea', { ...attributes, class: 'code', rows: 1, placeholder }) : element('input', { ...attributes, class: field.type === 'ID' && 'code', placeholder });
}

/** An edit adds an amount instead of setting the total, so that increments of other clients still count. */
function counterInput(field, value, attributes) {
  const amount = element('input', { ...attributes, placeholder: 'amount to add' });
  return {
    parts: [element('span', { class: 'total' }, valueView(field, value), ' +'), amount],
    isChanged: () => amount.value.trim() !== '',
    read: () => toJson(field, amount.value),
    clear: () => (amount.value = ''),
  };
}

/** An empty text differs from null, so null has a checkbox. */
function textInput(field, value, attributes) {
  const isEscaped = CONTROL_CHARACTERS.test(value ?? '');
  const onkeydown = (event) => {
    if (event.key === 'Enter' && !event.shiftKey && !event.ctrlKey && !event.metaKey && !event.isComposing && !area.value.includes('\n')) {
      event.preventDefault();
      area.form.requestSubmit();
    }
  };
  const area = element('textarea', { ...attributes, class: (isEscaped || field.type === 'Blob') && 'code', rows: 1, placeholder: EXAMPLES[field.type], onkeydown, oninput: () => (isNull.checked = false) });
  const box = checkbox('null', { id: `null-${field.name}`, 'aria-label': `${field.name} is null`, checked: value === null });
  const isNull = box.firstChild;
  area.value = isEscaped ? JSON.stringify(value) : toText(field, value);
  const initial = area.value;
  return {
    parts: [area, box, isEscaped && element('small', {}, 'This text has control characters, so it is shown as a JSON string.')],
    isChanged: () => (isNull.checked ? value !== null : value === null || area.value !== initial),
    read: () => (isNull.checked ? 'null' : toJson(isEscaped ? { ...field, type: 'JSON' } : field, area.value)),
  };
}
