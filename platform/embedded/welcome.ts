import path from 'node:path';
import type { Manifest } from '@tradewind/declaration/manifest.ts';

/** A platform that has begun to serve. */
export interface Serving {
  origin: string;
  folder: string;
  manifest: Manifest;
  inOneProcess: boolean;
}

export function formatUp(origin: string): string {
  return `Tradewind is up: ${origin}/console  (API documents at ${origin}/docs, Ctrl-C stops)`;
}

/** What a newcomer needs to call a system: its routes, a token, and where to look when something goes wrong. */
export function formatWelcome({ origin, folder, manifest: { name, services, routes }, inOneProcess }: Serving): string {
  const data = folder === path.resolve('.tradewind') ? '' : ` --data ${quote(folder)}`;
  const width = Math.max(0, ...routes.map((route) => route.path.length));
  const sample = routes.find(({ method, path: each }) => method === 'GET' && !each.includes('{'));
  const posts = routes.some(({ idempotent }) => idempotent);
  return [
    '',
    `${name} (${services.map((each) => each.name).join(', ')}) serves at ${origin}:`,
    ...routes.map((route) => `  ${route.method.padEnd(6)} ${route.path.padEnd(width)}  ${route.service}`),
    ...(routes.length === 0 ? ['  no public route yet'] : []),
    '',
    `  token    TOKEN=$(npx tradewind token --role operator${data})`,
    `  call     curl -H "authorization: Bearer $TOKEN" ${origin}${sample?.path ?? '/PATH'}`,
    ...(posts ? [`  to POST  add -H 'idempotency-key: KEY' --json '{…}', with a new key for each new request`] : []),
    `  metrics  ${inOneProcess ? `${origin}/metrics` : `at the addresses in ${path.join(folder, 'scrape-targets.json')}`}`,
    `  log      ${path.join(folder, inOneProcess ? 'platform.log' : 'logs')}`,
  ].join('\n');
}

function quote(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
