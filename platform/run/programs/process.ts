import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { stopOnParentExit } from '../os/stop-on-parent-exit.ts';

/** A command such as `go run` compiles first. */
const LISTENS_WITHIN_MS = 120_000;
const SAYS_WAITING_AFTER_MS = 5_000;
const STOPS_WITHIN_MS = 3_000;

export interface ProgramRun {
  name: string;
  command: string;
  cwd: string;
  port: number;
  env: Record<string, string | undefined>;
  /** Gets what the program prints. */
  write(output: Buffer): void;
  say(line: string): void;
}

/** One run of a program's command. It has a process group of its own, so that whatever the command starts ends with it. */
export class ProgramProcess {
  /** Resolves with a sentence that says how the program has ended. */
  readonly ended: Promise<string>;
  readonly #run: ProgramRun;
  readonly #child: ChildProcess;
  #end: string | undefined;

  constructor(run: ProgramRun) {
    const { name, command, cwd, port, env, write } = (this.#run = run);
    const child = spawn(command, { shell: true, detached: true, cwd, env: { ...env, PORT: String(port) } });
    this.#child = child;
    stopOnParentExit(child, 'group');
    let tail = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (output: Buffer) => (write(output), (tail = (tail + output.toString()).slice(-4_000))));
    child.once('exit', () => this.#signal('SIGKILL'));
    // A descendant that has left the group may hold the pipes for good.
    const exited = once(child, 'exit').then((how) => sleep(200, how));
    this.ended = Promise.race([once(child, 'close'), exited])
      .then(([code, signal]) => `${signal ? `by ${signal}` : `with ${code}`}${lastWordsIn(tail)}`, String)
      .then((how) => (this.#end = `the program ${name} (${command}) has ended ${how}`));
  }

  /** @throws Error in one line if the program ends first, or takes too long */
  async untilListening(): Promise<void> {
    const { name, command, port, say } = this.#run;
    const telling = setTimeout(say, SAYS_WAITING_AFTER_MS, `Waiting for the program ${name} to listen on PORT=${port}`);
    try {
      for (const until = Date.now() + LISTENS_WITHIN_MS; !(await listens(port)); await sleep(50)) {
        if (this.#end) throw new Error(this.#end);
        if (Date.now() > until)
          throw new Error(
            `the program ${name} (${command}) does not listen on 127.0.0.1 at the port in its variable PORT after ${LISTENS_WITHIN_MS / 1_000} s. If that command compiles it, build it first`,
          );
      }
    } finally {
      clearTimeout(telling);
    }
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.#end) return;
    this.#signal(signal);
    const killing = setTimeout(() => this.#signal('SIGKILL'), STOPS_WITHIN_MS);
    await this.ended.finally(() => clearTimeout(killing));
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      if (this.#child.pid) process.kill(-this.#child.pid, signal);
    } catch {
      // The group has no process any more.
    }
  }
}

async function listens(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** Returns the last line that names an error, or else the last line. */
function lastWordsIn(output: string): string {
  const lines = stripVTControlCharacters(output)
    .split(/[\r\n]/)
    .filter((line) => /^\S/.test(line));
  const line = lines.findLast((each) => /error|exception|panic/i.test(each)) ?? lines.at(-1);
  return line ? `: ${line.slice(0, 300)}` : '';
}
