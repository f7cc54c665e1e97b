import type { Erasure } from '@tradewind/core/privacy/keys/port.ts';
import { textsIn } from '@tradewind/core/privacy/mentions.ts';
import type { Obstacle } from '@tradewind/core/privacy/obstacles.ts';
import type { FoundEvent } from '@tradewind/core/privacy/search.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { formatCount } from '../../number-format.ts';
import { formatTable } from '../../table.ts';
import { formatTables, type TablesReport } from './own-tables.ts';
import { formatPort, type PortReport } from './ports.ts';
import type { Holding } from './search.ts';
import { formatView, type ViewReport } from './views.ts';

/**
 * The shortest personal value that is searched for inside other texts. A shorter one may occur there by chance, so it
 * counts as copied only if a field equals it.
 */
const MIN_PART_LENGTH = 5;

/** An event with personal data that no key protects. */
interface Remnant {
  /** The id of the event. */
  id: string;
  service: string;
  topic: string;
  stream: string;
  version: number | undefined;
  type: string;
  /** The fields that are marked as personal, but were stored unencrypted. */
  fields: string[];
  /** Whether a field that is not marked as personal contains a copy of a personal value. */
  copied: boolean;
}

export interface ErasureReport {
  subject: string;
  dryRun: boolean;
  /** The harm that nobody has accepted. With any, nothing was erased. */
  obstacles: Obstacle[];
  /** Absent in a dry run before the first erasure, and where nothing is sealed. */
  erasure?: Erasure;
  /** The number of events whose sealed values could be read before this run. */
  sealedEvents: number;
  notErased: Remnant[];
  /** The views that keep a copy, or could not be searched; absent if there is none. */
  views?: ViewReport[];
  /** What was found in the services' own tables; absent if none has any. */
  tables?: TablesReport[];
  /** Absent if no port may have data of people. */
  ports?: PortReport[];
  outOfReach: string[];
}

const OUT_OF_REACH = [
  'backups of the keys from before the erasure: take a new one, and delete them',
  'what listeners, workers and exports have copied elsewhere',
  'the id itself, and every field that is not marked as personal',
];

/** Works out which of a person's data becomes unreadable when their key is destroyed, and which stays readable. */
export function assess(subject: string, holdings: Holding[]): Omit<ErasureReport, 'dryRun' | 'obstacles' | 'erasure'> {
  const all = holdings.flatMap(({ service, found }) => found.map((each) => ({ service, ...each })));
  const texts = new Set(all.flatMap(({ personal }) => personal.flatMap(({ value }) => textsIn(value))));
  texts.delete(subject);
  const noted = new Set(holdings.flatMap(({ copies = [] }) => copies));
  const notErased = all.flatMap(({ service, event, personal }) => {
    const fields = personal.flatMap(({ field, kept }) => (kept === 'clear' ? [field] : []));
    const copied = noted.has(event.id) || hasCopy({ event, personal }, [...texts]);
    const { id, subject: stream, streamversion: version, type } = event;
    return fields.length > 0 || copied
      ? [{ id, service, topic: topicOf(service), stream, version, type, fields, copied }]
      : [];
  });
  const sealedEvents = all.filter(({ personal }) => personal.some(({ kept }) => kept === 'sealed')).length;
  return { subject, sealedEvents, notErased, outOfReach: OUT_OF_REACH };
}

/** Whether an event has a copy of a personal value outside of its fields that are marked as personal. */
function hasCopy({ event, personal }: FoundEvent, texts: string[]): boolean {
  const isPersonal = (text: string) =>
    texts.some((each) => (each.length < MIN_PART_LENGTH ? text === each : text.includes(each)));
  const count = (value: unknown) => textsIn(value).filter(isPersonal).length;
  return count(event.data) > count(personal.map(({ value }) => value));
}

export function formatReport(report: ErasureReport): string {
  const { notErased, outOfReach, views = [], tables = [], ports = [] } = report;
  const rows = notErased.map(({ service, topic, stream, version, type, fields, copied }) => [
    service,
    topic,
    `${stream} #${version}`,
    type,
    [
      ...fields.map((field) => `${field} is in clear`),
      ...(copied ? ['an unmarked field has a personal text'] : []),
    ].join(', '),
  ]);
  const remnants = [
    'NOT erased, since no key protects it. It stays in these events, in the snapshots, stored answers and rows that were made of them, and in backups of the data:',
    formatTable(['DATABASE OF', 'TOPIC', 'EVENT', 'TYPE', 'WHY'], rows),
  ];
  return [
    headline(report),
    ...report.obstacles.map(({ harm, detail }) => `  - ${detail} To erase anyway, add --accept-${harm}.`),
    ...(rows.length > 0 ? remnants : []),
    ...views.map(formatView),
    ...tables.flatMap(formatTables),
    ...ports.flatMap(formatPort),
    'No erasure reaches:',
    ...(ports.length > 0 ? ['  - earlier backups of what ports keep'] : []),
    ...(tables.length > 0 ? ['  - your own tables in earlier backups, where they are in clear'] : []),
    ...outOfReach.map((each) => `  - ${each}`),
  ].join('\n');
}

function headline({ subject, dryRun, erasure, sealedEvents, obstacles, ports }: ErasureReport): string {
  if (obstacles.length > 0) return `Nothing was erased. An erasure of ${subject} would do harm:`;
  const sealed = `sealed values of ${formatCount(sealedEvents, 'event')}, and all their copies,`;
  if (erasure) {
    const now = sealedEvents > 0 ? ` The ${sealed} can no longer be read; every process forgets them within 5 s.` : '';
    return `${subject} was erased at ${erasure.at} by ${describePrincipal(erasure.by)}.${now}`;
  }
  if (ports?.some(({ state }) => state === 'erased')) return `${subject} has no key, so only ports have erased data.`;
  return dryRun
    ? `Dry run: nothing changed. An erasure of ${subject} would make the ${sealed} unreadable for ever.`
    : `Nothing was erased: sealing is off, and ${subject} has no key.`;
}
