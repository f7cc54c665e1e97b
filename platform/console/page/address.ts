// The paths of these pages have a character that the path of a user's page cannot have.
export const AGGREGATES_PATH = 'time.travel';
export const SEARCH_PATH = '_search';

/** The current page, parsed from the URL's fragment, so that a proxy has only one page to serve. */
export interface Address {
  segments: string[];
  query: URLSearchParams;
}

export function href(segments: string[], query: Record<string, string | undefined> = {}): string {
  return `#/${segments.map(encodeURIComponent).join('/')}${toQuery(query)}`;
}

/** Builds a query string, including its question mark. Empty values are left out. */
export function toQuery(values: Record<string, string | undefined>): string {
  const given = Object.entries(values).flatMap(([name, value]): [string, string][] => (value ? [[name, value]] : []));
  return given.length > 0 ? `?${new URLSearchParams(given).toString()}` : '';
}

/**
 * Parses the URL's fragment. It also accepts `#trace=ID`, which dashboards link to, and a path without its first slash.
 */
export function parseAddress(hash: string): Address {
  const [path = '', ...query] = hash
    .replace(/^#trace=/, '#/traces/')
    .replace(/^#/, '')
    .split('?');
  return { segments: path.split('/').filter(Boolean).map(decode), query: new URLSearchParams(query.join('?')) };
}

/** Decodes a path segment, and tolerates the bare percent sign that a typed address may have. */
function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
