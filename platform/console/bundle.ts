import { build, stop, type BuildFailure, type OnResolveResult, type Plugin } from 'esbuild';
import { channel } from 'node:diagnostics_channel';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const page = path.join(import.meta.dirname, 'page');
const root = path.join(import.meta.dirname, '../..');
/** Names each file of the page to whoever restarts this process when one changes, even if bundling fails. */
const bundled = channel('tradewind.file-bundled');

/** The page's files by name, ready to be sent. */
export type Bundle = Record<'index.html' | 'console.js' | 'console.css', string>;

/**
 * Bundles the console's page in memory; nothing is written, and the bundler's process ends. It takes about 0.1 s.
 * @param ownPages the absolute path of the file with the user's pages.
 * @throws Error in one line, with file and line, for own pages that cannot be bundled.
 */
export async function bundle(ownPages?: string): Promise<Bundle> {
  if (ownPages !== undefined) bundled.publish(ownPages);
  if (ownPages !== undefined && !existsSync(ownPages))
    throw new Error(`there is no file ${ownPages}, which should have pages for the console`);
  const { outputFiles } = await build({
    entryPoints: { console: path.join(page, 'main.tsx') },
    bundle: true,
    write: false,
    outdir: '/',
    minify: true,
    format: 'esm',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    legalComments: 'none',
    logLevel: 'silent',
    plugins: [resolveOwnPages(ownPages)],
    tsconfigRaw: {},
  })
    .catch(toOneLine)
    .finally(stop);
  const text = (ending: string) => outputFiles.find((file) => file.path.endsWith(ending))?.text ?? '';
  return {
    'index.html': readFileSync(path.join(page, 'index.html'), 'utf8'),
    'console.js': text('.js'),
    'console.css': text('.css'),
  };
}

/** An esbuild plugin that resolves imports of Tradewind and Preact to this copy, since hooks need a single Preact. */
function resolveOwnPages(ownPages: string | undefined): Plugin {
  return {
    name: 'own-pages',
    setup({ onResolve, onLoad, resolve }) {
      // If npm installed Tradewind as a package, there are no links to the workspaces, so they are resolved here.
      onResolve({ filter: /^@tradewind\/.+\.ts$/ }, (asked) => ({
        path: path.join(root, asked.path.replace('@tradewind', 'packages')),
      }));
      onResolve({ filter: /^tradewind\/.+\.ts$/ }, (asked) => resolvePublic(asked.path));
      if (bundled.hasSubscribers) onLoad({ filter: /./, namespace: 'file' }, (file) => void bundled.publish(file.path));
      if (ownPages === undefined) return;
      onResolve({ filter: /^\.\/own-pages\.ts$/ }, ({ resolveDir }) =>
        resolveDir === page ? { path: ownPages } : null,
      );
      onResolve({ filter: /^tradewind\/console$/ }, () => ({ path: path.join(page, 'kit.ts') }));
      onResolve({ filter: /^preact(\/|$)/ }, ({ path: name, kind, resolveDir }) =>
        resolveDir === page ? null : resolve(name, { kind, resolveDir: page }),
      );
    },
  };
}

function resolvePublic(name: string): OnResolveResult {
  const list = readFileSync(path.join(root, 'platform/library/public-modules.json'), 'utf8');
  const file = (JSON.parse(list) as Record<string, string>)[name];
  return file ? { path: path.join(root, file) } : { errors: [{ text: `${name} is not a public module` }] };
}

function toOneLine(error: BuildFailure): never {
  const [{ text, location } = { text: error.message, location: null }] = error.errors ?? [];
  const place = location ? `${location.file}:${location.line}: ` : '';
  throw new Error(`${place}the console cannot be bundled: ${text}`, { cause: error });
}
