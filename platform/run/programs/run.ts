import { randomBytes } from 'node:crypto';
import { createWriteStream, mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { programsOf, type Program } from '@tradewind/core/programs/program.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { restartDelayMs, deathsInARow } from '../os/backoff.ts';
import { findFreePorts } from '../os/ports.ts';
import { isStartedHere, type Environment } from '../running-system/local-config.ts';
import { ProgramProcess, type ProgramRun } from './process.ts';

/** Matches the variables with Tradewind's own secrets, which a program does not inherit. */
const OUR_SECRETS = /^(CALLERS_SECRET|CONSOLE_SECRET|PERSONAL_KEYS_|TRADEWIND_TOKEN)|_PROGRAM_SECRET$|KAFKA_PASSWORD$/;

interface Place {
  system: LoadedSystem;
  /** The gateway's port; 0 picks a free one. */
  port: number;
  /** The data folder. */
  folder: string;
  env?: Environment;
  say(line: string): void;
}

/**
 * Runs the commands of a system's programs, and then starts its services with their addresses and secrets.
 * @throws Error in one line if a program does not start, or what `start` throws
 */
export async function withPrograms<Options extends Place, Running extends { stop(): Promise<void> }>(
  options: Options,
  start: (options: Options) => Promise<Running>,
): Promise<Running> {
  const { system, folder, say } = options;
  const env = { ...options.env };
  const programs = programsOf(system).filter((each) => isStartedHere(each, env));
  if (programs.length === 0) return start(options);
  const [free = 0, ...ports] = await findFreePorts(programs.length + 1);
  const port = options.port || free;
  const logs = path.join(folder, 'logs');
  mkdirSync(logs, { recursive: true, mode: 0o700 });
  say(`Starting the programs ${programs.map(({ name }) => name).join(', ')}; each logs to ${logs}`);
  const supervised = programs.map((program, at) => {
    const run = prepareRun(system, program, { ...env, TRADEWIND_URL: `http://127.0.0.1:${port}` }, ports[at] ?? 0);
    Object.assign(env, { [program.urlVariable]: run.origin, [program.secretVariable]: run.secret });
    return supervise({ ...run, say }, path.join(logs, `${program.name}-program.log`));
  });
  const stopAll = () => Promise.all(supervised.map(({ stop }) => stop()));
  try {
    await Promise.all(supervised.map(({ started }) => started));
    const running = await start({ ...options, env, port });
    const stopServices = running.stop.bind(running);
    return Object.assign(running, { stop: () => stopServices().finally(stopAll) });
  } catch (error) {
    await stopAll();
    throw error;
  }
}

/** Chooses the secret and the environment with which a program's command runs on this machine. */
export function prepareRun({ file }: LoadedSystem, program: Program, env: Environment, port: number) {
  const { name, start: command = '', secretVariable } = program;
  const secret = env[secretVariable] || randomBytes(32).toString('hex');
  const inherited = Object.entries({ ...process.env, ...env }).filter(([variable]) => !OUR_SECRETS.test(variable));
  const own = { ...Object.fromEntries(inherited), HOST: '127.0.0.1', TRADEWIND_SECRET: secret };
  return { name, command, cwd: path.dirname(file), port, env: own, secret, origin: `http://127.0.0.1:${port}` };
}

/** Starts a program, and once it has listened, starts it again whenever it ends. */
function supervise(given: Omit<ProgramRun, 'write'>, logFile: string) {
  const log = createWriteStream(logFile, { mode: 0o600 }).on('error', () => undefined);
  const run = { ...given, write: (output: Buffer) => void log.write(output) };
  const stopping = new AbortController();
  const { signal } = stopping;
  let current = new ProgramProcess(run);
  const keepRunning = async () => {
    for (let deaths = 0; ; current = new ProgramProcess(run)) {
      const [since, end] = [Date.now(), await current.ended];
      signal.throwIfAborted();
      run.say(`Restarting, since ${end}`);
      await sleep(restartDelayMs((deaths = deathsInARow(deaths, Date.now() - since))), undefined, { signal });
    }
  };
  const started = current.untilListening();
  // The loop ends only by the abort.
  started.then(keepRunning).catch(() => undefined);
  return { started, stop: () => (stopping.abort(), current.stop().finally(() => log.end())) };
}
