import type { PlatformStatus } from '../status.ts';
import { formatCount } from './format.ts';

const SAGA_STEPS: [string, string][] = [
  ['reserving-credit', 'Credit'],
  ['reserving-stock', 'Stock'],
  ['taking-payment', 'Payment'],
  ['completing', 'Completing'],
];

/** Orders in each state of the saga, in the order they pass through. */
export function Flow({ status }: { status?: PlatformStatus }) {
  const { orders = {}, sagas = {} } = status?.counts ?? {};
  return (
    <section class="wide" aria-labelledby="flow-title">
      <h2 id="flow-title">Orders on their way</h2>
      <ol class="flow">
        {SAGA_STEPS.map(([state, name]) => (
          <FlowStep key={state} name={name} n={sagas[state] ?? 0} tone="busy" />
        ))}
        <FlowStep name="Confirmed" n={orders.confirmed} tone="good" />
      </ol>
      <ol class="flow back">
        <FlowStep name="Compensating" n={sagas.compensating ?? 0} tone="busy" />
        <FlowStep name="Cancelled" n={orders.cancelled} tone="quiet" />
        <FlowStep name="Needs a person" n={sagas['compensation-failed'] ?? 0} tone="bad" />
      </ol>
    </section>
  );
}

function FlowStep({ name, n, tone }: { name: string; n?: number; tone: string }) {
  return (
    <li class={`stage ${n ? tone : ''}`}>
      <span class="n">{formatCount(n)}</span>
      <span class="name">{name}</span>
    </li>
  );
}
