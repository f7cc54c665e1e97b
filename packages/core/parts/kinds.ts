/** The kinds of parts that are only data. `services/runtime/create-part.ts` has the code that runs each of them. */
const DECLARED_KINDS = [
  'settings',
  'port',
  'counter',
  // The dispatcher of commands. Stored records of parts have this name.
  'guard',
  'handler',
  'aggregate',
  'state-route',
  'command-route',
  'worker',
  'ask',
  'answer',
  'webhook',
  'source',
  'saga-host',
  'saga',
  'saga-route',
  'reaction',
  'schedule',
  'metrics',
  'view',
  'view-route',
  'totals-route',
  'projection',
  'exports',
  'query-route',
  'route',
  'identify',
] as const;

export type DeclaredKind = (typeof DECLARED_KINDS)[number];

/** The kinds of parts that bring their own `create`. A user's `part(…)` is `custom`. */
export type HandWrittenKind = 'custom' | 'router' | 'saga-starts';

export function isDeclaredKind(kind: unknown): kind is DeclaredKind {
  return DECLARED_KINDS.some((each) => each === kind);
}
