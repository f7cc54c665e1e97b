import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { above, goes, none } from '../graphs/lines.ts';
import { pass, watch, type Stage } from '../stage.ts';
import type { Step } from './step.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');
const QUEUE = 'notifications.orders';
const GIVEN_UP_WITHIN_SECONDS = 120;

export const deadLetter: Step = {
  shows: 'a dead letter, and its redrive',
  breaks: 'A wrong constraint in the database of notifications refuses each notification.',
  graphs: [
    {
      panel: ['brokers', 'Dead letters'],
      only: /^notifications\.orders$/,
      promise: 'Messages become dead letters after eight attempts, and the redrive handles them all.',
      isKept: goes(none, above(0), (value) => value === 0),
    },
  ],
  async play(stage) {
    const { cluster, prometheus } = stage;
    const dead = `tasks_messages{namespace="${cluster.namespace}", queue="${QUEUE}", state="dead"} > 0`;
    {
      await using _broken = await refuseNotifications(stage);
      const isDead = await watch(stage, { title: 'it fails', seconds: GIVEN_UP_WITHIN_SECONDS }, async () => ({
        text: 'waiting for the eighth attempt',
        isDone: (await prometheus.findLabels(dead)).length > 0,
      }));
      if (!isDead) throw new Error(`${QUEUE} has no dead letter after ${GIVEN_UP_WITHIN_SECONDS} s`);
    }
    await pass(stage, 'it is fixed', 5);
    await tradewind(stage, 'dead-letters', 'redrive', QUEUE, '--all');
  },
};

export const rebuild: Step = {
  shows: 'a read model is rebuilt',
  breaks: 'The view of all orders is built again from the log, while clients go on reading it.',
  graphs: [
    {
      panel: ['read-models', 'Events'],
      only: /^orders (applied|rebuilt)$/,
      promise: 'The whole log is folded again, beside the new events.',
      isKept: (lines) => goes(none, above(0))(lines.filter(({ name }) => name.endsWith('rebuilt'))),
    },
  ],
  async play(stage) {
    await using _reads = stage.traffic.read({ of: 'order-history' });
    await pass(stage, 'all is well', 15);
    await tradewind(stage, 'projections', 'rebuild', 'order-history.orders');
    await pass(stage, 'rebuilt', 15);
  },
};

async function refuseNotifications({ cluster }: Stage): Promise<AsyncDisposable> {
  const psql = ['psql', '--username', 'postgres', '--dbname', 'notifications', '--command'];
  const alter = (change: string) =>
    kubectl(cluster, ['exec', 'postgres-0', '--', ...psql, `alter table events ${change}`]);
  const drop = 'drop constraint if exists broken_by_the_tour';
  await alter(`${drop}, add constraint broken_by_the_tour check (false) not valid`);
  return { [Symbol.asyncDispose]: async () => void (await alter(drop)) };
}

/** Runs a command as the reader could, and shows it with its output. */
async function tradewind({ progress, signal }: Stage, ...words: string[]): Promise<void> {
  const args = ['--topology', 'kind', ...words];
  progress.say(`$ npx tradewind ${args.join(' ')}`);
  const { stdout } = await promisify(execFile)('npx', ['--no-install', 'tradewind', ...args], { cwd: ROOT, signal });
  progress.say(stdout.trimEnd());
}
