import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { installRelease, isInHistory } from '../checkout.ts';
import { releases } from '../releases.ts';
import { withRelease } from './new-release.ts';
import { hasHelm } from './read/alerts.ts';
import { readSurface } from './read/surface.ts';
import { writeRecorded } from './recorded.ts';
import { runMain } from './run-main.ts';
import { withTree } from './tree/tree.ts';

/**
 * The script of `make compat-add`, which records a release. Nothing is written before its whole surface has been read.
 */
await runMain(async (say) => {
  const { VERSION: version = '', COMMIT: commit = '' } = process.env;
  const listed = withRelease(releases, { version, commit });
  const release = listed.find((each) => each.version === version) ?? { version, commit };
  if (!isInHistory(release)) throw new Error(`This copy has no commit ${commit}.`);
  if (!hasHelm()) throw new Error('Recording the alerts of a release needs helm.');

  say(`Installing ${commit}…`);
  const folder = await installRelease(release, 'complete');
  const { surface, failures } = await withTree(folder, (tree) => readSurface(tree, (kind) => say(`  read ${kind}`)));
  if (failures.length > 0) throw new Error(failures.join('\n'));

  writeRecorded(version, surface);
  const lines = listed.map((each) => `  { "version": "${each.version}", "commit": "${each.commit}" }`);
  writeFileSync(path.join(import.meta.dirname, '../releases.json'), `[\n${lines.join(',\n')}\n]\n`);
  say(`Release ${version} is listed in compat/releases.json and recorded in compat/recorded/${version}.`);
  return 0;
});
