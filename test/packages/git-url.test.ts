import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { copyHotel, expectHotelToSurviveKill, typeErrorsWithHotel } from './hotel.ts';
import { InstallFolder, ROOT } from './install-folder.ts';

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder();
  copyHotel(elsewhere);
  // A repository of the files as they are now: the checkout may be shallow, or have changes.
  const repository = path.join(elsewhere.folder, 'tradewind.git');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) =>
    elsewhere.run('git', ...author, '--git-dir', repository, '--work-tree', ROOT, ...args);
  elsewhere.run('git', 'init', '--quiet', '--bare', repository);
  git('add', '--all');
  git('commit', '--quiet', '--message', 'Tradewind');
  elsewhere.install('--allow-git=root', `git+file://${repository}`);
});
afterAll(() => elsewhere.remove());

test("a mistake in the hotel is the only type error, at the user's line, with the options of a bundler", () => {
  const lines = readFileSync(path.join(elsewhere.folder, 'rooms.ts'), 'utf8').split('\n');
  const at = lines.findIndex((line) => line.includes('rooms.Released(hold)'));
  elsewhere.write(
    'mistake.ts',
    lines.join('\n').replace('rooms.Released(hold)', 'rooms.Released({ roomId: hold.roomId })'),
  );
  expect(
    typeErrorsWithHotel(
      elsewhere,
      '--module',
      'preserve',
      '--moduleResolution',
      'bundler',
      '--skipLibCheck',
      'mistake.ts',
    ),
  ).toEqual([expect.stringMatching(new RegExp(`^mistake\\.ts\\(${at + 1},\\d+\\): .*bookingId`))]);
});

test('the hotel is killed under load, starts again, and its ledger holds', () => expectHotelToSurviveKill(elsewhere));
