// Draws the icons. They are decoration: each stands beside a text or in a control with a label.

import { drawing } from './dom.js';

const PATHS = {
  logo: 'M8 1.5l5.6 3.2v6.6L8 14.5l-5.6-3.2V4.7zM8 8v6.5M8 8l5.6-3.3M8 8L2.4 4.7',
  overview: 'M1.5 8.5h3l2-5.5 3 10 2-4.5h3',
  query: 'M3 4l4 4-4 4M9 12h4',
  collections: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3',
  table: 'M2.5 3h11v10h-11zM2.5 6.5h11M6.5 6.5V13',
  feed: 'M5.5 4h8M5.5 8h8M5.5 12h8M2.5 4h.1M2.5 8h.1M2.5 12h.1',
  peers: 'M2.5 5.5h11l-3-3M13.5 10.5h-11l3 3',
  fleet: 'M6 2h4v4H6zM1.5 10h4v4h-4zM10.5 10h4v4h-4zM8 6v2M3.5 10V8h9v2',
  logins: 'M5 8.5a2.5 2.5 0 100 5 2.5 2.5 0 000-5zM6.8 9.2L13 3M11 5l2 2',
  user: 'M8 2.5a2.5 2.5 0 100 5 2.5 2.5 0 000-5zM3 14c0-5 10-5 10 0',
  theme: 'M13.5 9.5A5.8 5.8 0 016.5 2.5a5.8 5.8 0 107 7z',
  menu: 'M2 4h12M2 8h12M2 12h12',
  plus: 'M8 3v10M3 8h10',
  close: 'M4 4l8 8M12 4l-8 8',
  filter: 'M2 3h12L9.5 8.5V13l-3-1.5v-3z',
  refresh: 'M13.5 8a5.5 5.5 0 11-1.7-4M12.5 1.5v3h-3',
  lock: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 015 0v2',
};

export function icon(name) {
  return drawing('svg', { class: 'icon', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, drawing('path', { d: PATHS[name] }));
}
