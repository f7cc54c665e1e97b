import { isFailing } from '@tradewind/core/workers/failing.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describeWaits } from '@tradewind/core/workers/waits.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { PlatformStatus } from '../../status.ts';
import { partsIn } from '../../system-parts.ts';
import { href } from '../address.ts';
import { call, messageOf } from '../api.ts';
import type { PageProps } from '../extension.d.ts';
import { formatCount, formatDuration, formatTime } from '../format.ts';
import { Action, askReason } from '../parts/action.tsx';
import { Badge, Failure, IdLink, Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';

const STATES = {
  running: { tone: 'good', title: 'running' },
  failing: { tone: 'bad', title: 'failing' },
  hanging: { tone: 'bad', title: 'hangs' },
  probing: { tone: 'bad', title: 'provider down' },
  held: { tone: 'busy', title: 'provider busy' },
  paused: { tone: 'busy', title: 'paused' },
} as const;

type Worker = WorkerReport & { path: string };

/** Lists the workers of all services, or the one of the address, and lets an operator pause or resume each. */
export function WorkersPage({ rest: [chosen] }: PageProps) {
  const { system, status } = usePlatform();
  const paths = partsIn(system.routes).withWorkers.map((service) => `/worker-states/${service}`);
  const { value, refresh } = usePolled(() => Promise.allSettled(paths.map(readWorkers)), 2_000, paths.join());
  const failure = value?.find((each) => each.status === 'rejected');
  const overdue = status?.overdue.filter(({ worker }) => chosen === undefined || worker === chosen) ?? [];
  const stateOf = (report: Worker): keyof typeof STATES => {
    if (report.status !== 'paused' && overdue.some(({ worker }) => worker === report.worker)) return 'hanging';
    return isFailing(report, Date.now()) ? 'failing' : report.status;
  };
  const workers = value
    ?.flatMap((each) => (each.status === 'fulfilled' ? each.value : []))
    .filter(({ worker }) => chosen === undefined || worker === chosen)
    .sort((one, other) => Number(stateOf(one) === 'running') - Number(stateOf(other) === 'running'));
  return (
    <>
      <Panel
        title={chosen ?? 'All workers'}
        aside={
          chosen ? (
            <a href={href(['_workers'])}>All workers</a>
          ) : (
            'A command that cannot run now leaves its queue, and waits here'
          )
        }
      >
        <Failure error={failure && messageOf(failure.reason)} />
        <Table
          label="Workers"
          columns={['worker', 'state', 'action', 'commands wait', 'longest', 'why']}
          rows={workers?.map((report) => {
            const { worker, isAggregate, waiting } = report;
            const { tone, title } = STATES[stateOf(report)];
            return {
              key: worker,
              cells: [
                worker,
                <Badge tone={tone}>{title}</Badge>,
                !isAggregate && <PauseButton report={report} onChange={refresh} />,
                waiting && describeWaits(waiting.for, formatCount),
                waiting && formatDuration(Math.max(0, Date.now() - Date.parse(waiting.since))),
                <Why report={report} />,
              ],
            };
          })}
          empty="There is none."
        />
      </Panel>
      <Hanging overdue={overdue} />
    </>
  );
}

function Hanging({ overdue }: Pick<PlatformStatus, 'overdue'>) {
  if (overdue.length === 0) return null;
  return (
    <Panel title="Workers that hang" aside="Calls that should have returned. Their compensations wait.">
      <Table
        label="Workers that hang"
        columns={['worker', { number: 'overdue calls' }, 'the oldest runs for', 'its saga']}
        rows={overdue.map(({ worker, calls, since, oldest }) => ({
          key: worker,
          cells: [worker, formatCount(calls), formatDuration(Date.now() - since), <IdLink id={oldest} />],
        }))}
        empty="No call is overdue."
      />
    </Panel>
  );
}

function PauseButton({ report: { path, worker, status }, onChange }: { report: Worker; onChange(): void }) {
  const resume = () => call('POST', `${path}/resume`, { body: { worker } }).then(onChange);
  const pause = async () => {
    const reason = askReason(`This pauses ${worker} in all processes, until it is resumed. Why do you pause it?`);
    if (reason !== undefined) await call('POST', `${path}/pause`, { body: { worker, reason } }).then(onChange);
  };
  const isPaused = status === 'paused';
  return (
    <Action primary={isPaused} label={`${isPaused ? 'resume' : 'pause'} ${worker}`} run={isPaused ? resume : pause}>
      {isPaused ? 'Resume' : 'Pause…'}
    </Action>
  );
}

function Why({ report: { since, until, by, reason, lastError } }: { report: Worker }) {
  return (
    <span class="prose">
      {since && (
        <div>
          Since {formatTime(since)}
          {until && `, until ${formatTime(until)}`}
          {by && `, by ${describePrincipal(by)}`}
          {reason && `: ${reason}`}
        </div>
      )}
      {lastError && <div class="bad">Last error: {lastError}</div>}
    </span>
  );
}

async function readWorkers(path: string): Promise<Worker[]> {
  const { workers } = await call<{ workers: WorkerReport[] }>('GET', path);
  return workers.map((each) => ({ ...each, path }));
}
