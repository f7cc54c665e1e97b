import { parseAddresses } from '@tradewind/balancer/discovery/address.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toVariable } from '@tradewind/messages/names.ts';
import type { KnownOptions } from '@tradewind/messages/options.ts';
import { z } from 'zod';

/** How a program is run. Paths and commands count from the folder of the system's file. */
export interface ProgramOptions {
  /** The shell command by which `tradewind start` runs the program. It must listen on the port in `PORT`. */
  start?: string;
  /** The folder with the program's Dockerfile, for a cluster. */
  build?: string;
  /** The program's image, if something else builds it. */
  image?: string;
  /** A path that answers a `GET` with 2xx while the program can work. Without it, a program that answers at all is healthy. */
  health?: string;
}

/** A program in any language that speaks HTTP: that of a remote service, or an upstream. */
export interface Program extends ProgramOptions {
  name: string;
  /** The service that calls the program, or `gateway`. */
  caller: string;
  /** The caller's variable with the program's addresses. */
  urlVariable: string;
  /** The caller's variable with the secret that it shares with this program alone. */
  secretVariable: string;
}

export const PROGRAM_OPTIONS: KnownOptions<ProgramOptions> = {
  start: 'plain',
  build: 'plain',
  image: 'plain',
  health: 'plain',
};

/** @throws CodedError `declaration-invalid` */
export function toProgram(name: string, caller: string, { start, build, image, health }: ProgramOptions): Program {
  const given = Object.entries({ start, build, image, health }).filter(([, value]) => value !== undefined);
  const [wrong] = given.find(([, value]) => typeof value !== 'string' || value.trim() === '') ?? [];
  if (wrong) refuseDeclaration(`the option ${wrong} of the program ${name} must be a text`);
  if (build && image) refuseDeclaration(`the program ${name} has the options build and image: keep one`);
  if (health && !/^\/[!-~]*$/.test(health))
    refuseDeclaration(`the option health of the program ${name} must be a path, such as /health`);
  const [urlVariable, secretVariable] = [toVariable(name, 'PROGRAM_URL'), toVariable(name, 'PROGRAM_SECRET')];
  return { name, caller, urlVariable, secretVariable, ...Object.fromEntries(given) };
}

/** Lists the programs of a system's remote services and upstreams. */
export function programsOf(system: {
  services: readonly { remote?: { program: Program } }[];
  upstreams?: readonly { program: Program }[];
}): Program[] {
  const remotes = system.services.flatMap(({ remote }) => remote ?? []);
  return [...remotes, ...(system.upstreams ?? [])].map(({ program }) => program);
}

/** Returns the schemas of the variables that a program's caller needs. An upstream can do without a secret. */
export function programSettings({ name, caller, urlVariable, secretVariable }: Program) {
  const url = z.string().superRefine((text, context) => {
    try {
      parseAddresses(text);
    } catch (error) {
      context.addIssue((error as RangeError).message);
    }
  });
  const secret = z.string().min(32, 'must have 32 characters or more');
  return {
    [urlVariable]: url.describe(`Where the program ${name} listens`),
    [secretVariable]: (caller === 'gateway' ? secret.optional() : secret).describe(
      `The secret that the program ${name} has in \`TRADEWIND_SECRET\``,
    ),
  };
}
