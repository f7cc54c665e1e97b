import path from 'node:path';

/** Variables by which the Node.js processes of tests share compiled code. A start then takes about half the time. */
export const compileCache = { NODE_COMPILE_CACHE: path.join(import.meta.dirname, '../../.cache/compiled') };
