import { MAX_BODY_LIMIT } from '@tradewind/chassis/http/body-rules.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { z } from 'zod';
import { checkOwnCode } from '../http/exposure.ts';
import { PROGRAM_OPTIONS, programSettings, toProgram, type Program, type ProgramOptions } from './program.ts';

interface UpstreamOptions extends ProgramOptions {
  /** The roles of which a caller needs one. With an empty list, everybody may call. */
  roles: readonly string[];
  /** Says that the program keeps each caller to their own data. Beyond operators, an upstream needs this or `shared`. */
  checksCaller?: boolean;
  /** Says that each caller may reach all that the program serves. */
  shared?: boolean;
  /** The program gets the requests at this path and beneath it, unless a service has a route for them. Default `/NAME`. */
  path?: string;
  /** Removes `path` from each request, and puts it before the paths of redirects. */
  strip?: boolean;
  /** The largest request body in bytes, up to 16 MiB. Default 1 MiB. */
  bodyLimit?: number;
  /** How long the program may take until its answer begins. Default: the gateway's `DEADLINE_MS`. */
  deadline?: Duration;
  /** Says that the program applies each `Idempotency-Key` once, so that the gateway may repeat a write that has one. */
  idempotent?: boolean;
  /** Gives the program the caller's token, with which it could call every other service as that caller. */
  passToken?: boolean;
  /** Leaves the headers of answers as they are. Otherwise they get `Cache-Control: no-store` and `nosniff` as defaults. */
  verbatim?: boolean;
}

/** An existing HTTP service behind the gateway, as JSON. */
export interface Upstream extends Required<
  Omit<UpstreamOptions, keyof ProgramOptions | 'deadline' | 'passToken' | 'verbatim' | 'checksCaller' | 'shared'>
> {
  roles: string[];
  kind: 'upstream';
  program: Program;
  deadlineMs?: number;
  passToken?: true;
  verbatim?: true;
  /** What is probably a mistake in the upstream's options. */
  warnings: string[];
}

const OPTIONS: KnownOptions<UpstreamOptions> = {
  ...PROGRAM_OPTIONS,
  roles: 'guard',
  checksCaller: 'plain',
  shared: 'plain',
  path: 'plain',
  strip: 'plain',
  bodyLimit: 'plain',
  deadline: 'plain',
  idempotent: 'plain',
  passToken: 'plain',
  verbatim: 'plain',
};

/**
 * Declares an existing HTTP service that stands behind the gateway, for the option `upstreams` of a system.
 * @throws CodedError `declaration-invalid`
 */
export function upstream(name: string, options: UpstreamOptions): Upstream {
  checkName('an upstream', name);
  const subject = `the upstream ${name}`;
  const warnings = reviewOptions(subject, options, OPTIONS);
  const { roles, path = `/${name}`, strip, bodyLimit = 1024 * 1024, deadline, idempotent } = { ...options };
  if (!Array.isArray(roles)) refuseDeclaration(`${subject} needs a list of roles. An empty one lets everybody in`);
  if (!/^(\/|(\/[\w~-][\w.~-]*)+)$/.test(path))
    refuseDeclaration(`the path of ${subject} must be like /claims, without parameters and without a slash at its end`);
  checkBodyLimit(subject, bodyLimit);
  checkOwnCode({ ...options, path }, `${subject} at`, 'all that it serves');
  return {
    kind: 'upstream',
    program: toProgram(name, 'gateway', options),
    path,
    roles,
    bodyLimit,
    strip: strip === true,
    idempotent: idempotent === true,
    ...(deadline !== undefined && { deadlineMs: toMilliseconds(deadline, `the deadline of ${subject}`) }),
    ...(options.passToken === true && { passToken: true }),
    ...(options.verbatim === true && { verbatim: true }),
    warnings,
  };
}

function checkBodyLimit(subject: string, bodyLimit: number): void {
  if (!(Number.isInteger(bodyLimit) && bodyLimit > 0 && bodyLimit <= MAX_BODY_LIMIT))
    refuseDeclaration(`the bodyLimit of ${subject} must be a number of bytes, from 1 to ${MAX_BODY_LIMIT}`);
}

/** Returns the schemas of the gateway's variables for the upstreams of a system or a manifest. */
export function upstreamSettings({ upstreams = [] }: { upstreams?: readonly Upstream[] }): z.ZodRawShape {
  return Object.fromEntries(upstreams.flatMap(({ program }) => Object.entries(programSettings(program))));
}
