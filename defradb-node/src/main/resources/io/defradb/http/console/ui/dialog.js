// Shows modal dialogs. The browser keeps the focus inside, closes them on Escape, and then returns the focus.

import { button, element } from './dom.js';

/**
 * Opens a dialog with a form. `submit(signal)` runs when the button `action` is pressed; the signal aborts when the dialog closes.
 * The dialog shows an error of `submit` and stays open. It also stays open if `submit` returns false.
 */
export function openDialog({ title, content, action, isDangerous, submit }) {
  const closing = new AbortController();
  const problem = element('p', { class: 'problem', role: 'alert' });
  const confirm = action && element('button', { class: isDangerous ? 'danger solid' : 'main' }, action);
  const cancel = button(action ? 'Cancel' : 'Close', () => dialog.close(), { class: 'cancel', autofocus: Boolean(isDangerous) });
  const onsubmit = async (event) => {
    event.preventDefault();
    if (!confirm || confirm.ariaDisabled) {
      return;
    }
    problem.textContent = '';
    confirm.ariaDisabled = 'true';
    try {
      if ((await submit(closing.signal)) !== false) {
        dialog.close();
      }
    } catch (error) {
      if (!dialog.open) {
        throw error; // shown above the page
      }
      problem.textContent = error.message;
      problem.scrollIntoView({ block: 'nearest' });
    } finally {
      confirm.ariaDisabled = null;
    }
  };
  const form = element('form', { onsubmit }, element('h2', {}, title), ...content, problem, element('div', { class: 'actions' }, cancel, confirm));
  const dialog = element('dialog', { 'aria-label': title }, form);
  dialog.addEventListener('close', () => {
    closing.abort();
    dialog.remove();
  });
  addEventListener('hashchange', () => dialog.close(), { signal: closing.signal });
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
