import { parseCookie } from 'cookie';

/** Returns the cookies of a request by their names. Of two with one name, the first counts. */
export function readCookies(header: string | undefined): Record<string, string | undefined> {
  return header === undefined ? {} : parseCookie(header);
}

/** Returns a `Cookie` header without these cookies. The others keep their bytes. */
export function withoutCookies(header: string, names: readonly string[]): string {
  const kept = header.split(/; */).filter((pair) => !names.includes(pair.split('=', 1).join().trim()));
  return kept.join('; ');
}
