/** A shorter name is one slip away from too many others. */
const MIN_SLIP_LENGTH = 3;
const MAX_SUGGESTED = 3;

/** Lists the names that a person may have meant: in another case or encoding, of a tenant, or with a slip of the keyboard. */
export function findNearNames(given: string, names: Iterable<string>): string[] {
  const [whole, tail] = [essenceOf(given), essenceOf(withoutTenant(given))];
  const others = [...new Set(names)].filter((name) => name !== given);
  const same = others.filter((name) => essenceOf(name) === whole || essenceOf(withoutTenant(name)) === tail);
  const isSlip = (name: string) => tail.length >= MIN_SLIP_LENGTH && differByOneSlip(whole, essenceOf(name));
  return (same.length > 0 ? same : others.filter(isSlip)).slice(0, MAX_SUGGESTED);
}

/** Returns the question to put after a sentence, with a space before it; nothing if there is no name. */
export function askIfMeant(names: string[]): string {
  return names.length > 0 ? ` Did you mean ${names.join(' or ')}?` : '';
}

function withoutTenant(name: string): string {
  return name.slice(name.indexOf('/') + 1);
}

/** Undoes the escapes of a URL and of an id that is derived from a token, and drops case and punctuation. */
function essenceOf(name: string): string {
  const escapes = /(^|\/)_\./.test(name) ? /(?<!(?:^|\/)_)(?:\.[0-9A-F]{2})+/g : /(?:%[0-9A-F]{2})+/gi;
  const decode = (run: string) =>
    new TextDecoder().decode(Uint8Array.from(run.match(/\w\w/g) ?? [], (byte) => parseInt(byte, 16)));
  return name
    .replaceAll(escapes, decode)
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** Whether at most one letter is added, left out or replaced, or two neighbours are swapped. */
export function differByOneSlip(one: string, other: string): boolean {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const [a, b] = [one.slice(at), other.slice(at)];
  const isSwapped = a[0] === b[1] && a[1] === b[0] && a.slice(2) === b.slice(2);
  return isSwapped || a.slice(1) === b.slice(1) || a.slice(1) === b || a === b.slice(1);
}
