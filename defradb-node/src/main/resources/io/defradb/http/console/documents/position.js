// Finds the rows of the page that the list's state names, and the states of the neighbouring pages.
// The state has the cursor `after` or `before`, and `at`, the number of rows that preceded the page when it was reached.

import { parse } from '../api/json.js';
import { cursorOf, readPage, readRows } from '../api/paging.js';

const PAGE_ROWS = 50;

export const FIRST_PAGE = { after: '', before: '', at: 0 };

/** Returns `{ rows, offset, previous, next }`. A missing neighbour is false. */
export async function readPosition(selection, { after, before, at }, signal) {
  const offset = Math.max(0, Math.trunc(Number(at)) || 0);
  const read = selection.collection.isView
    ? await readRows(selection, offset, PAGE_ROWS + 1, { signal })
    : await readPage({ ...selection, isDescending: selection.isDescending !== Boolean(before) }, parse(before || after || 'null'), PAGE_ROWS + 1, { signal });
  const hasMore = read.length > PAGE_ROWS;
  if (before ? !hasMore : offset && !read.length) { // the beginning is reached, or the rows of this page are gone
    return readPosition(selection, FIRST_PAGE, signal);
  }
  const rows = before ? read.slice(0, PAGE_ROWS).reverse() : read.slice(0, PAGE_ROWS);
  const cursor = (row) => (selection.collection.isView ? '' : JSON.stringify(cursorOf(selection, row)));
  return {
    rows,
    offset,
    previous: (offset > 0 || Boolean(before)) && { after: '', before: cursor(rows[0]), at: Math.max(0, offset - PAGE_ROWS) },
    next: hasMore && { after: cursor(rows.at(-1)), before: '', at: offset + PAGE_ROWS },
  };
}
