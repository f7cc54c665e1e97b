/** What shows whether a service's database and its topic have one history. */
export interface HistoryFacts {
  service: string;
  /** Whether the database has been replaced, and its service has not found it to agree with this log since. */
  isUnproven: boolean;
  /** Whether the database has agreed with this log about some record, and no replacement of it awaits a recovery. */
  isWitness: boolean;
  /** Whether an earlier recovery has accepted the database, and has begun to fill its topic. */
  isBeingRefilled: boolean;
  /** Names an event that the database lacks, although the log had it when the database was backed up. */
  missedBeforeBackup?: string | undefined;
  /** Set if the topic lacks events that the database has published. `unstored` names one that only the topic has. A blank topic has never had a record. */
  lackingTopic?: { isBlank: boolean; unstored?: string };
}

/**
 * Finds a database that a recovery must not believe. A restore loses only the end of a database, and an accident only
 * records of the log, so one of the two has all that the other has.
 * @param trusted the services for whose databases a person vouches
 */
export function findOtherHistory(
  all: HistoryFacts[],
  trusted: readonly string[] = [],
): { service: string; why: string } | undefined {
  const proven = all.filter(({ isUnproven }) => !isUnproven);
  const isWhole = proven.some(({ isWitness }) => isWitness) ? 'whole' : 'unknown';
  const log = proven.some(({ lackingTopic }) => lackingTopic) ? 'damaged' : isWhole;
  return all
    .filter(({ service }) => !trusted.includes(service))
    .flatMap((facts) => {
      const why = explain(facts, log);
      return why ? { service: facts.service, why } : [];
    })[0];
}

/** @param log what the databases that were not replaced say of the log */
function explain(
  { isUnproven, isBeingRefilled, missedBeforeBackup, lackingTopic }: HistoryFacts,
  log: 'whole' | 'damaged' | 'unknown',
): string | undefined {
  if (missedBeforeBackup) return `${missedBeforeBackup}, which is older than its backup`;
  if (!lackingTopic) return undefined;
  if (lackingTopic.unstored) return `the log lacks events that it has published, and ${lackingTopic.unstored}`;
  // A copy that has gone on by itself looks just like the loss of the log's end.
  const isLossLikely = isBeingRefilled || log === 'damaged' || (log === 'unknown' && lackingTopic.isBlank);
  return isUnproven && !isLossLikely
    ? 'it has published events that the log lacks, and no other service has lost any'
    : undefined;
}
