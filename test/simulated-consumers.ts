import { observeCommits, type CommittedPace } from '@tradewind/operator/plan/committed-pace.ts';
import { replicasForDelay } from '@tradewind/operator/plan/lag.ts';
import { plan, type DesiredSize } from '@tradewind/operator/plan/plan.ts';

interface Consumers {
  /** Returns the number of records that arrive in a given second. */
  arriving(second: number): number;
  /** Records that a replica handles a second. */
  perReplica: number;
  partitions: number;
  /** The number of records that already wait at the start. */
  backlog?: number;
  minutes?: number;
  /** The interval at which all members commit together. Default: at each reconcile. */
  commitEveryMs?: number;
}

const TARGET_MS = 5_000;
/** The number of ticks that a new pod takes to start. */
const START_TICKS = 30;

/**
 * Simulates consumers that the operator scales from 1 to 32. It returns their replicas and delay ten times a second,
 * and the throughput that the operator learned.
 */
export function simulateConsumers({
  arriving,
  perReplica,
  partitions,
  backlog = 0,
  minutes = 10,
  commitEveryMs = 100,
}: Consumers) {
  const bounds = { minReplicas: 1, maxReplicas: 32, scaleDownAfterSeconds: 60 };
  const sizes = [1];
  const delays: number[] = [];
  let [written, handled] = [backlog, 0];
  let committed = 0;
  let seen: CommittedPace | undefined;
  let history: DesiredSize[] = [];
  for (let tick = 1; tick <= minutes * 600; tick += 1) {
    const current = sizes.at(-1)!;
    const ready = Math.min(...sizes.slice(-START_TICKS));
    written += arriving(tick / 10) / 10;
    const before = handled;
    handled = Math.min(written, handled + (Math.min(ready, partitions) * perReplica) / 10);
    const at = tick * 100;
    // Groups commit whole records, and with a delay, so some records are always in flight.
    if (Math.floor(at / commitEveryMs) > Math.floor((at - 100) / commitEveryMs))
      committed = Math.floor((before + handled) / 2);
    const position = {
      at,
      written: Math.floor(written),
      handled: committed,
      offsets: [committed],
      replicas: ready,
      partitions,
    };
    seen = observeCommits(seen, position);
    const { pace } = seen;
    const records = position.written - position.handled;
    const replicas = replicasForDelay({ records, partitions }, pace, { targetMs: TARGET_MS, current });
    const planned = plan(
      { bounds, current, readings: [{ signal: 'lag', state: 'read', value: records, replicas, handles: '' }], history },
      at,
    );
    history = planned.history;
    sizes.push(planned.replicas);
    delays.push(records / Math.max(1, arriving(tick / 10)));
  }
  return { sizes, delays, learned: seen?.pace.perReplica };
}
