// Keeps spreadsheets from running text as a formula, by an apostrophe before it, in the same way as the command line.
// A spreadsheet that expects another delimiter begins a cell after each semicolon or tab, so these places get an apostrophe, too.

const SIGN = '[-=+@\uff1d\uff0b\uff0d\uff20]';
const AT_START = `(?='*(?:[\t\r\n]| *${SIGN}))`;
const INSIDE = `(?='*[ "]*${SIGN})`;
const UNGUARDED = new RegExp(`^${AT_START}|(?<=[;\t])${INSIDE}`, 'g');
const GUARDED = new RegExp(`^'${AT_START}|(?<=[;\t])'${INSIDE}`, 'g');
const NEGATIVE_NUMBER = /^-(0|[1-9]\d*)([.,]\d+)?([eE][-+]?\d+)?$/;

export function addGuards(text) {
  return NEGATIVE_NUMBER.test(text) ? text : text.replace(UNGUARDED, "'");
}

/** Restores the text that was given to `addGuards`. */
export function removeGuards(cell) {
  return cell.replace(GUARDED, '');
}
