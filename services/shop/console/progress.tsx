import { useMemo, useRef } from 'preact/hooks';
import { Chart, formatCount, Panel, useCounts, type Tone } from 'tradewind/console';

/** Shows the number of orders in each state of the saga, in the order they pass through. */
export function OrderCounts() {
  const counts = useCounts()?.counts;
  const { orders = {}, sagas = {} } = counts ?? {};
  const states: [name: string, n: number | undefined, tone: Tone][] = [
    ['Credit', sagas['reserving-credit'], 'busy'],
    ['Stock', sagas['reserving-stock'], 'busy'],
    ['Payment', sagas['taking-payment'], 'busy'],
    ['Completing', sagas['completing'], 'busy'],
    ['Confirmed', orders['confirmed'], 'good'],
    ['Compensating', sagas['compensating'], 'busy'],
    ['Cancelled', orders['cancelled'], 'quiet'],
    ['Needs a person', sagas['compensation-failed'], 'bad'],
  ];
  return (
    <Panel title="Orders on their way">
      <ol class="order-counts">
        {states.map(([name, n = 0, tone]) => (
          <li key={name} class={`step ${n > 0 ? tone : ''}`}>
            <span class="figure">{formatCount(counts && n)}</span> {name}
          </li>
        ))}
      </ol>
    </Panel>
  );
}

/** Charts the orders settled each second and the sagas in flight, over the last five minutes. */
export function Throughput() {
  const status = useCounts();
  const before = useRef<{ at: number; settled: number }>(null);
  const point = useMemo(() => {
    if (!status) return undefined;
    const { at, counts } = status;
    const { orders = {}, sagas = {} } = counts;
    const settled = (orders['confirmed'] ?? 0) + (orders['cancelled'] ?? 0);
    const last = before.current;
    before.current = { at, settled };
    if (!last || at <= last.at) return undefined;
    const inFlight = Object.entries(sagas).reduce((sum, [state, n]) => (state === 'ended' ? sum : sum + n), 0);
    return { at, values: [Math.max(0, (settled - last.settled) / ((at - last.at) / 1_000)), inFlight] };
  }, [status]);
  return (
    <Panel title="Settled per second, and in flight">
      <Chart
        label="Chart of orders settled per second and sagas in flight over the last five minutes"
        series={['settled/s', 'in flight']}
        point={point}
      />
    </Panel>
  );
}
