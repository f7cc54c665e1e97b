import { chain, installationBy, USE_TARBALL, type PackageManager } from '../files/package-manager.ts';

/** The parts of a project's Dockerfile that depend on where Tradewind comes from. */
export interface ImageSteps {
  /** Comment lines with the commands to run before `docker build`. */
  prepare: string;
  /** The instructions that install the project's dependencies. */
  install: string;
}

const QUIETLY = '--omit=dev --no-audit --no-fund --loglevel=error';
const FORGET_SOURCE =
  "const lock = require('./package-lock.json'); delete lock.packages['node_modules/tradewind']; fs.writeFileSync('package-lock.json', JSON.stringify(lock))";

/**
 * Chooses how an image installs Tradewind.
 * @param spec the dependency, as written in package.json.
 */
export function imageStepsFor(spec: string, manager: PackageManager): ImageSteps {
  const { copy, install, installTarball } = instructionsOf(manager);
  const steps = (...lines: string[]) => ({ prepare: '', install: lines.join('\n') });
  if (spec.startsWith('file:vendor/')) return steps(copy, 'COPY vendor vendor', install);
  if (/^(git\+https?:|https?:.*\.git(#|$))/.test(spec))
    return steps(
      'RUN apt-get update && apt-get install --yes --no-install-recommends git ca-certificates',
      copy,
      install,
    );
  if (/^(https?:|\d)/.test(spec)) return steps(copy, install);
  return {
    prepare: '#   npm pack ./node_modules/tradewind --ignore-scripts\n',
    install: [
      copy,
      '# A build reaches neither a clone on your machine nor your SSH keys, so it installs the tarball that `npm pack` wrote.',
      'COPY tradewind-*.tgz /tmp/tradewind.tgz',
      installTarball,
    ].join('\n'),
  };
}

function instructionsOf(manager: PackageManager): Record<'copy' | 'install' | 'installTarball', string> {
  if (manager.name === 'npm')
    return {
      copy: 'COPY package.json package-lock.json .npmrc* ./',
      install: `RUN npm ci ${QUIETLY}`,
      installTarball:
        '# npm refuses a lock file with a link to a folder that is missing.\n' +
        `RUN ${chain([`node -e "${FORGET_SOURCE}"`, `npm install ${QUIETLY} tradewind@file:/tmp/tradewind.tgz`])}`,
    };
  const { files, commands } = installationBy(manager, true);
  return {
    copy: `COPY ${files} ./`,
    install: `RUN ${chain(commands)}`,
    installTarball: `RUN ${chain([...USE_TARBALL, ...installationBy(manager, false).commands])}`,
  };
}
