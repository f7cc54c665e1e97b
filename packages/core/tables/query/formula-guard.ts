/** A spreadsheet runs a cell that begins with one of these signs, also in their full-width forms, or after white space. */
const FORMULA = String.raw`(?='*(?:[\t\r\n]|\s*[=+\-@＝＋－＠]))`;
/** A spreadsheet that expects another separator ignores our quotes, and begins a cell after each of its own. */
const SEPARATOR = String.raw`(?<=[;\t\r\n])`;
const INNER_FORMULA = String.raw`(?='*[ "]{0,20}(?:=|[+\-@][^;\t\r\n]{0,200}[(|!]))`;
/** A driver gives a `numeric` or a `bigint` as a text. A spreadsheet must be able to add it up, and it runs nothing. */
const NEGATIVE_NUMBER = /^-(?:0|[1-9]\d*)(?:\.\d+)?$/;

const placesOf = (guard: string) => ({
  first: new RegExp(`^${guard}${FORMULA}`),
  inner: new RegExp(SEPARATOR + guard + INNER_FORMULA, 'g'),
});
const [UNGUARDED, GUARDED] = [placesOf(''), placesOf("'")];

/**
 * Puts an apostrophe wherever a spreadsheet would begin a formula. A text that has apostrophes of its own at such a place
 * gets one more, so that `unguardFormulas` gives each text back.
 */
export function guardFormulas(text: string): string {
  return NEGATIVE_NUMBER.test(text) ? text : text.replace(UNGUARDED.first, "'").replace(UNGUARDED.inner, "'");
}

export function unguardFormulas(text: string): string {
  return text.replace(GUARDED.inner, '').replace(GUARDED.first, '');
}
