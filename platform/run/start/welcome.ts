import path from 'node:path';
import type { Manifest, PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { quoteIfNeeded } from '../os/shell-quote.ts';
import { consoleLink } from '../running-system/console-secret.ts';

/** Of more routes than this, only the first are listed, so that the console's link stays in view. */
const MOST_ROUTES = 40;

/** A platform that has begun to serve. */
export interface Serving {
  origin: string;
  folder: string;
  consoleSecret?: string | undefined;
  manifest: Manifest;
  inOneProcess: boolean;
  /** The next ticks of the schedules, by `SERVICE.NAME`. */
  ticks?: Record<string, string[]>;
}

export function formatUp(serving: Serving): string {
  return `Tradewind is up: ${consoleLink(serving)}  (API documents at ${serving.origin}/docs, Ctrl-C stops)`;
}

/**
 * Formats the welcome text after a start: the system's routes, how to get a token, and where to look when something
 * goes wrong.
 */
export function formatWelcome({ origin, folder, manifest, inOneProcess, ticks = {} }: Serving): string {
  const { name, services } = manifest;
  const generated = manifest.routes.filter((route) => isForOperators(route, manifest));
  const routes = manifest.routes.filter((route) => !generated.includes(route));
  const data = folder === path.resolve('.tradewind') ? '' : ` --data ${quoteIfNeeded(folder)}`;
  const asCaller = `${manifest.tenants ? ' --tenant TENANT' : ''}${data}`;
  // A webhook takes only what its provider has signed.
  const hooks = routes.filter(({ webhook }) => webhook).map((route) => route.path);
  const callable = routes.filter((route) => !hooks.includes(route.path));
  const post = callable.find(({ method }) => method === 'POST');
  return [
    '',
    `${name} (${services.map((each) => each.name).join(', ')}) serves at ${origin}:`,
    ...listRoutes(routes, manifest, data),
    ...(generated.length > 0
      ? [`  and ${generated.length} for operators under ${rootsOf(generated)}: see ${origin}/docs`]
      : []),
    ...Object.entries(ticks).map(([schedule, times]) => `  the schedule ${schedule} ticks next at ${times.join(', ')}`),
    '',
    `  call     npx tradewind call GET ${samplePath(callable)}${asCaller}`,
    ...(post
      ? [`           npx tradewind call POST ${withPlaceholders(post.path)} NAME=TEXT NAME:=JSON${asCaller}`]
      : []),
    `  fields   npx tradewind routes${data}`,
    `  token    TOKEN=$(npx tradewind token --role operator${asCaller})`,
    `  metrics  ${inOneProcess ? `${origin}/metrics` : `at the addresses in ${path.join(folder, 'scrape-targets.json')}`}`,
    `  log      ${path.join(folder, inOneProcess ? 'platform.log' : 'logs')}`,
  ].join('\n');
}

function listRoutes(routes: PublicRoute[], { upstreams = [] }: Manifest, dataFlag: string): string[] {
  const listed = routes.length > MOST_ROUTES ? routes.slice(0, MOST_ROUTES / 2) : routes;
  const width = Math.max(0, ...listed.map((route) => route.path.length));
  const unlisted = routes.length - listed.length;
  return [
    ...listed.map((route) => `  ${route.method.padEnd(6)} ${route.path.padEnd(width)}  ${route.service}`),
    ...(unlisted > 0 ? [`  ${unlisted} more: npx tradewind routes${dataFlag}`] : []),
    ...upstreams.map((each) => `  *      ${path.posix.join(each.path, '…').padEnd(width)}  ${each.program.name}`),
    ...(routes.length === 0 ? ['  no public route yet'] : []),
  ];
}

/**
 * Whether a route is an administration route that the runtime adds: for parked records, sagas, aggregates, views, the log or
 * personal data.
 */
function isForOperators({ path: own, service }: PublicRoute, { services }: Manifest): boolean {
  const parking = services.flatMap(({ groups }) => groups.map(({ name }) => `/parked/${name}/`));
  return [
    ...parking,
    ...services.flatMap(({ sources = [] }) => sources.map(({ name }) => `/sources/${name}/`)),
    '/sagas/',
    `/aggregates/${service}.`,
    `/views/${service}.`,
    `/dead-letters/${service}/`,
    `/worker-states/${service}/`,
    `/schedule-states/${service}.`,
    `/log/${service}/`,
    `/personal-data/${service}/`,
  ].some((prefix) => `${own}/`.startsWith(prefix));
}

function rootsOf(routes: PublicRoute[]): string {
  return [...new Set(routes.map((route) => `/${route.path.split('/')[1]}`))].sort().join(', ');
}

/** Picks a `GET` route for the example, if possible one without parameters. */
function samplePath(routes: PublicRoute[]): string {
  const paths = routes.filter(({ method }) => method === 'GET').map((route) => route.path);
  return withPlaceholders(paths.find((each) => !each.includes('{')) ?? paths[0] ?? '/PATH');
}

/** Replaces a path's parameters with placeholders in capitals, for the user to fill in. */
function withPlaceholders(template: string): string {
  return template.replaceAll(/\{\W*(\w+)\W*?\}/g, (_, name: string) => name.toUpperCase());
}
