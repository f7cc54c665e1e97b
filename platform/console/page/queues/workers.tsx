import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { describeHeld } from '@tradewind/core/sagas/inspection/held-workers.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describeWaits } from '@tradewind/core/workers/waits.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { href } from '../address.ts';
import { call, messageOf } from '../api.ts';
import { formatCount, formatDuration, formatTime } from '../format.ts';
import { Action } from '../parts/action.tsx';
import { Badge, Failure, Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';

const LIST_PATH = /^\/worker-states\/[^/{]+$/;
const TONES = { running: 'good', probing: 'bad', held: 'busy', paused: 'busy' } as const;

function pathsOf(system: Outline | undefined): string[] {
  return system?.routes.flatMap(({ path }) => (LIST_PATH.test(path) ? path : [])) ?? [];
}

/** Polls the workers of all services of a system. Those of a service that does not answer are left out. */
export function useWorkers(system: Outline | undefined) {
  const paths = pathsOf(system);
  const { value, refresh } = usePolled(() => Promise.allSettled(paths.map(readWorkers)), 2_000, paths.join());
  const failure = value?.find((each) => each.status === 'rejected');
  return { workers: value?.flatMap((each) => (each.status === 'fulfilled' ? each.value : [])), failure, refresh };
}

/** Says why these workers are held, which keeps sagas waiting. */
export function HeldWorkers({ held }: { held: (WorkerReport | undefined)[] }) {
  return (
    <>
      {[...new Set(held)].map(
        (each) =>
          each && (
            <p key={each.worker} class="failure">
              {describeHeld(each, formatDuration(Math.max(0, Date.now() - Date.parse(each.since ?? ''))))}. Its commands
              wait. <a href={href(['queues'])}>Show the workers</a>
            </p>
          ),
      )}
    </>
  );
}

/** Lists the workers of all services with their states, and lets an operator pause or resume each. */
export function Workers() {
  const { system } = usePlatform();
  const { workers, failure, refresh } = useWorkers(system);
  if (!failure && !workers?.length) return null;
  return (
    <Panel title="Workers" aside="A command that cannot run now leaves its queue, and waits here">
      <Failure error={failure && messageOf(failure.reason)} />
      <Table
        label="Workers"
        columns={['worker', 'state', 'action', 'since', 'commands wait', 'longest', 'why']}
        rows={workers?.map(({ path, worker, isAggregate, status, since, by, reason, waiting, lastError }) => {
          const verb = status === 'paused' ? 'resume' : 'pause';
          return {
            key: worker,
            cells: [
              worker,
              <Badge tone={TONES[status]}>{status}</Badge>,
              !isAggregate && (
                <Action
                  label={`${verb} ${worker}`}
                  confirm={verb === 'pause' ? `Pause ${worker} in all processes, until it is resumed?` : undefined}
                  run={() => call('POST', `${path}/${verb}`, { body: { worker } }).then(refresh)}
                >
                  {verb === 'pause' ? 'Pause' : 'Resume'}
                </Action>
              ),
              since && <time dateTime={since}>{formatTime(since)}</time>,
              waiting && describeWaits(waiting.for, formatCount),
              waiting && formatDuration(Math.max(0, Date.now() - Date.parse(waiting.since))),
              (by ? [`by ${describePrincipal(by)}`, reason] : [lastError]).filter(Boolean).join(': '),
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
