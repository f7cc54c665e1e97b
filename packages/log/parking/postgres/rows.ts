import type { ParkedRecord } from '../port.ts';

/** A record as the statements return it. */
export interface ParkedRecordRow extends Omit<ParkedRecord, 'dropped' | 'redrivenBy'> {
  redrivenBy?: ParkedRecord['redrivenBy'] | null;
  droppedAt: number | null;
  droppedBy: string | null;
  droppedBecause: string | null;
}

export function toParkedRecord(row: ParkedRecordRow): ParkedRecord {
  const { droppedAt, droppedBy, droppedBecause, redrivenBy, ...record } = row;
  if (droppedAt === null) return redrivenBy ? { ...record, redrivenBy } : record;
  return { ...record, dropped: { at: droppedAt, by: droppedBy ?? '', reason: droppedBecause ?? '' } };
}
