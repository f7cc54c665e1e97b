/** A setting of PostgreSQL, with the value that a recovery needs. */
export interface Limit {
  name: string;
  value: string;
}

const TEXT = String.raw`((?:[^"\\]|\\.)*)`;
/** The state 57P03 is the refusal of a connection during the start. */
const OF_POSTGRES = new RegExp(
  String.raw`"error_severity":"(?:FATAL|PANIC)","sql_state_code":"(?!57P03)\w+","message":"${TEXT}"`,
);
/** Barman calls it an error too if a WAL file does not exist, which each restore meets. */
const OF_BARMAN = /ERROR: (?!WAL file \S+ for server \S+ does not exist)((?:[^"\\]|\\[^n])*)/;
const OF_OPERATOR = new RegExp(`"level":"error".*?"error":"${TEXT}"`);
const FAILED_BASE = /"msg":"Target backup found".*"backup_id":"(\w+)","error":"[^"]/;

export function findLimit(log: string): Limit | undefined {
  const [, name, value] =
    /(\w+) = \d+ is a lower setting than on the primary server, where its value was (\d+)/.exec(log) ?? [];
  return name && value ? { name, value } : undefined;
}

/** Returns the id of the base backup that the plugin has chosen, if that one had failed. */
export function findFailedBase(log: string): string | undefined {
  return FAILED_BASE.exec(log)?.[1];
}

/** Finds why a restore failed in its pod's log. The complaints of PostgreSQL and of Barman say more than the exit codes that follow. */
export function findCause(log: string): string {
  const failedBase = findFailedBase(log);
  if (failedBase) return `the plugin chose the base backup ${failedBase}, which had failed`;
  const [postgres, barman, operator] = [OF_POSTGRES, OF_BARMAN, OF_OPERATOR].map((pattern) =>
    pattern.exec(log)?.[1]?.replaceAll('\\"', '"'),
  );
  if (postgres?.startsWith('recovery ended before configured recovery target'))
    return `the replay stopped before the chosen time, since ${barman ? `the bucket failed: ${barman}` : 'the archive ends or has a gap there'}`;
  return [postgres, barman, operator].find(Boolean) ?? 'its pod has failed without a message';
}
