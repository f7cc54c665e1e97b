import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { call, messageOf } from '../api.ts';
import { formatTime } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Badge, Failure, Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';

const PAUSE_PATH = /^(\/worker-states\/[^/]+)\/pause$/;
const TONES = { running: 'good', probing: 'bad', paused: 'busy' } as const;

/** Lists the workers of all services with their states, and lets an operator pause or resume each. */
export function Workers() {
  const paths = usePlatform().system.routes.flatMap(({ path }) => PAUSE_PATH.exec(path)?.[1] ?? []);
  const { value, refresh } = usePolled(() => Promise.allSettled(paths.map(readWorkers)), 2_000);
  if (paths.length === 0) return null;
  const failure = value?.find((each) => each.status === 'rejected');
  const workers = value?.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  return (
    <Panel title="Workers" aside="Commands wait while their worker is paused, or probes a provider that is down">
      <Failure error={failure && messageOf(failure.reason)} />
      <Table
        label="Workers"
        columns={['worker', 'state', 'action', 'since', 'why']}
        rows={workers?.map(({ path, worker, status, since, by, reason, lastError }) => {
          const verb = status === 'paused' ? 'resume' : 'pause';
          return {
            key: worker,
            cells: [
              worker,
              <Badge tone={TONES[status]}>{status}</Badge>,
              <Action
                label={`${verb} ${worker}`}
                confirm={verb === 'pause' ? `Pause ${worker} in all processes, until it is resumed?` : undefined}
                run={() => call('POST', `${path}/${verb}`, { body: { worker } }).then(refresh)}
              >
                {verb === 'pause' ? 'Pause' : 'Resume'}
              </Action>,
              since && <time dateTime={since}>{formatTime(since)}</time>,
              (by ? [`by ${by}`, reason] : [lastError]).filter(Boolean).join(': '),
            ],
          };
        })}
        empty="No service answers."
      />
    </Panel>
  );
}

async function readWorkers(path: string) {
  const { workers } = await call<{ workers: WorkerReport[] }>('GET', path);
  return workers.map((each) => ({ ...each, path }));
}
