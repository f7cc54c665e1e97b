import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** A package manager with the version that an image runs. npm is that of the base image. */
export type PackageManager = { name: 'npm' } | OtherManager;
export type OtherManager = { name: 'pnpm' | 'yarn'; version: string };

/** The versions for a project that names none in `packageManager`. */
const [PNPM, YARN, CLASSIC_YARN] = ['12.31.0', '4.19.0', '1.22.22'];

/** Parses `pnpm@1.2.3` of package.json, or the `pnpm/1.2.3` with which a user agent begins. Anything else means npm. */
export function parseManager(text: string): PackageManager {
  const [, name, version = ''] = /^(\w+)[@/](\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(text) ?? [];
  return name === 'pnpm' || name === 'yarn' ? { name, version } : { name: 'npm' };
}

/** Finds the manager whose lock a project has. Among several locks `packageManager` decides, and else npm's counts. */
export function findLockOwner(root: string): PackageManager {
  const read = (file: string) => (existsSync(path.join(root, file)) ? readFileSync(path.join(root, file), 'utf8') : '');
  const locks = { npm: read('package-lock.json'), pnpm: read('pnpm-lock.yaml'), yarn: read('yarn.lock') };
  const named = parseManager(/"packageManager":\s*"([^"]*)"/.exec(read('package.json'))?.[1] ?? '');
  if (locks[named.name]) return named;
  if (locks.npm || !(locks.pnpm || locks.yarn)) return { name: 'npm' };
  if (locks.pnpm) return { name: 'pnpm', version: PNPM };
  return { name: 'yarn', version: locks.yarn.includes('__metadata:') ? YARN : CLASSIC_YARN };
}

/**
 * Returns the files that a manager reads, and the commands that install production's packages at their locked versions. The
 * layout is npm's, since the image moves Tradewind out of node_modules.
 * @param isFrozen whether a lock that differs from package.json is an error.
 */
export function installationBy(
  { name, version }: OtherManager,
  isFrozen: boolean,
): { files: string; commands: string[] } {
  if (name === 'pnpm')
    return {
      files: 'package.json pnpm-lock.yaml pnpm-workspace.yaml* .npmrc*',
      commands: [
        `npx --yes pnpm@${version} install --prod --${isFrozen ? '' : 'no-'}frozen-lockfile --config.node-linker=hoisted --config.strict-dep-builds=false`,
      ],
    };
  if (version.startsWith('1.'))
    return {
      files: 'package.json yarn.lock .npmrc*',
      commands: [
        `npx --yes yarn@${version} install --production --non-interactive${isFrozen ? ' --frozen-lockfile' : ''}`,
      ],
    };
  const yarn = `YARN_IGNORE_PATH=1 YARN_NODE_LINKER=node-modules npx --yes --package @yarnpkg/cli-dist@${version} yarn`;
  return {
    files: 'package.json yarn.lock .yarnrc.yml* .npmrc*',
    commands: [
      // Yarn ignores the registry that npm is set to. One in the project's .yarnrc.yml overrides this one.
      'echo "npmRegistryServer: $(npm config get registry)" >>~/.yarnrc.yml',
      `${yarn} workspaces focus --production`,
    ],
  };
}

/** The commands that make package.json take Tradewind from the tarball that a build has copied. */
export const USE_TARBALL = [
  'npm pkg delete devDependencies.tradewind',
  'npm pkg set dependencies.tradewind=file:/tmp/tradewind.tgz',
];

/** Joins commands for one RUN instruction. */
export function chain(commands: string[]): string {
  return commands.join(' \\\n && ');
}
