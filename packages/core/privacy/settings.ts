import type { PersonalField } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { KEYS_VARIABLE } from './keys/port.ts';
import type { PersonalMessages } from './personal-messages.ts';

/** A service with tenants has this variable too, since the key store has their deletions on record. */
export const keyStoreSetting = {
  [KEYS_VARIABLE]: z
    .string()
    .regex(/^(file:\/\/\/|postgres(ql)?:\/\/)/, 'must be a file:/// or a postgres:// URL')
    .optional()
    .describe(
      'The [store of personal keys](/docs/build/personal-data.md#keys): a `postgres://` or `file:///` URL. On one machine it is a folder in the data folder',
    ),
};

/** Returns the environment variables of a service with these personal fields. */
export function personalSettings({ fields }: PersonalMessages): z.ZodRawShape {
  const onOrOff = z.enum(['true', 'false']).default('false');
  const switches = [...Map.groupBy(fields, ({ setting }) => setting)].flatMap(([setting, own]) => {
    const names = [...new Set(own.map(({ name, subject }) => `\`${name}\` of \`${subject}\``))].join(', ');
    const about = `Seals new values of ${names}, so that [a person can be erased](/docs/build/personal-data.md#switching-it-on)`;
    return setting === undefined ? [] : [[setting, onOrOff.describe(about)] as const];
  });
  return {
    ...keyStoreSetting,
    ...Object.fromEntries(switches),
  };
}

/** Whether new values of a field are sealed under these settings. */
export function isSealing({ setting }: PersonalField, settings: Record<string, unknown>): boolean {
  return setting === undefined || settings[setting] === 'true';
}
