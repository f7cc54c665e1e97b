/** Several consoles can share an origin, each under a path prefix. */
const KEY = `tradewind.secret ${new URL('.', import.meta.url).pathname}`;
/**
 * The fragment of the printed link. The address of a page may follow the secret, after an ampersand. What was copied along
 * with the link, such as a quotation mark, is ignored.
 */
const LINK = /#secret=(?:%22|["'])?([\w.-]*)[^&]*(?:&(\S*))?/;

/** The secret that the platform has accepted last. */
let accepted = readStored();
let secret = accepted;
takeFromAddress();
// A link that is pasted into a tab with the console changes only the fragment, and loads nothing.
addEventListener('hashchange', takeFromAddress);

export function currentSecret(): string {
  return secret;
}

/** Stores a secret that the platform has accepted, for other tabs and later visits. */
export function keepSecret(good: string): void {
  if (good === accepted || good !== secret) return;
  accepted = good;
  try {
    localStorage.setItem(KEY, good);
  } catch {
    // The browser forbids storage, so the secret lasts until a reload.
  }
}

/** Goes back from a secret that the platform refuses, such as that of an outdated link, to the one that it has accepted. */
export function giveUpSecret(refused: string): void {
  if (refused === accepted) accepted = '';
  else if (refused === secret && accepted !== '') secret = accepted;
}

/** Returns the fragment that opens the console with a pasted text: a secret, a token, or a line that has the link. */
export function toFragment(pasted: string): string {
  const bare = /[\w.-]+(?=[^\w.-]*$)/.exec(pasted)?.[0] ?? '';
  const [, given = bare, page = location.hash.slice(1)] = LINK.exec(pasted) ?? [];
  return `#secret=${given}&${page.replace(/["'`>)]+$/, '')}`;
}

/** Takes the secret out of the address, so that it is in no bookmark or copied address. */
function takeFromAddress(): void {
  const [, given, page] = (location.hash.startsWith('#secret=') && LINK.exec(location.hash)) || [];
  if (given === undefined) return;
  secret = given;
  history.replaceState(null, '', location.pathname + location.search + (page ? `#${page}` : ''));
}

function readStored(): string {
  try {
    return localStorage.getItem(KEY) ?? '';
  } catch {
    return '';
  }
}
