import { openProgramClient } from '@tradewind/balancer/undici/program-client.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { programSettings, type Program } from '@tradewind/core/programs/program.ts';
import type { DeclaredService, Remote } from '@tradewind/core/services/service.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { toMilliseconds } from '@tradewind/messages/duration.ts';
import { z } from 'zod';
import { findFreePorts } from '../../os/ports.ts';
import type { Environment } from '../../running-system/local-config.ts';
import { ProgramProcess } from '../process.ts';
import { prepareRun } from '../run.ts';
import { Player } from './play.ts';
import type { ProgramReport } from './rules.ts';
import { writeScript, withNewIds, type Script } from './script.ts';

/** How often the script is played with copies at the same time. */
const ROUNDS = 3;
const SAGAS_AT_ONCE = 4;

interface CheckOptions {
  /** The addresses of a program that runs. No variable stands in for them, since that may name the production program. */
  url: string | undefined;
  env: Environment;
  say(line: string): void;
  /** Gets what a program prints that the check has started. */
  write(output: Buffer): void;
}

interface Reached {
  url: string;
  secret: string;
  /** Kills the program, and starts it again. Only a program that the check has started has this. */
  restart?(): Promise<void>;
  stop?(): Promise<void>;
}

/**
 * Checks that the program of a remote service follows the protocol. The commands have their real effects.
 * @throws Error in one line if the program cannot be started or reached
 */
export async function checkProgram(
  system: LoadedSystem,
  service: DeclaredService & { remote: Remote },
  options: CheckOptions,
): Promise<ProgramReport> {
  const { name, contract, remote } = service;
  const withinMs = toMilliseconds(remote.calls.deadline ?? '30s', 'the deadline');
  const { url, secret, restart, stop } = await reach(system, remote.program, options);
  const runtime = { clock, random, logger: systemLogger({ level: 'silent' }) };
  const http = openProgramClient({ url, health: remote.program.health }, runtime);
  const send = (request: { method: string; path: string; headers: Record<string, string> }) =>
    http.send({ ...request, service: name, deadline: clock.now() + withinMs });
  try {
    await send({ method: 'GET', path: remote.program.health ?? '/', headers: {} }).catch((error: unknown) => {
      if (httpErrors.is(error, 'http-unreachable')) throw error;
    });
    options.say(`Simulating the workload, to learn the commands of ${name}`);
    const script = await writeScript(system, service);
    options.say(`Playing ${script.sagas.flat().length} commands at the program, with repeats and copies`);
    const player = new Player({ contract, secret, send });
    const unjudged = await play(player, script, restart);
    const { rules } = player;
    return {
      program: name,
      holds: rules.every(({ broken }) => broken === 0),
      rules,
      unseen: listUnseen(script, unjudged, !restart),
    };
  } finally {
    await stop?.();
    await http.close();
  }
}

async function play(player: Player, { sagas }: Script, restart: Reached['restart']): Promise<string[]> {
  for (const call of sagas.flat().slice(0, 1)) await player.forge(call);
  for (const [at, calls] of sagas.entries()) {
    // A program that gives no answers would make each further call wait for its deadline.
    if (at >= 3 && player.isBroken('answers')) break;
    await player.playSaga(calls, false);
  }
  // A program that is busy with other keys takes longer from its look at a key to its write, so a race shows sooner.
  const rounds = player.isBroken('answers') ? [] : Array.from({ length: ROUNDS }, () => sagas.map(withNewIds));
  await mapInBatches(rounds.flat(), SAGAS_AT_ONCE, (calls) => player.playSaga(calls, true));
  await player.repeatAll('repeats');
  if (restart && !player.isBroken('repeats')) await restart().then(() => player.repeatAll('remembers'));
  return player.findUnjudged();
}

async function reach(system: LoadedSystem, program: Program, { url, env, ...told }: CheckOptions): Promise<Reached> {
  const { name, start, urlVariable, secretVariable } = program;
  if (url !== undefined) {
    const given = readConfig(z.object(programSettings(program)), { ...env, [urlVariable]: url });
    return { url, secret: given[secretVariable] ?? '' };
  }
  if (start === undefined) throw new Error(`${name} has no option start: run its program, and name it with --url`);
  const [port = 0, unused] = await findFreePorts(2);
  const run = {
    ...prepareRun(system, program, { ...env, TRADEWIND_URL: `http://127.0.0.1:${unused}` }, port),
    ...told,
  };
  let running: ProgramProcess | undefined;
  const stop = async () => running?.stop('SIGKILL');
  const restart = async () => {
    await stop();
    running = new ProgramProcess(run);
    await running.untilListening().catch((error: unknown) => stop().then(() => Promise.reject(error)));
  };
  await restart();
  return { url: run.origin, secret: run.secret, restart, stop };
}

function listUnseen({ unsent }: Script, unjudged: string[], runsElsewhere: boolean): string[] {
  return [
    'It sees answers, and no effects: a program that acts twice and answers alike passes, and so does an undo that does nothing.',
    unjudged.length > 0 &&
      `A new key gets the same answer for ${unjudged.join(', ')}, so the rules on repeats say nothing there.`,
    unsent.length > 0 &&
      `The workload never sends ${unsent.join(', ')}. Such a command gets data from its schema, and such an undo is left out.`,
    'It cannot kill the program between an effect and the record of its key, and a narrow race may pass by luck.',
    runsElsewhere
      ? 'It does not restart a program that --url names.'
      : 'It runs one replica. To see whether replicas share their keys, list them in --url, separated by commas.',
    "It plays no questions, and takes none of the program's own events.",
  ].filter((each) => each !== false);
}
