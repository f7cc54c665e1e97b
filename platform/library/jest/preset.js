// The Jest preset for `"jest": { "preset": "tradewind" }`. Jest loads modules itself, so the hooks of platform/node do
// not apply.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { publicNames } from './public-names.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const workspaces = ['packages', 'platform'].flatMap((group) =>
  readdirSync(path.join(ROOT, group)).map((name) => [
    `^@tradewind/${name}/(.+\\.ts)$`,
    path.join(ROOT, group, name, '$1'),
  ]),
);

export default {
  transform: { '\\.[cm]?ts$': path.join(ROOT, 'platform/library/jest/transformer.js') },
  // Within node_modules, only TypeScript files are transformed.
  transformIgnorePatterns: ['/node_modules/.*(?<!\\.ts)$'],
  moduleNameMapper: { ...publicNames, ...Object.fromEntries(workspaces) },
  // The data folder of `tradewind start` holds no modules, and changes all the time.
  modulePathIgnorePatterns: ['<rootDir>/\\.tradewind/'],
  // A test that plays seeds takes longer than Jest's five seconds.
  testTimeout: 120_000,
};
