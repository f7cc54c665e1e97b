import { spawn, type ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { backoffMs } from '@tradewind/chassis/backoff.ts';
import { findBundled, type Runnable } from './bundled.ts';
import { openReadFiles } from './read-files.ts';

/** A program that has not stopped this long after the signal is killed. */
const STOP_WITHIN_MS = 10_000;
/** The delay before a crashed program starts again. It doubles with each crash since the last saved file. */
const RETRY_MS = { first: 5_000, longest: 60_000 };
/** The exit codes after which only a change helps: the program is done, or its code or settings are wrong. */
const FINAL_CODES: unknown[] = [0, 2];

/** A Node.js program in a child process, which can be restarted while this process keeps running. */
export interface Program {
  /** Restarts the program, by SIGTERM, if it has read one of these files. If it is down, any change starts it. */
  noteChange(paths: string[]): void;
  /**
   * Stops the program.
   * @returns its exit code; 0 if it was already down.
   */
  end(signal: NodeJS.Signals): Promise<number>;
}

type State = { is: 'up' | 'ending' | 'restarting'; child: ChildProcess } | { is: 'down' };

/**
 * Starts a program with this process's Node.js options. After a crash it starts again, since the kubelet sees none.
 * The first start is from its bundle in the folder `bundles`, if there is one, and each later start from the source.
 * @param say prints a message for the user
 */
export function runProgram(
  file: string,
  programArgs: string[],
  say: (line: string) => void,
  bundles?: string,
): Program {
  const read = openReadFiles();
  let state: State = { is: 'down' };
  /** Whether a file that the program had not read has changed. It may be the file for whose lack the program ends. */
  let hasSkippedChange = false;
  let crashes = 0;
  let retry: NodeJS.Timeout | undefined;

  function start({ entry, sources }: Runnable = { entry: file, sources: [] }): void {
    clearTimeout(retry);
    read.reset(sources);
    hasSkippedChange = false;
    const args = [...process.execArgv, ...read.nodeArgs, entry, ...programArgs];
    const child = spawn(process.execPath, args, { stdio: 'inherit', env: { ...process.env, ...read.env } });
    state = { is: 'up', child };
    child.once('exit', (code, signal) => {
      const was = state.is;
      state = { is: 'down' };
      if (was === 'restarting' || (was === 'up' && hasSkippedChange)) start();
      else if (was === 'up') noteEnd(code ?? signal);
    });
  }

  function noteEnd(cause: number | string | null): void {
    const line = `${file} ended with ${cause}; it begins again when a file changes`;
    if (FINAL_CODES.includes(cause)) return say(line);
    const delayMs = backoffMs(crashes, RETRY_MS.first, RETRY_MS.longest);
    crashes += 1;
    retry = setTimeout(start, delayMs);
    say(`${line}, or in ${delayMs / 1_000} s`);
  }

  start(findBundled(file, bundles));
  return {
    noteChange(paths) {
      crashes = 0;
      if (state.is === 'down') return start();
      if (state.is !== 'up') return;
      const changed = read.findAmong(paths);
      hasSkippedChange = changed === undefined;
      if (changed === undefined) return;
      say(`${file} begins again, since ${changed} has changed`);
      void stop(state.child, 'SIGTERM');
      state = { is: 'restarting', child: state.child };
    },
    async end(signal) {
      clearTimeout(retry);
      if (state.is === 'down') return 0;
      const { child } = state;
      state = { is: 'ending', child };
      return stop(child, signal);
    },
  };
}

/**
 * Stops a child process.
 * @returns its exit code, in a shell's convention if a signal ended it
 */
function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<number> {
  const late = setTimeout(() => child.kill('SIGKILL'), STOP_WITHIN_MS);
  child.kill(signal);
  return new Promise((resolve) => {
    child.once('exit', (code, by) => {
      clearTimeout(late);
      resolve(code ?? 128 + constants.signals[by ?? 'SIGKILL']);
    });
  });
}
