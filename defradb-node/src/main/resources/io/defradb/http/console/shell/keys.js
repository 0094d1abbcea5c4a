// Handles the keys that work on every page.

export function listenToKeys() {
  document.getElementById('skip').addEventListener('click', () => document.querySelector('main').focus());
  addEventListener('keydown', (event) => {
    const { target, key } = event;
    const hasModifier = event.ctrlKey || event.metaKey;
    if (hasModifier && key === 'k' && !target.closest('.graphiql-host')) {
      event.preventDefault();
      document.getElementById('find').focus();
    } else if (hasModifier && key === 'Enter' && target.form) {
      event.preventDefault();
      target.form.requestSubmit();
    } else if ((key === 'ArrowDown' || key === 'ArrowUp') && target.matches('td :is(a, button, [type=checkbox])')) {
      const cell = target.closest('td');
      const row = key === 'ArrowDown' ? cell.parentNode.nextElementSibling : cell.parentNode.previousElementSibling;
      const next = row?.cells[cell.cellIndex]?.querySelector('a, button, input');
      if (next) {
        event.preventDefault();
        next.focus();
      }
    }
  });
}
