// Switches between light and dark. The choice is stored in GraphiQL's way, so that its own setting agrees.

const KEY = 'graphiql:theme';

function apply() {
  for (const theme of ['light', 'dark']) {
    document.body.classList.toggle(`graphiql-${theme}`, localStorage.getItem(KEY) === theme);
  }
}

/** Switches to the other theme. If that is the system's theme, the console follows the system again. */
export function toggleTheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const next = (localStorage.getItem(KEY) ?? system) === 'dark' ? 'light' : 'dark';
  if (next === system) {
    localStorage.removeItem(KEY);
  } else {
    localStorage.setItem(KEY, next);
  }
  apply();
}

apply();
