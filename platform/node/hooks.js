// @ts-check
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import module from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { built, root, toBuilt } from './locations.js';

const ROOT = path.resolve(import.meta.dirname, '../..');
/** @param {string[]} names */
const folder = (...names) => pathToFileURL(path.join(ROOT, ...names, path.sep)).href;
// If two workspaces have the same folder name, as the gateways do, that of the later group wins.
const workspaces = new Map(
  ['services', 'packages', 'platform']
    .filter((group) => existsSync(path.join(ROOT, group)))
    .flatMap((group) => readdirSync(path.join(ROOT, group)).map((name) => [`@tradewind/${name}`, folder(group, name)])),
);
/** @type {Record<string, string | undefined>} */
const publicModules = JSON.parse(readFileSync(path.join(ROOT, 'platform/library/public-modules.json'), 'utf8'));
const installed = root.includes('/node_modules/');
/** A package that was installed from git with `--ignore-scripts` has no JavaScript, and runs from its sources. */
const isBuilt = installed && existsSync(path.join(ROOT, 'dist'));

/**
 * Returns the URL of a public module's source.
 * @param {string} name
 */
function findPublic(name) {
  const file = publicModules[name];
  if (file) return `${root}${file}`;
  const message = `${name} is not a public module: import from 'tradewind', or from a path in ${ROOT}/platform/library/README.md`;
  throw Object.assign(new Error(message), { code: 'ERR_PACKAGE_PATH_NOT_EXPORTED' });
}

/**
 * Resolves `tradewind` to this copy, whichever file imports it: a second copy would have its own classes, and
 * `instanceof Refusal` would fail. Beneath node_modules it also replaces the links to the workspaces, but only for our
 * own files, since a user may have installed the packages of `make packages` under the same names.
 * @param {string} specifier
 * @param {string | undefined} importer
 */
function redirect(specifier, importer) {
  if (/^tradewind($|\/(?!package\.json$))/.test(specifier)) return findPublic(specifier);
  if (!installed || !importer?.startsWith(root)) return specifier;
  const [, name = '', file = ''] = /^(@tradewind\/[^/]+)\/(.+)$/.exec(specifier) ?? [];
  const place = workspaces.get(name);
  return place ? new URL(file, place).href : specifier;
}

/**
 * Strips types, which Node.js does not do beneath node_modules.
 * @type {import('node:module').LoadHookSync}
 */
function load(url, context, nextLoad) {
  if (!url.startsWith(root) || !url.endsWith('.ts')) return nextLoad(url, context);
  return {
    format: 'module',
    source: module.stripTypeScriptTypes(readFileSync(fileURLToPath(url), 'utf8')),
    shortCircuit: true,
  };
}

if (!module.registerHooks)
  throw new Error(`To import tradewind, Node.js 26 or newer is needed, and this is ${process.version}`);
module.registerHooks({
  resolve(specifier, context, nextResolve) {
    // Node.js asks the file system at each of some thousand imports between our modules. The build has checked them all.
    if (isBuilt && specifier.startsWith('.') && specifier.endsWith('.js') && context.parentURL?.startsWith(built))
      return { url: new URL(specifier, context.parentURL).href, format: 'module', shortCircuit: true };
    const wanted = redirect(specifier, context.parentURL);
    return nextResolve(isBuilt ? toBuilt(wanted) : wanted, context);
  },
  ...(installed && !isBuilt && { load }),
});
