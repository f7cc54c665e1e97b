/** Where the user is: the part of the URL after `#`, so that every proxy in between serves one page. */
export interface Address {
  segments: string[];
  query: URLSearchParams;
}

export function href(segments: string[], query: Record<string, string | undefined> = {}): string {
  return `#/${segments.map(encodeURIComponent).join('/')}${toQuery(query)}`;
}

/** With its question mark. Empty values are left out. */
export function toQuery(values: Record<string, string | undefined>): string {
  const given = Object.entries(values).flatMap(([name, value]): [string, string][] => (value ? [[name, value]] : []));
  return given.length > 0 ? `?${new URLSearchParams(given).toString()}` : '';
}

/** Also reads `#trace=ID`, which dashboards link to, and an address without its first slash. */
export function parseAddress(hash: string): Address {
  const [path = '', ...query] = hash
    .replace(/^#trace=/, '#/traces/')
    .replace(/^#/, '')
    .split('?');
  return { segments: path.split('/').filter(Boolean).map(decode), query: new URLSearchParams(query.join('?')) };
}

/** An address that was typed by hand may have a bare percent sign. */
function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
