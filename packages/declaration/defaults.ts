import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';

/** The sets of defaults, each named by its release. A set never changes after that release. */
const SETS = ['0.7', '0.8'] as const;

/** A set of defaults. `0.7` is how a system behaves that names none. */
export type Defaults = (typeof SETS)[number];

export const defaultsConfig = {
  TRADEWIND_DEFAULTS: z
    .enum(SETS)
    .optional()
    .describe(
      'The [set of defaults](/docs/build/defaults.md). With `0.8`, a step that declares no limit waits out any outage. Default: the option `defaults` of the system, or else `0.7`',
    ),
};

/** Returns the defaults of a service: those of its setting, or else those of its system. */
export function defaultsIn(declared: { defaults?: Defaults | undefined }, settings: object = {}): Defaults {
  return (settings as { TRADEWIND_DEFAULTS?: Defaults }).TRADEWIND_DEFAULTS ?? declared.defaults ?? '0.7';
}

/** Whether steps, workers and reactions that declare no limit wait out an outage, instead of giving up. */
export function isPatient({ defaults }: { defaults?: Defaults | undefined }): boolean {
  return defaults === '0.8';
}

/** Returns the variables by which a process that loads only its own service learns the defaults of its system. */
export function defaultsVariables({ defaults }: { defaults?: Defaults | undefined }): Record<string, string> {
  return defaults === undefined ? {} : { TRADEWIND_DEFAULTS: defaults };
}

/** @throws CodedError `declaration-invalid` */
export function checkDefaults(
  system: string,
  { defaults, tenants, platformRole }: { defaults?: Defaults; tenants?: unknown; platformRole?: string },
): void {
  if (defaults !== undefined && !SETS.includes(defaults))
    refuseDeclaration(
      `the defaults of ${system} are ${JSON.stringify(defaults)}: write '${SETS.join("' or '")}', with the quotes`,
    );
  if (defaults === '0.8' && tenants && platformRole === undefined)
    refuseDeclaration(
      `${system} has tenants and the defaults 0.8, so it needs a platformRole: first give that role to the operators and listeners who reach all tenants`,
    );
}
