/** Splits a URL into what precedes its hosts, the hosts, and what follows them. */
const URL_PARTS = /^([^/]+:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/s;

/** Returns one URL for each host of `postgres://user@first:5432,second:5432/database`, a list as libpq reads it. */
export function splitHosts(url: string): [string, ...string[]] {
  const [, before = '', hosts = '', after = ''] = URL_PARTS.exec(url) ?? [];
  const [first, ...others] = hosts.split(',').map((host) => before + host + after);
  return first !== undefined && others.length > 0 ? [first, ...others] : [url];
}

/** Whether the text is a `postgres://` URL with one host or a list of hosts. */
export function isPostgresUrl(text: string): boolean {
  const urls = splitHosts(text).map((each) => URL.parse(each));
  return urls.every((url) => url && /^postgres(ql)?:$/.test(url.protocol) && (urls.length === 1 || url.hostname));
}

/** Returns the name of the URL's database. */
export function databaseOf(url: string): string {
  return new URL(splitHosts(url)[0]).pathname.slice(1);
}

/** Returns the URL of another database on the same server. */
export function withDatabase(url: string, database: string): string {
  return url.replace(/^([^/]*\/\/[^/?]*)[^?]*/, (_, server: string) => `${server}/${database}`);
}

/** Returns a parameter of the URL's query, which holds for all of its hosts. */
export function parameterOf(url: string, name: string): string | undefined {
  return URL.parse(splitHosts(url)[0])?.searchParams.get(name) ?? undefined;
}

/** Returns the URL with these parameters in its query. Spaces are written as `%20`, since libpq does not read `+`. */
export function withParameters(url: string, parameters: Record<string, string>): string {
  const [base, ...query] = url.split('?');
  const kept = query
    .join('?')
    .split('&')
    .filter((pair) => pair !== '' && !Object.hasOwn(parameters, pair.split('=')[0] ?? ''));
  const added = Object.entries(parameters).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return `${base}?${[...kept, ...added].join('&')}`;
}
