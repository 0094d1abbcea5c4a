// Shows the history of a document, as a timeline or as a graph of its commits.

import { findCollection } from '../api/catalog.js';
import { readDocument } from '../api/documents.js';
import { readHistory } from '../api/history.js';
import { documentHeading } from '../documents/headings.js';
import { drawSidebar } from '../shell/sidebar.js';
import { fill } from '../ui/dom.js';
import { showGraph } from './graph.js';
import { PAGE_ENTRIES, showTimeline } from './timeline.js';

export async function show(page, context) {
  const { path: [docID], parameters, collections, signal } = context;
  const first = await readHistory(docID, [], PAGE_ENTRIES, signal);
  const collection = first.results.length && findCollection(collections, first.results[0].collection);
  const found = collection && (await readDocument(collection, docID, { signal }));
  if (!found) {
    throw new Error(`This node has no document ${docID} that you may read.`);
  }
  drawSidebar({ ...context, section: 'documents', path: [collection.name] });
  const isGraph = parameters.get('view') === 'graph';
  fill(page, ...documentHeading(collection, found, isGraph ? 'Graph' : 'History'));
  await (isGraph ? showGraph(page, docID, signal) : showTimeline(page, first, { ...context, collection, found }));
}
