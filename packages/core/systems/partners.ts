import type { System } from './system.ts';

/** The external services of a system that runs alone: those that stand-ins replace, and those that nothing does. */
export interface Partners {
  stoodInFor?: readonly string[] | undefined;
  missing?: readonly string[] | undefined;
}

/** Lists the partners of a system on servers that no other release shares. */
export function partnersOf({ stoodInFor = [], external = [] }: System): Partners {
  const missing = external.map(({ service }) => service);
  return { ...(stoodInFor.length > 0 && { stoodInFor }), ...(missing.length > 0 && { missing }) };
}

export function describePartners({ stoodInFor, missing }: Partners): string[] {
  return [
    ...(stoodInFor?.length ? [`Stand-ins take the place of these services: ${stoodInFor.join(', ')}.`] : []),
    ...(missing?.length
      ? [
          `These external services are missing, so nothing answers for them: ${missing.join(', ')}. In development, STAND_INS=on gives \`start\` stand-ins.`,
        ]
      : []),
  ];
}
