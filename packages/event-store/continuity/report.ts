import type { Logger } from '@tradewind/chassis/logger.ts';
import { Gauge, type Registry } from 'prom-client';
import { isReplacement, type Examination, type ExaminedPorts } from './examine.ts';
import type { Finding } from './finding.ts';

const GAUGES: { name: string; help: string; types: Finding['type'][] }[] = [
  {
    name: 'store_behind_log',
    help: 'Whether the log has events of this service that its database lacks.',
    types: ['store-behind-log', 'sequence-behind'],
  },
  {
    name: 'log_behind_store',
    help: 'Whether the log has lost records that this service has published.',
    types: ['log-behind-store'],
  },
  {
    name: 'store_unchecked',
    help: 'Whether this process cannot read its own topic, and so cannot compare its database with the log.',
    types: ['same-database', 'store-unchecked', 'log-forbidden'],
  },
];

const LINES: Record<Finding['type'], [level: 'info' | 'warn' | 'error', message: string]> = {
  agreement: ['info', 'the database agrees with the log'],
  'store-behind-log': ['error', 'the database is behind its log: run tradewind recover'],
  'sequence-behind': [
    'error',
    'the sequence "positions" is behind the stored events, as after a move by logical replication: run tradewind recover',
  ],
  'log-behind-store': ['error', 'the log has lost what this service has published: run tradewind recover'],
  'same-database': ['warn', 'the log does not answer; the database is the one that was last compared with it'],
  'store-unchecked': ['warn', 'the log does not answer, and the database may have been replaced'],
  'log-forbidden': ['warn', 'a restore would go unnoticed: give this service the right to read its own topic'],
};

export function registerFindingMetrics(metrics: Registry, current: () => Finding | undefined): void {
  for (const { name, help, types } of GAUGES)
    new Gauge({
      name,
      help,
      registers: [metrics],
      collect() {
        this.set(Number(types.some((type) => type === current()?.type)));
      },
    });
}

/** Logs the result of comparing store and log if it differs from the previous one, and warns of a replaced database. */
export function logExamination(
  logger: Logger,
  before: Finding | undefined,
  { finding, change }: Examination,
  { sharesDatabaseWithLog }: Pick<ExaminedPorts, 'sharesDatabaseWithLog'> = {},
): void {
  if (finding.type !== (before?.type ?? 'agreement')) {
    const [level, message] = LINES[finding.type];
    logger[level]('detail' in finding ? { detail: finding.detail } : {}, message);
  }
  if (finding.type === 'agreement' && isReplacement(change))
    logger.warn(
      {},
      sharesDatabaseWithLog
        ? 'the database was replaced, as by a restore or a move; its stores, log and queue agree, and need no repair'
        : 'the database was replaced, and has all that the log has; if it may lack its last commits, run tradewind recover',
    );
}
