// Shows the filter form: rows of a field, an operator and a value, which must all hold.

import { button, element, select } from '../ui/dom.js';
import { icon } from '../ui/icons.js';
import { WHOLE_FILTER, filterFields, needsValue, operatorsOf } from './conditions.js';

const EXAMPLES = { Filter: '{_or: [{age: {_gt: 21}}, {name: {_like: "A%"}}]}', DateTime: '2026-01-31 or 2026-01-31T12:00:00Z', Boolean: 'true or false', ID: 'bae-…' };

/** Returns the form and the button that adds a row to it. `apply` receives the rows. */
export function filterForm(collection, initial, apply) {
  const fields = filterFields(collection);
  const rows = element('div', { class: 'conditions' });
  const submit = () => apply([...rows.children].map((row) => [...row.querySelectorAll('select, input')].map(({ value }) => value)));
  const onsubmit = (event) => {
    event.preventDefault();
    submit();
  };
  const form = element('form', { class: 'filters', 'aria-label': 'Filter', onsubmit }, rows, element('button', { class: 'main' }, 'Apply'));
  const remove = (row) => {
    row.remove();
    add.focus();
    submit();
  };
  const addRow = () => rows.appendChild(conditionRow(fields, [fields[0].name], remove)).firstChild.focus();
  const add = button([icon('filter'), 'Add filter'], addRow, { id: 'add-filter' });
  rows.append(...initial.map((row) => conditionRow(fields, row, remove)));
  return { form, add };
}

function conditionRow(fields, [name, chosen, text = ''], remove) {
  const field = select({ 'aria-label': 'Field', onchange: () => offerOperators() }, fields.map((each) => [each.name, each === WHOLE_FILTER ? 'GraphQL filter' : each.name]), name);
  const operator = select({ 'aria-label': 'Operator', onchange: () => (value.hidden = !needsValue(operator.value)) }, []);
  const value = element('input', { 'aria-label': 'Value', value: text, spellcheck: 'false' });
  const offerOperators = (selected) => {
    const current = fields[field.selectedIndex];
    operator.replaceChildren(...select({}, operatorsOf(current), selected).options);
    operator.value = selected ?? operator.options[0].value;
    value.placeholder = EXAMPLES[current.type] ?? '';
    value.hidden = !needsValue(operator.value);
  };
  offerOperators(chosen);
  const row = element('div', { class: 'condition' }, field, operator, value, button(icon('close'), () => remove(row), { class: 'quiet', 'aria-label': 'Remove this condition' }));
  return row;
}
