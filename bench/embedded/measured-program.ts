import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export const SEMI_SPACE = '--max-semi-space-size=8';

/** The processes of a program that only starts them. They are measured in its place. */
interface Site {
  /** The origin of each process that takes requests. */
  origins: string[];
  pids: number[];
}

/**
 * A measured program's message that it is ready. `servers` are the ids of processes that it uses but did not start,
 * such as those of containers.
 */
interface ProgramReady {
  origin: string;
  token: string;
  servers?: number[];
  site?: Site;
}
/** Messages from a measured program to the benchmark. */
export type ProgramMessage = ({ type: 'ready' } & ProgramReady) | { type: 'checked'; breaches: string[] };
export type ProgramCommand = 'check' | 'stop';

/** A program that is measured, in a process of its own. */
export interface MeasuredProgram {
  /** Process ids of the program and its `servers`, or those of its `site`. */
  pids: number[];
  /** The program's data folder. */
  folder: string;
  process: ChildProcess;
  origin: string;
  token: string;
  site?: Site | undefined;
  /** Checks the program's data. @returns what is inconsistent */
  check(): Promise<string[]>;
  stop(): Promise<void>;
}

export interface StartOptions {
  /** More flags for Node. */
  flags?: string[];
  /** Further environment variables of the measured program. */
  env?: Record<string, string>;
}

/** Starts a program; all get the same flags. @param folder for its data */
export async function startMeasuredProgram(
  program: string,
  folder: string,
  options: StartOptions = {},
): Promise<MeasuredProgram> {
  const { flags = [], env = {} } = options;
  const child = fork(program, [folder], {
    execArgv: [SEMI_SPACE, ...flags],
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const ready = await waitForMessage(child, 'ready');
  return {
    site: ready.site,
    pids: ready.site?.pids ?? [child.pid ?? 0, ...(ready.servers ?? [])],
    folder,
    process: child,
    origin: ready.origin,
    token: ready.token,
    async check() {
      child.send('check' satisfies ProgramCommand);
      return (await waitForMessage(child, 'checked')).breaches;
    },
    async stop() {
      if (!child.connected) return;
      const exited = once(child, 'exit');
      child.send('stop' satisfies ProgramCommand);
      await exited;
    },
  };
}

async function waitForMessage<Type extends ProgramMessage['type']>(
  child: ChildProcess,
  type: Type,
): Promise<Extract<ProgramMessage, { type: Type }>> {
  const exited = once(child, 'exit').then(() => {
    throw new Error('the measured program ended');
  });
  for (;;) {
    const [message] = (await Promise.race([once(child, 'message'), exited])) as [ProgramMessage];
    if (message.type === type) return message as Extract<ProgramMessage, { type: Type }>;
  }
}

/** Runs in the measured program: reports that it is ready, and handles commands until it is told to stop. */
export async function serveMeasuredProgram(
  ready: ProgramReady,
  acts: { check(): Promise<string[]>; stop(): Promise<void> },
): Promise<void> {
  const tell = (message: ProgramMessage) => {
    process.send?.(message);
  };
  const stopped = new Promise<void>((resolve) => {
    process.on('disconnect', resolve);
    process.on('message', (message: ProgramCommand) => {
      if (message === 'stop') resolve();
      if (message === 'check') void acts.check().then((breaches) => tell({ type: 'checked', breaches }));
    });
  });
  tell({ type: 'ready', ...ready });
  await stopped;
  await acts.stop();
  if (process.connected) process.disconnect?.();
}

/** Turns the ledger's result into that of `check`. */
export const listBreaches = (result: { holds: boolean }): string[] => (result.holds ? [] : [JSON.stringify(result)]);
