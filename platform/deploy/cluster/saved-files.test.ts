import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { sampleSystem } from '../../../test/systems/sample-system.ts';
import type { Hook } from '../../../test/skaffold/pipeline.ts';
import { useProjectFolder } from '../conformance/sample-project.ts';
import { syncOf } from '../files/skaffold-hooks.ts';
import { readSavedFiles } from './saved-files.ts';

const folder = useProjectFolder();
const read = () => readSavedFiles({ root: folder.at('.'), into: '/app' });

/** Runs the hook that lists a sync's files. Its parent stands for skaffold: this process, unless `parent` is a command. */
function listSynced(modified: string, deleted: string, parent: string[] = []): void {
  const { before } = syncOf(folder.projectOf(sampleSystem('rooms')), 'hotel').hooks as { before: Hook[] };
  const [program = '', ...args] = [...parent, ...before[0]!.host.command];
  const env = { ...process.env, SKAFFOLD_FILES_ADDED_OR_MODIFIED: modified, SKAFFOLD_FILES_DELETED: deleted };
  execFileSync(program, args, { cwd: folder.at('.'), env });
}

test('new pods get the present content of each file that skaffold has synced', () => {
  for (const file of ['rooms.ts', 'mails/100%s $off.txt', 'unsaved.ts']) folder.write(file, 'first');
  listSynced(`rooms.ts;${folder.at('mails/100%s $off.txt')}`, '');
  listSynced('', 'gone.ts');
  folder.write('rooms.ts', 'second');
  expect(read()).toEqual({ '/app/rooms.ts': 'second', '/app/mails/100%s $off.txt': 'first', '/app/gone.ts': null });
});

test('the files of a skaffold that has ended are forgotten', () => {
  listSynced('', 'earlier.ts', ['sh', '-c', '"$@"; exit', 'sh']);
  listSynced('', 'now.ts');
  expect(read()).toEqual({ '/app/now.ts': null });
});
