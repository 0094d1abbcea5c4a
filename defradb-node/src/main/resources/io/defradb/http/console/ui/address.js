// Keeps the state of the console in the fragment of the address, as `#path?parameters`, so that it can be bookmarked.

let shown = location.href;
let hasUnsavedChanges = () => false;

export function address(path, parameters = {}) {
  const search = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return `#${path.map(encodeURIComponent).join('/')}${search && `?${search}`}`;
}

/** Calls `show` with the current address, and again when it changes. */
export function onNavigation(show) {
  const navigate = () => {
    if (hasUnsavedChanges() && !confirm('Discard your unsaved changes?')) {
      history.pushState(null, '', shown);
      return;
    }
    hasUnsavedChanges = () => false;
    shown = location.href;
    const [path, ...search] = location.hash.slice(1).split('?');
    show({ path: path.split('/').filter(Boolean).map(decodeURIComponent), parameters: new URLSearchParams(search.join('?')) });
  };
  addEventListener('hashchange', navigate);
  addEventListener('beforeunload', (event) => hasUnsavedChanges() && event.preventDefault());
  navigate();
}

/** Makes the browser ask before it leaves the current page while `isUnsaved` returns true. */
export function guard(isUnsaved) {
  hasUnsavedChanges = isUnsaved;
}

/** Adds an address to the browser's history, for a page that redraws itself. */
export function remember(target) {
  if (target !== location.hash) {
    history.pushState(null, '', target);
  }
  shown = location.href;
}

/** Shows a page with fresh data; by default the current one. */
export function go(target = location.hash) {
  remember(target);
  dispatchEvent(new Event('hashchange'));
}
