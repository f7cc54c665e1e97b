import { build, stop } from 'esbuild';
import { readFileSync } from 'node:fs';
import path from 'node:path';

const page = path.join(import.meta.dirname, 'page');
const messages = path.join(import.meta.dirname, '../../packages/messages');

/** The page's files by name, ready to be sent. */
export type Bundle = Record<'index.html' | 'console.js' | 'console.css', string>;

/** Bundles the page in memory; nothing is written, and the bundler's process ends. Takes about 0.1 s. */
export async function bundle(): Promise<Bundle> {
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
    alias: { '@tradewind/messages': messages }, // where npm installed Tradewind as a package, no link leads there
    tsconfigRaw: {},
  });
  await stop();
  const text = (ending: string) => outputFiles.find((file) => file.path.endsWith(ending))?.text ?? '';
  return {
    'index.html': readFileSync(path.join(page, 'index.html'), 'utf8'),
    'console.js': text('.js'),
    'console.css': text('.css'),
  };
}
