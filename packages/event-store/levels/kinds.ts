/** Describes one kind of the levels in which Tradewind keeps its own data. Such a level has JSON, and no amounts. */
export interface LevelKind {
  /** The level's name. One that ends with a colon is followed by a key, such as a command's id. */
  name: string;
  /** The type of the data. The code that owns the kind gives it to `TypedLevels`. */
  schema: string;
  /** Where the level names the tenant or tenants that it is about. */
  tenant: 'none' | 'in-key' | 'in-data';
  /**
   * How long the level is needed: for good, as long as its command can come again, as long as its stream exists, or while
   * the processes run that wrote it.
   */
  lives: 'for-good' | 'with-command' | 'with-stream' | 'with-processes';
  /** Set if a service writes the level merely by starting. A move does not count such a level as data. */
  isWrittenAtStart?: true;
  /** Set if the data embeds messages in clear, whose personal values the store must seal. */
  needsSealing?: true;
}

/** All kinds of Tradewind's own levels. A level with any other name belongs to a hand-written part. */
export const LEVEL_KINDS = {
  // The id of a reaction's command names no tenant, but an event that has one.
  receipt: { name: 'receipt:', schema: 'Receipt', tenant: 'in-key', lives: 'with-command', needsSealing: true },
  failure: { name: 'failure:', schema: 'Failure', tenant: 'in-key', lives: 'with-command' },
  lastSent: { name: 'last-sent:', schema: 'LastSent', tenant: 'in-key', lives: 'with-command' },
  archivedLetter: { name: 'archived-letter:', schema: 'ArchivedLetter', tenant: 'in-data', lives: 'for-good' },
  supersededLetter: { name: 'superseded-letter:', schema: 'ArchivedLetter', tenant: 'in-data', lives: 'with-command' },
  uniqueHolding: { name: 'unique:of:', schema: 'Holding', tenant: 'in-key', lives: 'with-stream' },
  uniqueReservation: { name: 'unique:value:', schema: 'Reservation', tenant: 'in-data', lives: 'with-stream' },
  uniqueKey: { name: 'store:unique:key', schema: 'KeyName', tenant: 'none', lives: 'for-good', isWrittenAtStart: true },
  uniqueProgress: {
    name: 'store:unique:',
    schema: 'Progress',
    tenant: 'in-data',
    lives: 'for-good',
    isWrittenAtStart: true,
  },
  leftCopies: { name: 'personal-data:copies:', schema: 'LeftCopies', tenant: 'in-key', lives: 'for-good' },
  slowCalls: { name: 'slow-calls', schema: 'SlowCalls', tenant: 'in-data', lives: 'with-processes' },
  roster: {
    name: 'sagas:roster',
    schema: 'Entries<RosterEntry>',
    tenant: 'none',
    lives: 'with-processes',
    isWrittenAtStart: true,
  },
  sagaTimeouts: { name: 'sagas:timeouts:', schema: 'Timeouts', tenant: 'none', lives: 'for-good' },
  // Nothing writes this level, but a store may have it.
  tenantsDeleted: { name: 'store:deleted:tenants', schema: 'object', tenant: 'none', lives: 'for-good' },
  owner: { name: 'store:owner', schema: 'Owner', tenant: 'none', lives: 'for-good', isWrittenAtStart: true },
  history: { name: 'store:declaration', schema: 'History', tenant: 'none', lives: 'for-good', isWrittenAtStart: true },
  checkpoint: {
    name: 'log:checkpoint',
    schema: 'Checkpoint',
    tenant: 'none',
    lives: 'for-good',
    isWrittenAtStart: true,
  },
  sourcePosition: {
    name: 'source:position:',
    schema: 'SourcePosition',
    tenant: 'none',
    lives: 'for-good',
    isWrittenAtStart: true,
  },
  horizon: { name: 'store:deleted:expiry', schema: 'Horizon', tenant: 'none', lives: 'for-good' },
  retentionProgress: { name: 'retention:progress', schema: 'RetentionProgress', tenant: 'in-data', lives: 'for-good' },
  retentionPeriod: {
    name: 'retention:period',
    schema: 'Duration',
    tenant: 'none',
    lives: 'with-processes',
    isWrittenAtStart: true,
  },
  retentionGrace: {
    name: 'retention:grace',
    schema: 'Grace',
    tenant: 'none',
    lives: 'for-good',
    isWrittenAtStart: true,
  },
  retentionProcess: {
    name: 'retention:process:',
    schema: 'Entries<RunningProcess>',
    tenant: 'none',
    lives: 'with-processes',
    isWrittenAtStart: true,
  },
  retentionLease: {
    name: 'retention:lease',
    schema: 'Lease',
    tenant: 'none',
    lives: 'with-processes',
    isWrittenAtStart: true,
  },
  refill: { name: 'tradewind:refill', schema: 'RefillMark', tenant: 'none', lives: 'for-good' },
  refills: { name: 'recovery:refills', schema: 'Refills', tenant: 'none', lives: 'for-good' },
  recovery: { name: 'recovery:mark', schema: 'Mark', tenant: 'in-data', lives: 'for-good' },
  lostReceipts: { name: 'recovery:receipts', schema: 'LostReceipts', tenant: 'none', lives: 'for-good' },
  replacement: { name: 'recovery:replacement', schema: 'Replacement', tenant: 'none', lives: 'for-good' },
} as const satisfies Record<string, LevelKind>;

const ALL: LevelKind[] = Object.values(LEVEL_KINDS);

/** Returns the kind of a level; undefined if the level belongs to a hand-written part. */
export function kindOfLevel(level: string): LevelKind | undefined {
  return ALL.find(({ name }) => (name.endsWith(':') ? level.startsWith(name) : level === name));
}

/** Returns the SQL condition that selects the rows of `levels` with the chosen kinds. */
export function sqlOfKinds(isChosen: (kind: LevelKind) => boolean | undefined): string {
  const tests = ALL.filter(isChosen).map(({ name }) => `name ${name.endsWith(':') ? '^@' : '='} '${name}'`);
  return `(${tests.join(' or ') || 'false'})`;
}
