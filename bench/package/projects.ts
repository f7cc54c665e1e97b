import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { exportRelease } from '../../compat/checkout.ts';
import type { Release } from '../../compat/releases.ts';
import { packRelease } from '../../scripts/package/pack-release.ts';

/** The folders of the projects that are compared. Those of Tradewind all have the system that the release's `new` writes. */
export type Projects = Record<'ours' | 'lean' | 'released' | 'dbos', string>;

const ROOT = path.resolve(import.meta.dirname, '../..');
const TEMPLATE = 'platform/deploy/new-project/template';
const RELEASED_TEMPLATE = 'platform/starter/template';
const { dependencies: peers } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  dependencies: Record<string, string>;
};
const npm = (cwd: string, ...args: string[]) =>
  execFileSync('npm', [...args, '--silent'], { cwd, encoding: 'utf8' }).trim();

/** The arguments of Node.js that check a project's types, with the repository's TypeScript and types of Node.js. */
export const TSC = [
  path.join(ROOT, 'node_modules/@typescript/native/bin/tsc'),
  '--typeRoots',
  path.join(ROOT, 'node_modules/@types'),
];

export async function installProjects(top: string, release: Release): Promise<Projects> {
  const source = path.join(top, 'source');
  mkdirSync(source);
  await exportRelease(release, source);
  const install = (name: string, dependency: string, spec: string) => {
    const folder = path.join(top, name);
    cpSync(path.join(source, RELEASED_TEMPLATE), folder, { recursive: true });
    const manifest = { type: 'module', dependencies: { [dependency]: spec }, scarfSettings: { enabled: false } };
    writeFileSync(path.join(folder, 'package.json'), JSON.stringify(manifest));
    cpSync(
      path.join(...(name === 'released' ? [source, RELEASED_TEMPLATE] : [ROOT, TEMPLATE]), 'tsconfig.json.template'),
      path.join(folder, 'tsconfig.json'),
    );
    npm(folder, 'install', '--prefer-offline', '--ignore-scripts', '--no-audit');
    // The hotel is in a hidden folder, so that `tsc` leaves it out.
    cpSync(path.join(source, 'examples/hotel'), path.join(folder, '.hotel'), { recursive: true });
    return folder;
  };
  const { full, runtime } = packRelease(top);
  return {
    ours: install('ours', 'tradewind', `file:${full}`),
    lean: install('lean', 'tradewind', `file:${runtime}`),
    released: install('released', 'tradewind', `file:${path.join(source, npm(source, 'pack'))}`),
    dbos: install('dbos', '@dbos-inc/dbos-sdk', String(peers['@dbos-inc/dbos-sdk'])),
  };
}
