import { globSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { withBed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { MARK, playFiles, RIGHT } from './file-steps.ts';

test('in a folder, a file is stored encrypted, shown only to its owner, and gone after an erasure', () =>
  withBed('files', async (bed) => {
    const FILES_FOLDER = path.join(bed.folder, 'uploads');
    const project = new Project(bed, 'files', { checkout: today, env: { FILES_FOLDER } });
    symlinkSync(path.join(today.root, 'node_modules'), project.path('node_modules'));
    project.copyExample('files');
    const system = await launch(project, 'embedded');
    const listStored = () => globSync(`${FILES_FOLDER}/*/*`).filter((each) => statSync(each).isFile());
    const whileStored = () =>
      expect(listStored().map((each) => readFileSync(each).includes(MARK))).toEqual([false, false]);
    expect(await playFiles(project, () => system.origin(), { blocks: 500, whileStored })).toEqual(RIGHT);
    expect(listStored()).toEqual([]);
    expect(await project.tradewind('ledger', 'check', '--wait', '30s')).toContain('The ledger holds.');
  }));
