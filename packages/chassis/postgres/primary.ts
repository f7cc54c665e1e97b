import type { Connection } from './connection.ts';
import { isNotOffered } from './errors.ts';
import { standardTypes } from './standard.ts';

/** A server that is no standby. */
export interface Primary {
  /** When the server was started. It identifies the server process. */
  startedAt: string;
  /** PostgreSQL's timeline, which each promotion raises; 0 if the server does not report it. */
  timeline: number;
  readOnly: boolean;
}

/** A primary, and the URL with one host that leads to it. */
export type LocatedPrimary = Primary & { url: string };

/**
 * Asks the server at a single-host URL whether it is a primary.
 * @returns undefined for a standby
 */
export type AskHost = (url: string) => Promise<Primary | undefined>;

/** Once one host has answered as a primary, the others have this long to answer with a higher timeline. */
const GRACE_MS = 250;

/**
 * Asks a server for its start time and timeline.
 * @returns undefined if the connection leads to a standby
 */
export async function readPrimary(connection: Connection): Promise<Primary | undefined> {
  const { rows } = await connection.query<Omit<Primary, 'timeline'>>({
    types: standardTypes,
    text: `select extract(epoch from pg_postmaster_start_time())::text as "startedAt",
       current_setting('transaction_read_only')::bool as "readOnly"
     where not pg_is_in_recovery()`,
  });
  return rows[0] && { ...rows[0], timeline: await readTimeline(connection) };
}

async function readTimeline(connection: Connection): Promise<number> {
  try {
    const { rows } = await connection.query<{ file: string }>('select pg_walfile_name(pg_current_wal_lsn()) as file');
    return Number.parseInt(rows[0]?.file.slice(0, 8) ?? '0', 16);
  } catch (error) {
    if (!isNotOffered(error)) throw error;
    return 0; // Some managed servers refuse these functions.
  }
}

/**
 * Asks all hosts at once, so that a silent host delays no other. Of several primaries it takes the one that was promoted
 * last, then one that takes writes, then the first in the list.
 * @param minTimeline a primary on a lower timeline is known to have been replaced.
 * @throws Error that says what each host answered. It has a `code` if all hosts failed with that code.
 */
export async function findPrimary(urls: string[], ask: AskHost, minTimeline = 0): Promise<LocatedPrimary> {
  const found: LocatedPrimary[] = [];
  const failures = new Map<string, unknown>();
  await new Promise<void>((resolve) => {
    let grace: NodeJS.Timeout | undefined;
    const answers = urls.map(async (url) => {
      try {
        found.push({ ...requireCurrent(await ask(url), minTimeline), url });
        grace ??= setTimeout(resolve, GRACE_MS);
      } catch (error) {
        failures.set(url, error);
      }
    });
    void Promise.all(answers).then(() => {
      clearTimeout(grace);
      resolve();
    });
  });
  const [best] = found.toSorted(
    (a, b) =>
      b.timeline - a.timeline || Number(a.readOnly) - Number(b.readOnly) || urls.indexOf(a.url) - urls.indexOf(b.url),
  );
  if (best) return best;
  throw noPrimary(urls.map((url) => ({ host: new URL(url).host, error: failures.get(url) })));
}

function requireCurrent(primary: Primary | undefined, minTimeline: number): Primary {
  if (!primary) throw new Error('is a standby');
  if (primary.timeline < minTimeline)
    throw new Error(`is on timeline ${primary.timeline}, and was replaced by a primary on timeline ${minTimeline}`);
  return primary;
}

function noPrimary(failures: { host: string; error: unknown }[]): Error {
  const answers = failures.map(({ host, error }) => ({ host, ...pick(error) }));
  const said = answers.map(({ host, message, code }) => `${host}: ${message || code}`).join('; ');
  const [code, ...otherCodes] = new Set(answers.map((each) => each.code));
  return Object.assign(new Error(`no host is the primary (${said})`), otherCodes.length === 0 && code && { code });
}

function pick(error: unknown): { message: string; code: string | undefined } {
  const { message, code } = error as { message: string; code?: string };
  return { message, code };
}
