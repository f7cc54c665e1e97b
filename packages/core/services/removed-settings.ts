import { configErrors, readConfig } from '@tradewind/chassis/config.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { z } from 'zod';

/** A setting that no longer has an effect. */
export interface RemovedSetting {
  /** The value that asks for what is now the only behaviour. Any other value is refused. */
  harmless: string | boolean;
  /** What to do instead, besides removing the setting. */
  cure: string;
}

const GIVE_LIMITS = 'Give a `timeout` or `attempts` to each step that must give up';

/** The toolkit's removed environment variables, and the removed options of `system(…)`. */
const REMOVED = {
  variables: {
    TRADEWIND_DEFAULTS: { harmless: '0.8', cure: GIVE_LIMITS },
    RECEIPTS: { harmless: 'refer', cure: 'Receipts refer to their events, and stored copies are still read' },
    CALLERS_EXEMPT: { harmless: 'gateway-pods', cure: 'Let those hosts call through the gateway' },
  },
  options: {
    defaults: { harmless: '0.8', cure: GIVE_LIMITS },
    strictTables: { harmless: true, cure: 'Give `strict: false` to each tables(…) whose schema is unsafe' },
  },
} satisfies Record<string, Record<string, RemovedSetting>>;

/** Returns the schemas of removed variables. They go wherever the schemas of other settings go, as in `settings(…)`. */
export function removedVariables<Name extends string>(table: Record<Name, RemovedSetting>) {
  const schemas = Object.entries<RemovedSetting>(table).map(([name, removed]) => [
    name,
    z
      .string()
      .refine((value) => value === String(removed.harmless), describe(removed))
      .optional()
      .meta({ isRemoved: true }),
  ]);
  return Object.fromEntries(schemas) as Record<Name, z.ZodOptional<z.ZodString>>;
}

export const removedConfig = removedVariables(REMOVED.variables);

export function isRemoved(schema: z.core.$ZodType): boolean {
  return z.globalRegistry.get(schema)?.['isRemoved'] === true;
}

/**
 * Checks only the removed variables among these settings, for a process that needs no others, such as a migration.
 * @throws CodedError `config-invalid`
 */
export function checkRemovedVariables(settings: z.ZodRawShape, env: Record<string, string | undefined>): void {
  const removed = Object.entries(settings).filter(([, schema]) => isRemoved(schema));
  readConfig(z.object(Object.fromEntries(removed)), env);
}

/** @throws CodedError `config-invalid` if a removed option asks for a behaviour that is gone */
export function checkRemovedOptions(owner: string, options: Partial<Record<keyof typeof REMOVED.options, unknown>>) {
  for (const [name, value] of Object.entries(options)) {
    const removed = Object.entries(REMOVED.options).find(([each]) => each === name)?.[1];
    if (removed && value !== undefined && value !== removed.harmless)
      refuseAndGoOn(configErrors.error('config-invalid', `the option ${name} of ${owner} ${describe(removed)}`));
  }
}

function describe({ cure }: RemovedSetting): string {
  return `is gone, so remove it. ${cure}`;
}
