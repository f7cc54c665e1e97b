import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const listed = JSON.parse(readFileSync(new URL('../public-modules.json', import.meta.url), 'utf8'));

/** The entries of Jest's `moduleNameMapper` that lead the public names of `tradewind` to their sources. */
export const publicNames = Object.fromEntries(
  Object.entries(listed)
    .filter(([name]) => name.startsWith('tradewind'))
    .map(([name, file]) => [`^${name.replaceAll('.', '\\.')}$`, path.join(ROOT, file)]),
);
