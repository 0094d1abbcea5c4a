// Shows one change of a document: when and by whom, the values before and after, and its conflicts.

import { areEqual, valueOf } from '../api/json.js';
import { toText } from '../api/values.js';
import { valueView } from '../documents/value.js';
import { badge, element, faint, forScreenReaders } from '../ui/dom.js';
import { clip, moment, shorten } from '../ui/format.js';
import { authorView } from './author.js';
import { restoreButton } from './restore.js';

const VERBS = { create: 'Created', update: 'Updated', delete: 'Deleted' };

/** The context also has the `entries` of the same page, which know the users of a conflict's commits. */
export function entryView(entry, context) {
  const { fields } = context.collection;
  const conflicts = entry.conflicts ?? [];
  const remark = remarkOn(entry);
  const isShown = ({ name }) => (entry.op === 'delete' ? valueOf(entry.before, name) !== null : entry.fields.includes(name) && !conflicts.some(({ field }) => field === name));
  const changed = remark ? [] : fields.filter(isShown);
  const version = entry.after && !remark ? fields.map((field) => [field, valueOf(entry.after, field.name)]) : [];
  return element(
    'li',
    { class: `op-${entry.op}${conflicts.length ? ' contested' : ''}`, tabindex: -1 },
    element(
      'div',
      { class: 'summary' },
      element('h2', {}, VERBS[entry.op]),
      authorView(entry),
      timeView(entry.time),
      conflicts.length > 0 && badge('conflict', 'warn'),
      element('code', { class: 'faint', title: `${entry.cid}, height ${entry.height}` }, shorten(entry.cid)),
      restoreButton('Restore this version', version, context),
    ),
    remark && element('p', { class: 'faint' }, remark),
    changed.length > 0 && changesView(changed, entry, context),
    ...(entry.failure ? [] : conflicts).map((conflict) => conflictView(conflict, context)),
  );
}

function remarkOn({ failure, waitingForKey, deleted }) {
  if (failure) {
    return `The values cannot be read: ${failure}`;
  }
  return waitingForKey ? 'The values are encrypted, and this node did not have their key.' : deleted && 'This change arrived after the deletion, and has no effect.';
}

function timeView(time) {
  return element('time', { class: 'faint', datetime: time, title: `Applied on this node at ${time}` }, moment(time));
}

/** Shows a value, which can be unfolded if it is long. */
function wholeValue(field, value) {
  const text = toText(field, value);
  return clip(text) === text ? valueView(field, value) : element('details', {}, element('summary', {}, valueView(field, value)), element('pre', {}, text));
}

function changesView(fields, { op, before, after }, context) {
  const row = (field) => {
    const [old, now] = [valueOf(before, field.name), valueOf(after, field.name)];
    const hasOld = op !== 'create' && before !== undefined && !areEqual(old, now);
    return element(
      'div',
      { class: 'change', 'data-field': field.name },
      element('dt', {}, field.name),
      element(
        'dd',
        {},
        hasOld && element('del', {}, forScreenReaders('from '), wholeValue(field, old)),
        hasOld && op === 'update' && element('span', { class: 'faint', 'aria-hidden': 'true' }, '→'),
        op !== 'delete' && element('ins', {}, forScreenReaders('to '), wholeValue(field, now)),
        hasOld && restoreButton('Restore', [[field, old]], context),
      ),
    );
  };
  return element('dl', {}, ...fields.map(row));
}

function conflictView({ field: name, kept, lost }, context) {
  const field = context.collection.fields.find((each) => each.name === name) ?? { name, type: 'JSON', isAutomatic: true };
  const side = (label, tone, commit) => element(
    'div',
    { class: `side ${label.toLowerCase()}` },
    badge(label, tone),
    element('div', { class: 'value' }, wholeValue(field, commit.value)),
    commit.origin && faint(authorView(context.entries.find(({ cid }) => cid === commit.cid) ?? commit), ', ', timeView(commit.time)),
    restoreButton('Use this value', [[field, commit.value]], context),
  );
  return element('div', { class: 'conflict' }, element('p', {}, 'Two nodes changed ', element('b', {}, name), ' without knowing of each other.'), side('Winner', 'good', kept), side('Loser', 'bad', lost));
}
