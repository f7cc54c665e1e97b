import { spawn, type ChildProcess } from 'node:child_process';
import { constants } from 'node:os';

/** A program that has not stopped this long after the signal is killed. */
const STOP_WITHIN_MS = 10_000;

/** A Node.js program in a child process, which can be restarted while this process keeps running. */
export interface Program {
  /** Stops the program with SIGTERM and starts it again. If it is down, it is just started. */
  restart(): void;
  /**
   * Stops the program.
   * @returns its exit code; 0 if it was already down.
   */
  end(signal: NodeJS.Signals): Promise<number>;
}

type State = { is: 'up' | 'ending' | 'restarting'; child: ChildProcess } | { is: 'down' };

/**
 * Starts a program with this process's Node.js options. If it ends by itself, it stays down until the next restart.
 * @param say prints a message for the user
 */
export function runProgram(file: string, say: (line: string) => void): Program {
  let state: State = { is: 'down' };

  function start(): void {
    const child = spawn(process.execPath, [...process.execArgv, file], { stdio: 'inherit' });
    state = { is: 'up', child };
    child.once('exit', (code, signal) => {
      const was = state.is;
      state = { is: 'down' };
      if (was === 'restarting') start();
      else if (was === 'up') say(`${file} ended with ${code ?? signal}; it begins again when a file changes`);
    });
  }

  start();
  return {
    restart() {
      if (state.is === 'down') return start();
      if (state.is !== 'up') return;
      say(`${file} begins again`);
      void stop(state.child, 'SIGTERM');
      state = { is: 'restarting', child: state.child };
    },
    async end(signal) {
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
