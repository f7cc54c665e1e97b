import { watchFolders } from './watch-folders.ts';
import { runProgram } from './program.ts';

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

const program = runProgram(file, args, (line) => process.stderr.write(`restart: ${line}\n`));
watchFolders(folders, (paths) => program.noteChange(paths));
for (const signal of ['SIGTERM', 'SIGINT'] as const)
  process.on(signal, () => void program.end(signal).then((code) => process.exit(code)));
