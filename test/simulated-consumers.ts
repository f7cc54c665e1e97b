import { observeCommits, type CommittedPace } from '@tradewind/operator/plan/committed-pace.ts';
import { replicasForDelay } from '@tradewind/operator/plan/lag.ts';
import { plan, type DesiredSize } from '@tradewind/operator/plan/plan.ts';

interface Consumers {
  /** Records a second, in each second. */
  arriving(second: number): number;
  /** Records that a replica handles a second. */
  perReplica: number;
  partitions: number;
  /** Already waiting at the start. */
  backlog?: number;
  minutes?: number;
  /** All members commit at the same moments. Default: with each look. */
  commitEveryMs?: number;
}

const TARGET_MS = 5_000;
/** New pods need a while. */
const START_TICKS = 30;

/** Replicas and delay in seconds, ten times a second, of consumers that the operator scales from 1 to 32, and what it learned of their pace. */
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
    // Groups commit whole records, a while after: some are always in their hands.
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
