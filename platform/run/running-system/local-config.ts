import path from 'node:path';
import { readConfig } from '@tradewind/chassis/config.ts';
import { programsOf, type Program } from '@tradewind/core/programs/program.ts';
import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig } from '@tradewind/gateway/config.ts';
import { readPartitions } from '@tradewind/host/config.ts';
import { z } from 'zod';
import { readWholeNumber } from '../os/read-whole-number.ts';

export type Environment = Record<string, string | undefined>;

/** The number of processes of each service; one by default. Of several gateways one serves, and the others stand by. */
export type Replicas = Record<string, number>;

/** The variables of the one process that `tradewind start` runs, besides those of the gateway and the services. */
export const startConfig = {
  RUN_LIKE: z.enum(['services', 'serve'], 'must be services or serve').default('services'),
  STAND_INS: z.enum(['on', 'off'], 'must be on or off').default('off'),
};

/** Reads how `tradewind start` loads its system. */
export function readLoadOptions(env: Environment): { withStandIns: boolean } {
  return { withStandIns: readConfig(z.object(startConfig), env).STAND_INS === 'on' };
}

/** The configuration of a platform on this machine, read from the environment. */
export interface LocalConfig {
  port: number;
  data: string;
  replicas?: Replicas;
  /** The environment with the settings of the services and the gateway, and the variables of OpenTelemetry. */
  env: Environment;
}

/**
 * Reads PORT, DATA and REPLICAS, and checks the settings of every service and of the gateway before anything starts.
 * @throws Error with a line for each variable that is wrong.
 */
export function readLocalConfig(system: System, env: Environment): LocalConfig {
  const port = readWholeNumber(env, 'PORT', { fallback: 8080, low: 0, high: 65_535 });
  readConfig(z.object({ ...admissionConfig, ...startConfig }), env);
  readPartitions(env);
  const started = programsOf(system).filter((each) => isStartedHere(each, env));
  const chosenLater = started.flatMap((each) => [each.urlVariable, each.secretVariable]).filter((name) => !env[name]);
  for (const settings of [...system.services.map((each) => each.settings), upstreamSettings(system)])
    readConfig(
      z.object(Object.fromEntries(Object.entries(settings).filter(([name]) => !chosenLater.includes(name)))),
      env,
    );
  const count = readWholeNumber(env, 'REPLICAS', { fallback: 1, low: 1, high: 5 });
  const { replicated = system.services.map(({ name }) => name) } = system;
  return {
    port,
    data: path.resolve(env.DATA || '.tradewind'),
    ...(count > 1 && { replicas: { ...Object.fromEntries(replicated.map((name) => [name, count])), gateway: 2 } }),
    env,
  };
}

/** Whether a platform on this machine runs a program's command. An address in the environment takes its place. */
export function isStartedHere({ start, urlVariable }: Program, env: Environment): boolean {
  return start !== undefined && !env[urlVariable];
}

/** Returns the environment variables that are set and whose names pass `wanted`. */
export function pickVariables(env: Environment, wanted: (name: string) => boolean): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value && wanted(name) ? [[name, value]] : [])),
  );
}
