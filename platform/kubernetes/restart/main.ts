import { watchFolders } from './watch-folders.ts';
import { runProgram } from './program.ts';
import { followSavedFiles, TOO_LARGE } from './saved-files.ts';

/**
 * The entry point of development images, which restarts a program when a file that it has read changes: `node
 * platform/kubernetes/restart/main.ts services/orders/main.ts packages services/orders`. Words after `--` are the program's
 * arguments.
 */
const words = process.argv.slice(2);
const args = words.includes('--') ? words.splice(words.indexOf('--')).slice(1) : [];
const [file, ...folders] = words;
if (file === undefined || folders.length === 0) {
  process.stderr.write('restart: which program of Node.js, and which folders start it again when they change?\n');
  process.exit(2);
}

const say = (line: string) => process.stderr.write(`restart: ${line}\n`);
const source = followSavedFiles(process.env.TRADEWIND_SAVED_FILES ?? '/etc/tradewind-saved/files.json.gz', folders);
if (source === 'incomplete') {
  say(TOO_LARGE);
  process.exit(1);
}
const program = runProgram(file, args, say, source === 'image' ? process.env.TRADEWIND_BUNDLES : undefined);
watchFolders(folders, (paths) => program.noteChange(paths));
for (const signal of ['SIGTERM', 'SIGINT'] as const)
  process.on(signal, () => void program.end(signal).then((code) => process.exit(code)));
