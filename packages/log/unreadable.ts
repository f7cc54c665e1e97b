import { logErrors, type LogRecord } from './port.ts';

/** Type of the envelope that stands in for a record that cannot be decoded. */
const UNREADABLE_TYPE = 'tradewind.log.unreadable.v1';

interface UnreadableRecord extends Pick<LogRecord, 'topic' | 'partition' | 'offset' | 'at'> {
  /** The record's key; undefined if that cannot be decoded either, in which case the record gets a unique key. */
  key: string | undefined;
  reason: string;
  /** The original bytes. */
  value: Buffer | null;
}

/**
 * Builds the placeholder that consumers receive for a record that cannot be decoded, so that they can park it in
 * sequence.
 */
export function unreadableRecord({ key, reason, value, ...place }: UnreadableRecord): LogRecord {
  const id = `${place.topic}/${place.partition}@${place.offset}`;
  const subject = key ?? id;
  const envelope: LogRecord['envelope'] = {
    specversion: '1.0',
    id,
    source: '/log',
    type: UNREADABLE_TYPE,
    subject,
    time: new Date(place.at).toISOString(),
    datacontenttype: 'application/json',
    partitionkey: subject,
    correlationid: subject,
    causationid: id,
    data: { reason, base64: value?.toString('base64') ?? null },
  };
  return { ...place, key: subject, envelope };
}

export function isUnreadable({ envelope }: Pick<LogRecord, 'envelope'>): boolean {
  return envelope.type === UNREADABLE_TYPE;
}

/**
 * Throws the error for an unreadable record.
 * @throws CodedError `record-unreadable`
 */
export function refuseUnreadable({ envelope }: LogRecord): never {
  const { reason } = envelope.data as { reason: string };
  throw logErrors.error('record-unreadable', `${envelope.id} is not a message: ${reason}`);
}
