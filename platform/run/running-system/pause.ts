import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { writeFileAtomically } from '../os/atomic-write.ts';
import { isProcessAlive } from '../os/process-alive.ts';

// A command asks a platform to stop its services by writing a request file into the data folder, and the platform
// answers with a grant file. Both files hold the command's pid, so the pause ends when the command dies.
const REQUEST = 'pause.request';
const GRANT = 'pause.granted';
const POLL_MS = 200;
const ANSWER_WITHIN_MS = 120_000;

/** Services that can be stopped and started again at the same addresses. */
export interface Pausable {
  pause(): Promise<void>;
  resume(): Promise<void>;
}

/** Pauses the services of a platform whenever a command asks for it. After `stop`, paused services are not resumed. */
export function grantPauses(
  folder: string,
  services: Pausable,
  say: (line: string) => void,
): { stop(): Promise<void> } {
  const stopping = new AbortController();
  const { signal } = stopping;
  const grant = path.join(folder, GRANT);
  const wait = () => sleep(POLL_MS, undefined, { signal }).catch(() => undefined);
  const pauseFor = async (pid: number) => {
    say('Stopping the services for `tradewind recover`');
    await services.pause().catch((error: unknown) => say(`The services did not stop cleanly: ${errorMessage(error)}`));
    writeFileAtomically(grant, String(pid), 0o644);
    while (!signal.aborted && readPid(folder, REQUEST) === pid) await wait();
    if (signal.aborted) return;
    removeIfAbandoned(folder);
    await services.resume();
    say('The services run again');
  };
  const run = async () => {
    // A request file at startup is left over from an earlier run, and its pid may belong to another process by now.
    rmSync(path.join(folder, REQUEST), { force: true });
    for (rmSync(grant, { force: true }); !signal.aborted; await wait()) {
      const pid = readPid(folder, REQUEST);
      if (pid === undefined) continue;
      await pauseFor(pid).catch((error: unknown) => say(`The services do not start again: ${errorMessage(error)}`));
      rmSync(grant, { force: true });
    }
  };
  const running = run();
  return {
    stop() {
      stopping.abort();
      return running;
    },
  };
}

/** Returns `pause` and `resume` for the platform on a data folder. Each waits until the platform has done it. */
export function requestPauses(folder: string, platformPid: number, signal: AbortSignal): Pausable {
  const request = path.join(folder, REQUEST);
  const isGranted = () => readPid(folder, GRANT) === process.pid;
  const waitUntil = async (done: () => boolean, what: string) => {
    for (const end = Date.now() + ANSWER_WITHIN_MS; !done(); await sleep(POLL_MS / 4)) {
      signal.throwIfAborted();
      if (Date.now() > end || !isProcessAlive(platformPid))
        throw new Error(`the platform on ${folder} did not ${what} its services; stop it, and run this command again`);
    }
  };
  return {
    pause() {
      writeFileAtomically(request, String(process.pid), 0o644);
      return waitUntil(isGranted, 'stop');
    },
    async resume() {
      rmSync(request, { force: true });
      await waitUntil(() => signal.aborted || !isGranted(), 'start');
    },
  };
}

/** Removes the request of a command that has died, since another process may get its pid. */
function removeIfAbandoned(folder: string): void {
  const request = path.join(folder, REQUEST);
  if (existsSync(request) && readPid(folder, REQUEST) === undefined) rmSync(request, { force: true });
}

/** Reads the pid in a file; undefined if there is no such file, or no such process. */
function readPid(folder: string, file: string): number | undefined {
  try {
    const pid = Number(readFileSync(path.join(folder, file), 'utf8'));
    return pid > 0 && isProcessAlive(pid) ? pid : undefined;
  } catch {
    return undefined;
  }
}
